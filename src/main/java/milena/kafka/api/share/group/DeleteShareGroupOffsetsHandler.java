package milena.kafka.api.share.group;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.group.GroupCoordinators;
import milena.group.sharemembers.ShareRequest.DeleteStates;
import milena.group.sharemembers.ShareResponse.Deletion;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.group.GroupProtocols;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;

/**
 * Handles DeleteShareGroupOffsets, which deletes an empty share group's offsets for some topics.
 */
record DeleteShareGroupOffsetsHandler(
    GroupCoordinators groups, GroupProtocols protocols, GroupStates states, ImageSource images)
    implements ApiHandler<DeleteShareGroupOffsetsRequestData> {

  @Override
  public CompletionStage<DeleteShareGroupOffsetsResponseData> handle(
      RequestContext context, DeleteShareGroupOffsetsRequestData request) {
    protocols.requireShareGroups();
    String groupId = request.groupId();
    if (groupId.isEmpty()) {
      throw new InvalidGroupIdException("The group id must not be empty.");
    }
    ClusterImage image = images.current();
    Set<Uuid> topics = new HashSet<>();
    for (DeleteShareGroupOffsetsRequestTopic topic : request.topics()) {
      TopicImage known = image.topic(topic.topicName());
      if (known != null) {
        topics.add(known.id());
      }
    }
    return groups
        .ask(
            groupId,
            new DeleteStates(topics),
            Deletion.class,
            prepared ->
                states
                    .delete(groupId, prepared.partitions())
                    .thenApply(errors -> respond(request, image, errors)),
            error ->
                CompletableFuture.completedStage(
                    DeleteShareGroupOffsetsRequest.getErrorDeleteResponseData(error)))
        .thenCompose(response -> response);
  }

  /**
   * @param errors by topic; one that the group never read is missing
   */
  private static DeleteShareGroupOffsetsResponseData respond(
      DeleteShareGroupOffsetsRequestData request, ClusterImage image, Map<Uuid, Errors> errors) {
    DeleteShareGroupOffsetsResponseData response = new DeleteShareGroupOffsetsResponseData();
    for (DeleteShareGroupOffsetsRequestTopic topic : request.topics()) {
      TopicImage known = image.topic(topic.topicName());
      Uuid id = known == null ? Uuid.ZERO_UUID : known.id();
      Errors error = errors.getOrDefault(id, Errors.UNKNOWN_TOPIC_OR_PARTITION);
      response
          .responses()
          .add(
              new DeleteShareGroupOffsetsResponseTopic()
                  .setTopicName(topic.topicName())
                  .setTopicId(id)
                  .setErrorCode(error.code())
                  .setErrorMessage(
                      known != null && !errors.containsKey(id)
                          ? "There is no offset information to delete."
                          : error.message()));
    }
    return response;
  }
}
