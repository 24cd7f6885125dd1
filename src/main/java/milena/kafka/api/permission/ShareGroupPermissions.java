package milena.kafka.api.permission;

import static milena.kafka.api.permission.ItemRule.need;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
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
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.resource.ResourceType;

/** Authorizes the APIs for the members and offsets of share groups. */
public final class ShareGroupPermissions {
  private ShareGroupPermissions() {}

  public static PermissionCheck<ShareGroupHeartbeatRequestData, ShareGroupHeartbeatResponseData>
      heartbeat() {
    return GroupPermissions.member(
        ShareGroupHeartbeatRequestData::groupId,
        ShareGroupHeartbeatRequestData::subscribedTopicNames);
  }

  public static PermissionCheck<ShareGroupDescribeRequestData, ShareGroupDescribeResponseData>
      describe() {
    return GroupPermissions.describe(
        ShareGroupDescribeRequestData::groupIds,
        ShareGroupDescribeResponseData::groups,
        ShareGroupDescribeResponseData::setGroups,
        ShareGroupPermissions::hidden,
        ShareGroupPermissions::shown);
  }

  private static DescribedGroup shown(Access access, DescribedGroup group) {
    Stream<String> topics =
        group.members().stream()
            .flatMap(member -> member.assignment().topicPartitions().stream())
            .map(TopicPartitions::topicName);
    return GroupPermissions.seesAll(access, topics)
        ? group.setAuthorizedOperations(
            GroupPermissions.operations(access, group.groupId(), group.authorizedOperations()))
        : hidden(group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED);
  }

  private static DescribedGroup hidden(String groupId, Errors error) {
    return ShareGroupDescribeRequest.getErrorDescribedGroupList(List.of(groupId), error).get(0);
  }

  // Offsets ---------------------------------------------------------------------------------

  public static PermissionCheck<
          DescribeShareGroupOffsetsRequestData, DescribeShareGroupOffsetsResponseData>
      describeOffsets() {
    return ItemList.plain(
            DescribeShareGroupOffsetsRequestData::groups,
            DescribeShareGroupOffsetsResponseData::groups,
            DescribeShareGroupOffsetsResponseData::setGroups)
        .rejectWith(
            need(AclOperation.DESCRIBE, ResourceType.GROUP, group -> group.groupId()),
            (group, error) ->
                DescribeShareGroupOffsetsRequest.getErrorDescribedGroup(group.groupId(), error))
        .then(
            GroupPermissions.inEachGroup(
                DescribeShareGroupOffsetsRequestData::groups,
                DescribeShareGroupOffsetsResponseData::groups,
                ShareGroupPermissions::checkTopics));
  }

  private static Consumer<DescribeShareGroupOffsetsResponseGroup> checkTopics(
      Access access, DescribeShareGroupOffsetsRequestGroup group) {
    if (group.topics() == null) {
      return response ->
          response.setTopics(
              access.shown(ResourceType.TOPIC, response.topics(), topic -> topic.topicName()));
    }
    ItemRule<DescribeShareGroupOffsetsRequestTopic> rule =
        need(AclOperation.DESCRIBE, ResourceType.TOPIC, topic -> topic.topicName());
    List<DescribeShareGroupOffsetsResponseTopic> rejected =
        ItemList.responsesTo(rule.take(access, group.topics()), ShareGroupPermissions::rejected);
    return response -> response.setTopics(ItemList.joined(response.topics(), rejected));
  }

  private static DescribeShareGroupOffsetsResponseTopic rejected(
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
    return ItemList.keyed(
            AlterShareGroupOffsetsRequestData::topics,
            AlterShareGroupOffsetsResponseData::responses)
        .rejectWith(
            need(AclOperation.READ, ResourceType.TOPIC, topic -> topic.topicName()),
            ShareGroupPermissions::rejected)
        .after(AclOperation.READ, ResourceType.GROUP, AlterShareGroupOffsetsRequestData::groupId);
  }

  private static AlterShareGroupOffsetsResponseTopic rejected(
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
    return ItemList.plain(
            DeleteShareGroupOffsetsRequestData::topics,
            DeleteShareGroupOffsetsResponseData::responses,
            DeleteShareGroupOffsetsResponseData::setResponses)
        .rejectWith(
            need(AclOperation.READ, ResourceType.TOPIC, topic -> topic.topicName()),
            (topic, error) ->
                new DeleteShareGroupOffsetsResponseTopic()
                    .setTopicName(topic.topicName())
                    .setErrorCode(error.code())
                    .setErrorMessage(error.message()))
        .after(
            AclOperation.DELETE, ResourceType.GROUP, DeleteShareGroupOffsetsRequestData::groupId);
  }
}
