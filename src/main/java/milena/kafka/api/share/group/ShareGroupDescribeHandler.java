package milena.kafka.api.share.group;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import milena.broker.group.GroupCoordinators;
import milena.common.TopicIdPartition;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupType;
import milena.group.modern.ModernDescription.DescribedMember;
import milena.group.sharemembers.ShareMember;
import milena.group.sharemembers.ShareResponse.Described;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.AuthorizedOperations;
import milena.kafka.api.RequestContext;
import milena.kafka.api.Responses;
import milena.kafka.api.group.GroupProtocols;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;

/** Handles ShareGroupDescribe, which lists the members of share groups. */
record ShareGroupDescribeHandler(
    GroupCoordinators groups, GroupProtocols protocols, ImageSource images)
    implements ApiHandler<ShareGroupDescribeRequestData> {

  @Override
  public CompletionStage<ShareGroupDescribeResponseData> handle(
      RequestContext context, ShareGroupDescribeRequestData request) {
    protocols.requireShareGroups();
    int operations = AuthorizedOperations.ofGroup(request.includeAuthorizedOperations());
    return Responses.inTurns(request.groupIds().stream().map(id -> describe(id, operations)))
        .thenApply(all -> new ShareGroupDescribeResponseData().setGroups(all));
  }

  private CompletionStage<DescribedGroup> describe(String groupId, int operations) {
    return groups.askNamed(
        groupId,
        new Describe(GroupType.SHARE),
        Described.class,
        described -> respond(groupId, described).setAuthorizedOperations(operations),
        error ->
            new DescribedGroup()
                .setGroupId(groupId)
                .setErrorCode(error.code())
                .setErrorMessage(
                    error == Errors.GROUP_ID_NOT_FOUND
                        ? "There is no share group " + groupId + "."
                        : error.message()));
  }

  private DescribedGroup respond(String groupId, Described group) {
    ClusterImage image = images.current();
    return new DescribedGroup()
        .setGroupId(groupId)
        .setGroupState(group.description().state())
        .setGroupEpoch(group.description().epoch())
        .setAssignmentEpoch(group.description().targetEpoch())
        .setAssignorName(group.assignor())
        .setMembers(
            group.description().members().stream().map(member -> member(member, image)).toList());
  }

  private static Member member(
      DescribedMember<ShareMember, TopicIdPartition> member, ClusterImage image) {
    return new Member()
        .setMemberId(member.memberId())
        .setRackId(member.said().rackId())
        .setMemberEpoch(member.assignment().epoch())
        .setClientId(member.said().clientId())
        .setClientHost(member.said().clientHost())
        .setSubscribedTopicNames(member.said().topics())
        .setAssignment(assignment(member.assignment().held(), image));
  }

  private static Assignment assignment(Set<TopicIdPartition> partitions, ClusterImage image) {
    List<TopicPartitions> all = new ArrayList<>();
    image
        .byName(partitions)
        .forEach(
            (name, its) ->
                all.add(
                    new TopicPartitions()
                        .setTopicId(image.topicIds().get(name))
                        .setTopicName(name)
                        .setPartitions(its)));
    return new Assignment().setTopicPartitions(all);
  }
}
