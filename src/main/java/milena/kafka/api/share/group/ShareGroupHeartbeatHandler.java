package milena.kafka.api.share.group;

import static java.util.stream.Collectors.toMap;
import static milena.group.modern.MemberHeartbeat.require;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import milena.broker.group.GroupCoordinators;
import milena.common.TopicIdPartition;
import milena.group.sharemembers.ShareRequest;
import milena.group.sharemembers.ShareResponse;
import milena.group.sharemembers.ShareResponse.Initialization;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.group.GroupProtocols;
import milena.share.state.ShareStateRequest;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.TopicPartitions;

/**
 * ShareGroupHeartbeat: a member joins, shows that it lives, or leaves. After the answer, the states
 * are created that the group still lacks.
 */
record ShareGroupHeartbeatHandler(
    GroupCoordinators groups, GroupProtocols protocols, GroupStates states)
    implements ApiHandler<ShareGroupHeartbeatRequestData> {
  private static final int MAX_MEMBER_ID = 36;

  @Override
  public CompletionStage<ShareGroupHeartbeatResponseData> handle(
      RequestContext context, ShareGroupHeartbeatRequestData request) {
    protocols.requireShareGroups();
    check(request);
    return groups.ask(
        request.groupId(),
        new ShareRequest.Heartbeat(
            request.memberId(),
            request.memberEpoch(),
            request.rackId(),
            context.clientId(),
            context.clientAddress().toString(),
            request.subscribedTopicNames()),
        ShareResponse.Heartbeat.class,
        answer -> {
          initialize(request.groupId(), answer.initialization());
          return answer(request.memberId(), answer);
        },
        error -> new ShareGroupHeartbeatResponseData().setErrorCode(error.code()));
  }

  private static void check(ShareGroupHeartbeatRequestData request) {
    require(!request.groupId().isEmpty(), "GroupId can't be empty.");
    require(
        !request.memberId().isEmpty() && request.memberId().length() <= MAX_MEMBER_ID,
        "MemberId must have 1 to " + MAX_MEMBER_ID + " characters.");
    require(request.rackId() == null || !request.rackId().isEmpty(), "RackId can't be empty.");
    require(
        request.memberEpoch() >= ShareRequest.Heartbeat.LEAVES, "MemberEpoch can't be below -1.");
    require(
        request.memberEpoch() != ShareRequest.Heartbeat.JOINS
            || request.subscribedTopicNames() != null && !request.subscribedTopicNames().isEmpty(),
        "A member that joins must have SubscribedTopicNames.");
  }

  /**
   * Added partitions begin at their first record, since all their records are new to the group. The
   * group asks again after a while for what can't be created now.
   */
  private void initialize(String groupId, Initialization wanted) {
    if (!wanted.partitions().isEmpty()) {
      states.create(
          groupId,
          wanted.stateEpoch(),
          wanted.partitions().stream()
              .collect(
                  toMap(
                      each -> each,
                      each ->
                          wanted.added().contains(each) ? 0 : ShareStateRequest.NO_START_OFFSET)));
    }
  }

  private static ShareGroupHeartbeatResponseData answer(
      String memberId, ShareResponse.Heartbeat answer) {
    return new ShareGroupHeartbeatResponseData()
        .setMemberId(memberId)
        .setMemberEpoch(answer.epoch())
        .setHeartbeatIntervalMs(answer.heartbeatIntervalMs())
        .setAssignment(answer.assignment() == null ? null : assignment(answer.assignment()));
  }

  private static Assignment assignment(Set<TopicIdPartition> partitions) {
    List<TopicPartitions> all = new ArrayList<>();
    TopicIdPartition.byTopic(partitions)
        .forEach((id, its) -> all.add(new TopicPartitions().setTopicId(id).setPartitions(its)));
    return new Assignment().setTopicPartitions(all);
  }
}
