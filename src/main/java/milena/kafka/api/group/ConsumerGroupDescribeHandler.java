package milena.kafka.api.group;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import milena.broker.group.GroupCoordinators;
import milena.common.TopicIdPartition;
import milena.group.consumer.ConsumerMember;
import milena.group.consumer.ConsumerResponse;
import milena.group.message.GroupRequest.Describe;
import milena.group.message.GroupType;
import milena.group.modern.ModernDescription.DescribedMember;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.AuthorizedOperations;
import milena.kafka.api.RequestContext;
import milena.kafka.api.Responses;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles ConsumerGroupDescribe, which returns members with their current and target assignments.
 */
record ConsumerGroupDescribeHandler(
    GroupCoordinators groups, GroupProtocols protocols, ImageSource images)
    implements ApiHandler<ConsumerGroupDescribeRequestData> {
  private static final byte CLASSIC_MEMBER = 0;
  private static final byte CONSUMER_MEMBER = 1;

  @Override
  public CompletionStage<ConsumerGroupDescribeResponseData> handle(
      RequestContext context, ConsumerGroupDescribeRequestData request) {
    protocols.requireConsumerGroups();
    int operations = AuthorizedOperations.ofGroup(request.includeAuthorizedOperations());
    return Responses.inTurns(
            request.groupIds().stream().map(groupId -> describe(groupId, operations)))
        .thenApply(all -> new ConsumerGroupDescribeResponseData().setGroups(all));
  }

  private CompletionStage<DescribedGroup> describe(String groupId, int operations) {
    return groups.askNamed(
        groupId,
        new Describe(GroupType.CONSUMER),
        ConsumerResponse.Described.class,
        described -> respond(groupId, described).setAuthorizedOperations(operations),
        error ->
            new DescribedGroup()
                .setGroupId(groupId)
                .setErrorCode(error.code())
                .setErrorMessage(
                    error == Errors.GROUP_ID_NOT_FOUND
                        ? "Group " + groupId + " is not a consumer group."
                        : error.message()));
  }

  private DescribedGroup respond(String groupId, ConsumerResponse.Described group) {
    ClusterImage image = images.current();
    return new DescribedGroup()
        .setGroupId(groupId)
        .setGroupState(group.description().state())
        .setGroupEpoch(group.description().epoch())
        .setAssignmentEpoch(group.description().targetEpoch())
        .setAssignorName(group.assignor())
        .setMembers(
            group.description().members().stream().map(each -> member(each, image)).toList());
  }

  private static Member member(
      DescribedMember<ConsumerMember, TopicIdPartition> member, ClusterImage image) {
    ConsumerMember said = member.said();
    return new Member()
        .setMemberId(member.memberId())
        .setInstanceId(said.instanceId())
        .setRackId(said.rackId())
        .setMemberEpoch(member.assignment().epoch())
        .setClientId(said.clientId())
        .setClientHost(said.clientHost())
        .setSubscribedTopicNames(said.topics())
        .setSubscribedTopicRegex(Objects.requireNonNullElse(said.pattern(), ""))
        .setAssignment(assignment(member.assignment().held(), image))
        .setTargetAssignment(assignment(member.target(), image))
        .setMemberType(said.classic() == null ? CONSUMER_MEMBER : CLASSIC_MEMBER);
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
