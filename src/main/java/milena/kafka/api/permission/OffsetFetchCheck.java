package milena.kafka.api.permission;

import static milena.kafka.api.permission.ItemList.joined;
import static milena.kafka.api.permission.ItemList.responsesTo;
import static milena.kafka.api.permission.ItemRule.need;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import milena.kafka.api.permission.ItemRule.Rejected;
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
        .rejectWith(
            need(AclOperation.DESCRIBE, ResourceType.TOPIC, OffsetFetchRequestTopic::name),
            OffsetFetchCheck::rejected);
  }

  private PermissionCheck<OffsetFetchRequestData, OffsetFetchResponseData> ofGroups(short version) {
    return ItemList.plain(
            OffsetFetchRequestData::groups,
            OffsetFetchResponseData::groups,
            OffsetFetchResponseData::setGroups)
        .rejectWith(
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
      return response -> {
        ClusterImage image = images.current();
        response.setTopics(
            access.shown(
                ResourceType.TOPIC,
                response.topics(),
                topic -> ItemRule.topicName(image, topic.name(), topic.topicId())));
      };
    }
    List<Rejected<OffsetFetchRequestTopics>> rejected =
        ItemRule.needOnTopic(
                AclOperation.DESCRIBE,
                images,
                OffsetFetchRequestTopics::name,
                OffsetFetchRequestTopics::topicId)
            .take(access, group.topics());
    return response ->
        response.setTopics(
            joined(response.topics(), responsesTo(rejected, OffsetFetchCheck::rejected)));
  }

  private static OffsetFetchResponseTopic rejected(OffsetFetchRequestTopic topic, Errors error) {
    OffsetFetchRequestTopics requested =
        new OffsetFetchRequestTopics()
            .setName(topic.name())
            .setPartitionIndexes(topic.partitionIndexes());
    OffsetFetchResponseGroup response =
        new OffsetFetchResponseGroup().setTopics(List.of(rejected(requested, error)));
    return new OffsetFetchResponse.Builder(response)
        .build(WITHOUT_GROUP_ERROR)
        .data()
        .topics()
        .get(0);
  }

  /** The response to a topic whose partitions all fail with this error. */
  public static OffsetFetchResponseTopics rejected(OffsetFetchRequestTopics topic, Errors error) {
    OffsetFetchRequestGroup requested = new OffsetFetchRequestGroup().setTopics(List.of(topic));
    return OffsetFetchResponse.groupError(requested, error, WITHOUT_GROUP_ERROR)
        .topics()
        .get(0)
        .setTopicId(topic.topicId());
  }
}
