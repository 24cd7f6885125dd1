package milena.kafka.api.permission;

import static milena.kafka.api.permission.PermissionCheck.joined;
import static milena.kafka.api.permission.PermissionCheck.takeForbidden;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.kafka.api.AuthorizedOperations;
import milena.kafka.api.permission.PermissionCheck.Refused;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.resource.ResourceType;

/** Permissions for the APIs of consumer groups; for OffsetFetch see {@link OffsetFetchCheck}. */
public final class GroupPermissions {
  private static final short WITH_COORDINATOR_KEYS = 4;

  private GroupPermissions() {}

  public static PermissionCheck<FindCoordinatorRequestData, FindCoordinatorResponseData>
      findCoordinator() {
    return (access, request, handler) -> {
      ResourceType type =
          request.keyType() == CoordinatorType.TRANSACTION.id()
              ? ResourceType.TRANSACTIONAL_ID
              : ResourceType.GROUP;
      if (request.keyType() == CoordinatorType.SHARE.id()) {
        access.requireOnCluster(AclOperation.CLUSTER_ACTION);
      } else if (access.context().apiVersion() < WITH_COORDINATOR_KEYS) {
        access.require(PermissionCheck.error(type), AclOperation.DESCRIBE, type, request.key());
      } else {
        List<Refused<String>> forbidden =
            takeForbidden(
                access, AclOperation.DESCRIBE, type, request.coordinatorKeys(), key -> key);
        return PermissionCheck.withRefused(
            handler.apply(request),
            forbidden,
            (response, keys) ->
                response.setCoordinators(
                    joined(
                        response.coordinators(),
                        keys,
                        (key, error) ->
                            new Coordinator()
                                .setKey(key)
                                .setNodeId(-1)
                                .setHost("")
                                .setPort(-1)
                                .setErrorCode(error.code())
                                .setErrorMessage(error.message()))));
      }
      return handler.apply(request);
    };
  }

  public static PermissionCheck<DescribeGroupsRequestData, DescribeGroupsResponseData>
      describeGroups() {
    PermissionCheck<DescribeGroupsRequestData, DescribeGroupsResponseData> groups =
        PermissionCheck.each(
            AclOperation.DESCRIBE,
            ResourceType.GROUP,
            DescribeGroupsRequestData::groups,
            group -> group,
            (response, forbidden) ->
                response.setGroups(
                    joined(
                        response.groups(),
                        forbidden,
                        (group, error) ->
                            new DescribedGroup()
                                .setGroupId(group)
                                .setErrorCode(error.code())
                                .setErrorMessage(error.message()))));
    return (access, request, handler) ->
        groups
            .serve(access, request, handler)
            .thenApply(
                response -> {
                  for (DescribedGroup group : response.groups()) {
                    // Present in the answer if the sender has asked for the operations.
                    if (group.authorizedOperations() != AuthorizedOperations.UNKNOWN) {
                      group.setAuthorizedOperations(
                          access.operations(
                              AuthorizedOperations.GROUP, ResourceType.GROUP, group.groupId()));
                    }
                  }
                  return response;
                });
  }

  public static PermissionCheck<
          ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData>
      consumerGroupHeartbeat() {
    return member(
        ConsumerGroupHeartbeatRequestData::groupId,
        ConsumerGroupHeartbeatRequestData::subscribedTopicNames);
  }

  /**
   * For heartbeats of the newer protocols. A member must be allowed to know of all its topics.
   *
   * @param topics null if the request names none
   */
  static <Q extends ApiMessage, R extends ApiMessage> PermissionCheck<Q, R> member(
      Function<Q, String> group, Function<Q, Collection<String>> topics) {
    return PermissionCheck.<Q, R>whole(AclOperation.READ, ResourceType.GROUP, group)
        .then(
            (access, request, handler) -> {
              Collection<String> named = topics.apply(request);
              if (named != null
                  && !access
                      .allowed(AclOperation.DESCRIBE, ResourceType.TOPIC, named)
                      .containsAll(named)) {
                throw Errors.TOPIC_AUTHORIZATION_FAILED.exception();
              }
              return handler.apply(request);
            });
  }

  /** Hides a whole group if one of its topics is hidden from the sender. */
  public static PermissionCheck<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData>
      describeConsumerGroups() {
    PermissionCheck<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData> groups =
        PermissionCheck.each(
            AclOperation.DESCRIBE,
            ResourceType.GROUP,
            ConsumerGroupDescribeRequestData::groupIds,
            group -> group,
            (response, forbidden) ->
                response.setGroups(joined(response.groups(), forbidden, GroupPermissions::hidden)));
    return (access, request, handler) ->
        groups
            .serve(access, request, handler)
            .thenApply(
                response ->
                    response.setGroups(
                        response.groups().stream().map(group -> shown(access, group)).toList()));
  }

  private static ConsumerGroupDescribeResponseData.DescribedGroup shown(
      Access access, ConsumerGroupDescribeResponseData.DescribedGroup group) {
    Set<String> topics =
        group.members().stream()
            .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
            .flatMap(assignment -> assignment.topicPartitions().stream())
            .map(ConsumerGroupDescribeResponseData.TopicPartitions::topicName)
            .collect(Collectors.toSet());
    if (!access.visible(AclOperation.DESCRIBE, ResourceType.TOPIC, topics).containsAll(topics)) {
      return hidden(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED);
    }
    return group.authorizedOperations() == AuthorizedOperations.UNKNOWN
        ? group
        : group.setAuthorizedOperations(
            access.operations(AuthorizedOperations.GROUP, ResourceType.GROUP, group.groupId()));
  }

  private static ConsumerGroupDescribeResponseData.DescribedGroup hidden(
      String groupId, Errors error) {
    return new ConsumerGroupDescribeResponseData.DescribedGroup()
        .setGroupId(groupId)
        .setErrorCode(error.code())
        .setErrorMessage(error.message());
  }

  public static PermissionCheck<ListGroupsRequestData, ListGroupsResponseData> listGroups() {
    return (access, request, handler) ->
        access.allowsOnCluster(AclOperation.DESCRIBE)
            ? handler.apply(request)
            : handler
                .apply(request)
                .thenApply(
                    response -> {
                      Set<String> visible =
                          access.visible(
                              AclOperation.DESCRIBE,
                              ResourceType.GROUP,
                              response.groups().stream().map(ListedGroup::groupId).toList());
                      return response.setGroups(
                          response.groups().stream()
                              .filter(group -> visible.contains(group.groupId()))
                              .toList());
                    });
  }

  public static PermissionCheck<DeleteGroupsRequestData, DeleteGroupsResponseData> deleteGroups() {
    return PermissionCheck.each(
        AclOperation.DELETE,
        ResourceType.GROUP,
        DeleteGroupsRequestData::groupsNames,
        group -> group,
        (response, forbidden) ->
            forbidden.forEach(
                group ->
                    response
                        .results()
                        .add(
                            new DeletableGroupResult()
                                .setGroupId(group.item())
                                .setErrorCode(group.error().code()))));
  }

  public static PermissionCheck<OffsetCommitRequestData, OffsetCommitResponseData> offsetCommit(
      ImageSource images) {
    return PermissionCheck.<OffsetCommitRequestData, OffsetCommitResponseData>whole(
            AclOperation.READ, ResourceType.GROUP, OffsetCommitRequestData::groupId)
        .then(
            (access, request, handler) -> {
              List<Refused<OffsetCommitRequestTopic>> refused =
                  new TopicsById<>(
                          images.current(),
                          OffsetCommitRequestTopic::name,
                          OffsetCommitRequestTopic::topicId)
                      .takeForbidden(access, AclOperation.READ, request.topics());
              return PermissionCheck.withRefused(
                  handler.apply(request),
                  refused,
                  (response, topics) ->
                      response.setTopics(
                          joined(response.topics(), topics, GroupPermissions::refused)));
            });
  }

  private static OffsetCommitResponseTopic refused(OffsetCommitRequestTopic topic, Errors error) {
    return new OffsetCommitResponseTopic()
        .setName(topic.name())
        .setTopicId(topic.topicId())
        .setPartitions(
            topic.partitions().stream()
                .map(
                    partition ->
                        new OffsetCommitResponsePartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setErrorCode(error.code()))
                .toList());
  }

  public static PermissionCheck<OffsetDeleteRequestData, OffsetDeleteResponseData> offsetDelete() {
    return PermissionCheck.<OffsetDeleteRequestData, OffsetDeleteResponseData>whole(
            AclOperation.DELETE, ResourceType.GROUP, OffsetDeleteRequestData::groupId)
        .then(
            PermissionCheck.each(
                AclOperation.READ,
                ResourceType.TOPIC,
                OffsetDeleteRequestData::topics,
                OffsetDeleteRequestTopic::name,
                (response, forbidden) ->
                    forbidden.forEach(
                        topic -> response.topics().add(refused(topic.item(), topic.error())))));
  }

  private static OffsetDeleteResponseTopic refused(OffsetDeleteRequestTopic topic, Errors error) {
    OffsetDeleteResponseTopic answer = new OffsetDeleteResponseTopic().setName(topic.name());
    topic
        .partitions()
        .forEach(
            partition ->
                answer
                    .partitions()
                    .add(
                        new OffsetDeleteResponsePartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setErrorCode(error.code())));
    return answer;
  }
}
