package milena.kafka.api.permission;

import static milena.kafka.api.permission.ItemRule.need;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.common.TaggedField;
import milena.kafka.api.AuthorizedOperations;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.OffsetDeleteResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Authorizes the consumer group APIs, except OffsetFetch ({@link OffsetFetchCheck}). */
public final class GroupPermissions {
  /** The first version of DescribeGroups whose groups have a message. */
  private static final short WITH_MESSAGES = 6;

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
      } else if (access.context().apiVersion() < FindCoordinatorRequest.MIN_BATCHED_VERSION) {
        access.require(AclOperation.DESCRIBE, type, request.key());
      } else {
        return ItemList.plain(
                FindCoordinatorRequestData::coordinatorKeys,
                FindCoordinatorResponseData::coordinators,
                FindCoordinatorResponseData::setCoordinators)
            .reject(need(AclOperation.DESCRIBE, type, key -> key))
            .serve(access, request, handler);
      }
      return handler.apply(request);
    };
  }

  /**
   * Authorizes an API that describes groups of one type.
   *
   * @param shown limits a group's description to what the sender may see
   */
  static <Q extends ApiMessage, R extends ApiMessage, G> PermissionCheck<Q, R> describe(
      Function<Q, Collection<String>> ids,
      Function<R, Collection<G>> groups,
      BiConsumer<R, List<G>> setGroups,
      BiFunction<String, Errors, G> rejected,
      BiFunction<Access, G, G> shown) {
    return ItemList.plain(ids, groups, setGroups)
        .rejectWith(need(AclOperation.DESCRIBE, ResourceType.GROUP, id -> id), rejected)
        .then(
            PermissionCheck.hiding(
                (access, response) ->
                    setGroups.accept(
                        response,
                        groups.apply(response).stream()
                            .map(group -> shown.apply(access, group))
                            .toList())));
  }

  /**
   * The operations that the sender may do to a group.
   *
   * @param responded the handler's value, which is UNKNOWN unless the client requested the
   *     operations
   */
  static int operations(Access access, String groupId, int responded) {
    return responded == AuthorizedOperations.UNKNOWN
        ? responded
        : access.operations(AuthorizedOperations.GROUP, ResourceType.GROUP, groupId);
  }

  /** Whether the sender may see all topics of a group. Otherwise the whole group is hidden. */
  static boolean seesAll(Access access, Stream<String> topics) {
    Set<String> names = topics.collect(Collectors.toSet());
    return access.visible(AclOperation.DESCRIBE, ResourceType.TOPIC, names).containsAll(names);
  }

  public static PermissionCheck<DescribeGroupsRequestData, DescribeGroupsResponseData>
      describeGroups() {
    return (access, request, handler) -> {
      boolean hasMessages = access.context().apiVersion() >= WITH_MESSAGES;
      return describe(
              DescribeGroupsRequestData::groups,
              DescribeGroupsResponseData::groups,
              DescribeGroupsResponseData::setGroups,
              (id, error) ->
                  DescribeGroupsResponse.groupError(
                      id, error, hasMessages ? error.message() : null),
              (sender, group) ->
                  group.setAuthorizedOperations(
                      operations(sender, group.groupId(), group.authorizedOperations())))
          .serve(access, request, handler);
    };
  }

  public static PermissionCheck<
          ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData>
      consumerGroupHeartbeat() {
    return member(
        ConsumerGroupHeartbeatRequestData::groupId,
        ConsumerGroupHeartbeatRequestData::subscribedTopicNames);
  }

  /**
   * Authorizes a heartbeat of the newer protocols. A member needs DESCRIBE on all its topics.
   *
   * @param topics null if the request names none
   */
  static <Q extends ApiMessage, R extends ApiMessage> PermissionCheck<Q, R> member(
      Function<Q, String> group, Function<Q, Collection<String>> topics) {
    return (access, request, handler) -> {
      access.require(AclOperation.READ, ResourceType.GROUP, group.apply(request));
      Collection<String> named = topics.apply(request);
      if (named != null
          && !access.allowed(AclOperation.DESCRIBE, ResourceType.TOPIC, named).containsAll(named)) {
        throw Errors.TOPIC_AUTHORIZATION_FAILED.exception();
      }
      return handler.apply(request);
    };
  }

  public static PermissionCheck<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData>
      describeConsumerGroups() {
    return describe(
        ConsumerGroupDescribeRequestData::groupIds,
        ConsumerGroupDescribeResponseData::groups,
        ConsumerGroupDescribeResponseData::setGroups,
        GroupPermissions::hidden,
        GroupPermissions::shown);
  }

  private static DescribedGroup shown(Access access, DescribedGroup group) {
    Stream<String> topics =
        group.members().stream()
            .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
            .flatMap(assignment -> assignment.topicPartitions().stream())
            .map(ConsumerGroupDescribeResponseData.TopicPartitions::topicName);
    return seesAll(access, topics)
        ? group.setAuthorizedOperations(
            operations(access, group.groupId(), group.authorizedOperations()))
        : hidden(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED);
  }

  private static DescribedGroup hidden(String groupId, Errors error) {
    return new DescribedGroup()
        .setGroupId(groupId)
        .setErrorCode(error.code())
        .setErrorMessage(error.message());
  }

  public static PermissionCheck<ListGroupsRequestData, ListGroupsResponseData> listGroups() {
    PermissionCheck<ListGroupsRequestData, ListGroupsResponseData> visible =
        PermissionCheck.hiding(
            (access, response) ->
                response.setGroups(
                    access.shown(ResourceType.GROUP, response.groups(), ListedGroup::groupId)));
    return visible.unlessOnCluster(AclOperation.DESCRIBE);
  }

  public static PermissionCheck<DeleteGroupsRequestData, DeleteGroupsResponseData> deleteGroups() {
    return ItemList.keyed(DeleteGroupsRequestData::groupsNames, DeleteGroupsResponseData::results)
        .reject(need(AclOperation.DELETE, ResourceType.GROUP, id -> id));
  }

  public static PermissionCheck<OffsetCommitRequestData, OffsetCommitResponseData> offsetCommit(
      ImageSource images) {
    PermissionCheck<OffsetCommitRequestData, OffsetCommitResponseData> ofClients =
        ItemList.plain(
                OffsetCommitRequestData::topics,
                OffsetCommitResponseData::topics,
                OffsetCommitResponseData::setTopics)
            .reject(
                ItemRule.needOnTopic(
                    AclOperation.READ,
                    images,
                    OffsetCommitRequestTopic::name,
                    OffsetCommitRequestTopic::topicId))
            .after(AclOperation.READ, ResourceType.GROUP, OffsetCommitRequestData::groupId);
    return (access, request, handler) -> {
      if (!TaggedField.COPIED_OFFSETS.isIn(request)) {
        return ofClients.serve(access, request, handler);
      }
      access.requireOnCluster(AclOperation.CLUSTER_ACTION);
      return handler.apply(request);
    };
  }

  /**
   * Authorizes the topics of each group in a request. Handlers return groups in order; a request
   * may name one twice.
   *
   * @param check takes the rejected topics out of a group, and returns how to complete its response
   */
  static <Q extends ApiMessage, R extends ApiMessage, G, A> PermissionCheck<Q, R> inEachGroup(
      Function<Q, List<G>> groups,
      Function<R, List<A>> responses,
      BiFunction<Access, G, Consumer<A>> check) {
    return (access, request, handler) -> {
      List<Consumer<A>> completions =
          groups.apply(request).stream().map(group -> check.apply(access, group)).toList();
      return handler
          .apply(request)
          .thenApply(
              response -> {
                for (int i = 0; i < completions.size(); i++) {
                  completions.get(i).accept(responses.apply(response).get(i));
                }
                return response;
              });
    };
  }

  public static PermissionCheck<OffsetDeleteRequestData, OffsetDeleteResponseData> offsetDelete() {
    return ItemList.keyed(OffsetDeleteRequestData::topics, OffsetDeleteResponseData::topics)
        .rejectWith(
            need(AclOperation.READ, ResourceType.TOPIC, OffsetDeleteRequestTopic::name),
            GroupPermissions::rejected)
        .after(AclOperation.DELETE, ResourceType.GROUP, OffsetDeleteRequestData::groupId);
  }

  private static OffsetDeleteResponseTopic rejected(OffsetDeleteRequestTopic topic, Errors error) {
    OffsetDeleteResponse.Builder response = new OffsetDeleteResponse.Builder();
    response.addPartitions(topic.name(), topic.partitions(), each -> each.partitionIndex(), error);
    return ItemList.takeFirst(response.build().data().topics());
  }
}
