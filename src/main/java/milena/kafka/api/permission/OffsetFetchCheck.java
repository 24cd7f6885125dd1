package milena.kafka.api.permission;

import static milena.kafka.api.permission.ItemList.answersTo;
import static milena.kafka.api.permission.ItemList.joined;
import static milena.kafka.api.permission.ItemRule.need;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import milena.kafka.api.permission.ItemRule.Refused;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Authorizes OffsetFetch for each group, and for the requested or returned topics. */
public record OffsetFetchCheck(ImageSource images)
    implements PermissionCheck<OffsetFetchRequestData, OffsetFetchResponseData> {
  /** The library sets an error per partition only in the version without a group-level error. */
  private static final short WITHOUT_GROUP_ERROR = 1;

  @Override
  public CompletionStage<OffsetFetchResponseData> serve(
      Access access,
      OffsetFetchRequestData request,
      Function<OffsetFetchRequestData, CompletionStage<OffsetFetchResponseData>> handler) {
    short version = access.context().apiVersion();
    return (version < OffsetFetchRequest.BATCH_MIN_VERSION
            ? ofOnlyGroup(request)
                .after(AclOperation.DESCRIBE, ResourceType.GROUP, OffsetFetchRequestData::groupId)
            : ofGroups(version))
        .serve(access, request, handler);
  }

  private static PermissionCheck<OffsetFetchRequestData, OffsetFetchResponseData> ofOnlyGroup(
      OffsetFetchRequestData request) {
    if (request.topics() == null) {
      return PermissionCheck.hiding(
          (access, response) ->
              response.setTopics(
                  access.shown(
                      ResourceType.TOPIC, response.topics(), OffsetFetchResponseTopic::name)));
    }
    return ItemList.plain(
            OffsetFetchRequestData::topics,
            OffsetFetchResponseData::topics,
            OffsetFetchResponseData::setTopics)
        .refuseWith(
            need(AclOperation.DESCRIBE, ResourceType.TOPIC, OffsetFetchRequestTopic::name),
            OffsetFetchCheck::refused);
  }

  private PermissionCheck<OffsetFetchRequestData, OffsetFetchResponseData> ofGroups(short version) {
    return ItemList.plain(
            OffsetFetchRequestData::groups,
            OffsetFetchResponseData::groups,
            OffsetFetchResponseData::setGroups)
        .refuseWith(
            need(AclOperation.DESCRIBE, ResourceType.GROUP, OffsetFetchRequestGroup::groupId),
            (group, error) -> OffsetFetchResponse.groupError(group, error, version))
        .then(
            GroupPermissions.inEachGroup(
                OffsetFetchRequestData::groups,
                OffsetFetchResponseData::groups,
                this::checkTopics));
  }

  private Consumer<OffsetFetchResponseGroup> checkTopics(
      Access access, OffsetFetchRequestGroup group) {
    if (group.topics() == null) {
      return answer -> {
        ClusterImage image = images.current();
        answer.setTopics(
            access.shown(
                ResourceType.TOPIC,
                answer.topics(),
                topic -> ItemRule.topicName(image, topic.name(), topic.topicId())));
      };
    }
    List<Refused<OffsetFetchRequestTopics>> refused =
        ItemRule.needOnTopic(
                AclOperation.DESCRIBE,
                images,
                OffsetFetchRequestTopics::name,
                OffsetFetchRequestTopics::topicId)
            .take(access, group.topics());
    return answer ->
        answer.setTopics(joined(answer.topics(), answersTo(refused, OffsetFetchCheck::refused)));
  }

  private static OffsetFetchResponseTopic refused(OffsetFetchRequestTopic topic, Errors error) {
    OffsetFetchRequestTopics asked =
        new OffsetFetchRequestTopics()
            .setName(topic.name())
            .setPartitionIndexes(topic.partitionIndexes());
    OffsetFetchResponseGroup answer =
        new OffsetFetchResponseGroup().setTopics(List.of(refused(asked, error)));
    return new OffsetFetchResponse.Builder(answer)
        .build(WITHOUT_GROUP_ERROR)
        .data()
        .topics()
        .get(0);
  }

  /** The response to a topic whose partitions all fail with this error. */
  public static OffsetFetchResponseTopics refused(OffsetFetchRequestTopics topic, Errors error) {
    OffsetFetchRequestGroup asked = new OffsetFetchRequestGroup().setTopics(List.of(topic));
    return OffsetFetchResponse.groupError(asked, error, WITHOUT_GROUP_ERROR)
        .topics()
        .get(0)
        .setTopicId(topic.topicId());
  }
}
