package milena.kafka.api.group;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import milena.broker.group.GroupCoordinators;
import milena.common.Keyed;
import milena.group.message.GroupRequest.DeleteOffsets;
import milena.group.message.GroupResponse.OffsetsDeleted;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Handles OffsetDelete, which deletes offsets of topics that the group doesn't read. */
record OffsetDeleteHandler(GroupCoordinators groups, ImageSource images)
    implements ApiHandler<OffsetDeleteRequestData> {
  @Override
  public CompletionStage<OffsetDeleteResponseData> handle(
      RequestContext context, OffsetDeleteRequestData request) {
    OffsetDeleteResponseData response = new OffsetDeleteResponseData();
    List<TopicPartition> partitions = new ArrayList<>();
    List<OffsetDeleteResponsePartition> requested = new ArrayList<>();
    for (OffsetDeleteRequestTopic topic : request.topics()) {
      OffsetDeleteResponseTopic reply = new OffsetDeleteResponseTopic().setName(topic.name());
      Keyed.add(response.topics(), reply);
      TopicImage known = images.current().topic(topic.name());
      for (OffsetDeleteRequestPartition partition : topic.partitions()) {
        int index = partition.partitionIndex();
        OffsetDeleteResponsePartition result =
            new OffsetDeleteResponsePartition().setPartitionIndex(index);
        Keyed.add(reply.partitions(), result);
        if (known == null || known.partition(index) == null) {
          result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        } else {
          requested.add(result);
          partitions.add(new TopicPartition(topic.name(), index));
        }
      }
    }
    return groups.askNamed(
        request.groupId(),
        new DeleteOffsets(partitions),
        OffsetsDeleted.class,
        deleted -> respond(response, requested, deleted),
        OffsetDeleteHandler::failed);
  }

  private static OffsetDeleteResponseData respond(
      OffsetDeleteResponseData response,
      List<OffsetDeleteResponsePartition> requested,
      OffsetsDeleted deleted) {
    if (deleted.error() != Errors.NONE) {
      return failed(deleted.error());
    }
    Iterator<Errors> errors = deleted.partitions().iterator();
    requested.forEach(result -> result.setErrorCode(errors.next().code()));
    return response;
  }

  private static OffsetDeleteResponseData failed(Errors error) {
    return new OffsetDeleteResponseData().setErrorCode(error.code());
  }
}
