package milena.kafka.api.share.group;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.group.GroupCoordinators;
import milena.common.Keyed;
import milena.common.TopicIdPartition;
import milena.group.sharemembers.ShareRequest.ResetOffsets;
import milena.group.sharemembers.ShareResponse.Initialization;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.group.GroupProtocols;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;

/** Handles AlterShareGroupOffsets, which sets the start offsets of an empty share group. */
record AlterShareGroupOffsetsHandler(
    GroupCoordinators groups, GroupProtocols protocols, GroupStates states, ImageSource images)
    implements ApiHandler<AlterShareGroupOffsetsRequestData> {

  @Override
  public CompletionStage<AlterShareGroupOffsetsResponseData> handle(
      RequestContext context, AlterShareGroupOffsetsRequestData request) {
    protocols.requireShareGroups();
    String groupId = request.groupId();
    if (groupId.isEmpty()) {
      throw new InvalidGroupIdException("The group id must not be empty.");
    }
    ClusterImage image = images.current();
    Map<TopicIdPartition, Long> wanted = wanted(request, image);
    return groups
        .ask(
            groupId,
            new ResetOffsets(wanted.keySet()),
            Initialization.class,
            prepared ->
                states
                    .create(groupId, prepared.stateEpoch(), wanted)
                    .thenApply(errors -> respond(request, image, errors)),
            error ->
                CompletableFuture.completedStage(
                    AlterShareGroupOffsetsRequest.getErrorResponseData(error)))
        .thenCompose(response -> response);
  }

  /** The partitions that exist. */
  private static Map<TopicIdPartition, Long> wanted(
      AlterShareGroupOffsetsRequestData request, ClusterImage image) {
    Map<TopicIdPartition, Long> wanted = new HashMap<>();
    for (AlterShareGroupOffsetsRequestTopic topic : request.topics()) {
      for (AlterShareGroupOffsetsRequestPartition each : topic.partitions()) {
        TopicIdPartition id = image.partitionId(topic.topicName(), each.partitionIndex());
        if (id != null) {
          wanted.put(id, each.startOffset());
        }
      }
    }
    return wanted;
  }

  private static AlterShareGroupOffsetsResponseData respond(
      AlterShareGroupOffsetsRequestData request,
      ClusterImage image,
      Map<TopicIdPartition, Errors> errors) {
    AlterShareGroupOffsetsResponseData response = new AlterShareGroupOffsetsResponseData();
    for (AlterShareGroupOffsetsRequestTopic topic : request.topics()) {
      TopicImage known = image.topic(topic.topicName());
      AlterShareGroupOffsetsResponseTopic reply =
          new AlterShareGroupOffsetsResponseTopic().setTopicName(topic.topicName());
      if (known != null) {
        reply.setTopicId(known.id());
      }
      for (AlterShareGroupOffsetsRequestPartition each : topic.partitions()) {
        TopicIdPartition id = image.partitionId(topic.topicName(), each.partitionIndex());
        Errors error = id == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : errors.get(id);
        reply
            .partitions()
            .add(
                new AlterShareGroupOffsetsResponsePartition()
                    .setPartitionIndex(each.partitionIndex())
                    .setErrorCode(error.code())
                    .setErrorMessage(error.message()));
      }
      Keyed.add(response.responses(), reply);
    }
    return response;
  }
}
