package milena.kafka.api.permission;

import static milena.kafka.api.permission.PermissionCheck.joined;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.kafka.api.AuthorizedOperations;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Permissions for the APIs of streams groups. */
public final class StreamsPermissions {
  private StreamsPermissions() {}

  public static PermissionCheck<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData>
      heartbeat() {
    return GroupPermissions.member(
        StreamsGroupHeartbeatRequestData::groupId, request -> topics(request.topology()));
  }

  private static Set<String> topics(StreamsGroupHeartbeatRequestData.Topology topology) {
    return topology == null
        ? Set.of()
        : topology.subtopologies().stream()
            .flatMap(
                each ->
                    Stream.of(
                            each.sourceTopics(),
                            each.repartitionSinkTopics(),
                            names(each.repartitionSourceTopics()),
                            names(each.stateChangelogTopics()))
                        .flatMap(List::stream))
            .collect(Collectors.toSet());
  }

  private static List<String> names(List<TopicInfo> topics) {
    return topics.stream().map(TopicInfo::name).toList();
  }

  /** Hides a whole group if one of its topics is hidden from the sender. */
  public static PermissionCheck<StreamsGroupDescribeRequestData, StreamsGroupDescribeResponseData>
      describe() {
    PermissionCheck<StreamsGroupDescribeRequestData, StreamsGroupDescribeResponseData> groups =
        PermissionCheck.each(
            AclOperation.DESCRIBE,
            ResourceType.GROUP,
            StreamsGroupDescribeRequestData::groupIds,
            group -> group,
            (response, forbidden) ->
                response.setGroups(
                    joined(response.groups(), forbidden, StreamsPermissions::hidden)));
    return (access, request, handler) ->
        groups
            .serve(access, request, handler)
            .thenApply(
                response ->
                    response.setGroups(
                        response.groups().stream().map(group -> shown(access, group)).toList()));
  }

  private static DescribedGroup shown(Access access, DescribedGroup group) {
    Set<String> topics =
        group.topology() == null
            ? Set.of()
            : group.topology().subtopologies().stream()
                .flatMap(
                    each ->
                        Stream.of(
                                each.sourceTopics().stream(),
                                each.repartitionSinkTopics().stream(),
                                each.repartitionSourceTopics().stream().map(topic -> topic.name()),
                                each.stateChangelogTopics().stream().map(topic -> topic.name()))
                            .flatMap(names -> names))
                .collect(Collectors.toSet());
    if (!access.visible(AclOperation.DESCRIBE, ResourceType.TOPIC, topics).containsAll(topics)) {
      return hidden(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED);
    }
    return group.authorizedOperations() == AuthorizedOperations.UNKNOWN
        ? group
        : group.setAuthorizedOperations(
            access.operations(AuthorizedOperations.GROUP, ResourceType.GROUP, group.groupId()));
  }

  private static DescribedGroup hidden(String groupId, Errors error) {
    return new DescribedGroup()
        .setGroupId(groupId)
        .setErrorCode(error.code())
        .setErrorMessage(error.message());
  }
}
