package milena.kafka.api.permission;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Authorizes the APIs of streams groups. */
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

  public static PermissionCheck<StreamsGroupDescribeRequestData, StreamsGroupDescribeResponseData>
      describe() {
    return GroupPermissions.describe(
        StreamsGroupDescribeRequestData::groupIds,
        StreamsGroupDescribeResponseData::groups,
        StreamsGroupDescribeResponseData::setGroups,
        StreamsPermissions::hidden,
        StreamsPermissions::shown);
  }

  private static DescribedGroup shown(Access access, DescribedGroup group) {
    Stream<String> topics =
        Stream.ofNullable(group.topology())
            .flatMap(topology -> topology.subtopologies().stream())
            .flatMap(
                each ->
                    Stream.of(
                            each.sourceTopics().stream(),
                            each.repartitionSinkTopics().stream(),
                            each.repartitionSourceTopics().stream().map(topic -> topic.name()),
                            each.stateChangelogTopics().stream().map(topic -> topic.name()))
                        .flatMap(names -> names));
    return GroupPermissions.seesAll(access, topics)
        ? group.setAuthorizedOperations(
            GroupPermissions.operations(access, group.groupId(), group.authorizedOperations()))
        : hidden(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED);
  }

  private static DescribedGroup hidden(String groupId, Errors error) {
    return new DescribedGroup()
        .setGroupId(groupId)
        .setErrorCode(error.code())
        .setErrorMessage(error.message());
  }
}
