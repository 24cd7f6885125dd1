package milena.kafka.api.permission;

import static java.util.stream.Collectors.toSet;
import static milena.kafka.api.permission.PermissionCheck.joined;
import static milena.kafka.api.permission.PermissionCheck.takeForbidden;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import milena.kafka.api.AuthorizedOperations;
import milena.kafka.api.permission.PermissionCheck.Refused;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Permissions for the members of share groups and for their offsets. */
public final class ShareGroupPermissions {
  private ShareGroupPermissions() {}

  public static PermissionCheck<ShareGroupHeartbeatRequestData, ShareGroupHeartbeatResponseData>
      heartbeat() {
    return GroupPermissions.member(
        ShareGroupHeartbeatRequestData::groupId,
        ShareGroupHeartbeatRequestData::subscribedTopicNames);
  }

  /** Hides a whole group if one of its topics is hidden from the sender. */
  public static PermissionCheck<ShareGroupDescribeRequestData, ShareGroupDescribeResponseData>
      describe() {
    PermissionCheck<ShareGroupDescribeRequestData, ShareGroupDescribeResponseData> groups =
        PermissionCheck.each(
            AclOperation.DESCRIBE,
            ResourceType.GROUP,
            ShareGroupDescribeRequestData::groupIds,
            group -> group,
            (response, forbidden) ->
                response.setGroups(
                    joined(response.groups(), forbidden, ShareGroupPermissions::hidden)));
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
        group.members().stream()
            .flatMap(member -> member.assignment().topicPartitions().stream())
            .map(TopicPartitions::topicName)
            .collect(toSet());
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

  // Offsets ---------------------------------------------------------------------------------

  public static PermissionCheck<
          DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData>
      describeOffsets() {
    return (access, request, handler) -> {
      List<Refused<DescribeShareGroupOffsetsRequestGroup>> groups =
          takeForbidden(
              access,
              AclOperation.DESCRIBE,
              ResourceType.GROUP,
              request.groups(),
              DescribeShareGroupOffsetsRequestGroup::groupId);
      // In the order of the groups; null where all topics are asked for.
      List<List<Refused<DescribeShareGroupOffsetsRequestTopic>>> topics = new ArrayList<>();
      for (DescribeShareGroupOffsetsRequestGroup group : request.groups()) {
        topics.add(
            group.topics() == null
                ? null
                : takeForbidden(
                    access,
                    AclOperation.DESCRIBE,
                    ResourceType.TOPIC,
                    group.topics(),
                    DescribeShareGroupOffsetsRequestTopic::topicName));
      }
      return handler
          .apply(request)
          .thenApply(
              response -> {
                for (int k = 0; k < topics.size(); k++) {
                  DescribeShareGroupOffsetsResponseGroup group = response.groups().get(k);
                  group.setTopics(
                      topics.get(k) == null
                          ? visible(access, group.topics())
                          : joined(group.topics(), topics.get(k), ShareGroupPermissions::refused));
                }
                return response.setGroups(
                    joined(
                        response.groups(),
                        groups,
                        (group, error) ->
                            new DescribeShareGroupOffsetsResponseGroup()
                                .setGroupId(group.groupId())
                                .setErrorCode(error.code())
                                .setErrorMessage(error.message())));
              });
    };
  }

  private static List<DescribeShareGroupOffsetsResponseTopic> visible(
      Access access, List<DescribeShareGroupOffsetsResponseTopic> topics) {
    Set<String> visible =
        access.visible(
            AclOperation.DESCRIBE,
            ResourceType.TOPIC,
            topics.stream().map(DescribeShareGroupOffsetsResponseTopic::topicName).toList());
    return topics.stream().filter(topic -> visible.contains(topic.topicName())).toList();
  }

  private static DescribeShareGroupOffsetsResponseTopic refused(
      DescribeShareGroupOffsetsRequestTopic topic, Errors error) {
    return new DescribeShareGroupOffsetsResponseTopic()
        .setTopicName(topic.topicName())
        .setPartitions(
            topic.partitions().stream()
                .map(
                    index ->
                        new DescribeShareGroupOffsetsResponsePartition()
                            .setPartitionIndex(index)
                            .setStartOffset(-1)
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message()))
                .toList());
  }

  public static PermissionCheck<
          AlterShareGroupOffsetsRequestData, AlterShareGroupOffsetsResponseData>
      alterOffsets() {
    return PermissionCheck
        .<AlterShareGroupOffsetsRequestData, AlterShareGroupOffsetsResponseData>whole(
            AclOperation.READ, ResourceType.GROUP, AlterShareGroupOffsetsRequestData::groupId)
        .then(
            PermissionCheck.each(
                AclOperation.READ,
                ResourceType.TOPIC,
                AlterShareGroupOffsetsRequestData::topics,
                AlterShareGroupOffsetsRequestTopic::topicName,
                (response, forbidden) ->
                    forbidden.forEach(
                        topic -> response.responses().add(refused(topic.item(), topic.error())))));
  }

  private static AlterShareGroupOffsetsResponseTopic refused(
      AlterShareGroupOffsetsRequestTopic topic, Errors error) {
    return new AlterShareGroupOffsetsResponseTopic()
        .setTopicName(topic.topicName())
        .setPartitions(
            topic.partitions().stream()
                .map(
                    partition ->
                        new AlterShareGroupOffsetsResponsePartition()
                            .setPartitionIndex(partition.partitionIndex())
                            .setErrorCode(error.code())
                            .setErrorMessage(error.message()))
                .toList());
  }

  public static PermissionCheck<
          DeleteShareGroupOffsetsRequestData, DeleteShareGroupOffsetsResponseData>
      deleteOffsets() {
    return PermissionCheck
        .<DeleteShareGroupOffsetsRequestData, DeleteShareGroupOffsetsResponseData>whole(
            AclOperation.DELETE, ResourceType.GROUP, DeleteShareGroupOffsetsRequestData::groupId)
        .then(
            PermissionCheck.each(
                AclOperation.READ,
                ResourceType.TOPIC,
                DeleteShareGroupOffsetsRequestData::topics,
                DeleteShareGroupOffsetsRequestTopic::topicName,
                (response, forbidden) ->
                    forbidden.forEach(
                        topic ->
                            response
                                .responses()
                                .add(
                                    new DeleteShareGroupOffsetsResponseTopic()
                                        .setTopicName(topic.item().topicName())
                                        .setErrorCode(topic.error().code())
                                        .setErrorMessage(topic.error().message())))));
  }
}
