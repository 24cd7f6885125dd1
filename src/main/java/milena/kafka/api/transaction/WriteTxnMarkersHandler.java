package milena.kafka.api.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionReplica.Append;
import milena.common.ProducerIdAndEpoch;
import milena.common.TopicIdPartition;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.kafka.api.Responses;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import milena.record.AppendOrigin;
import milena.record.ControlRecord;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles WriteTxnMarkers for the partitions that this node leads, and responds when all markers
 * are committed.
 *
 * @param timeoutMs how long a marker waits for the in-sync replicas
 */
public record WriteTxnMarkersHandler(
    ImageSource images, PartitionRegistry registry, OffsetsMarkers offsets, int timeoutMs)
    implements ApiHandler<WriteTxnMarkersRequestData> {
  private static final short ACKS_ALL = -1;

  /**
   * Ends a transaction in a partition of {@code __consumer_offsets}, where its groups take part.
   */
  @FunctionalInterface
  public interface OffsetsMarkers {
    CompletionStage<Errors> write(
        int partition, ControlRecord marker, ProducerIdAndEpoch producer, int transactionVersion);
  }

  @Override
  public CompletionStage<WriteTxnMarkersResponseData> handle(
      RequestContext context, WriteTxnMarkersRequestData request) {
    return write(request);
  }

  /** Writes the markers of a coordinator on this node. */
  public CompletionStage<WriteTxnMarkersResponseData> write(WriteTxnMarkersRequestData request) {
    WriteTxnMarkersResponseData response = new WriteTxnMarkersResponseData();
    List<CompletionStage<Void>> writes = new ArrayList<>();
    for (WritableTxnMarker marker : request.markers()) {
      WritableTxnMarkerResult result =
          new WritableTxnMarkerResult().setProducerId(marker.producerId());
      response.markers().add(result);
      for (WritableTxnMarkerTopic topic : marker.topics()) {
        WritableTxnMarkerTopicResult ofTopic =
            new WritableTxnMarkerTopicResult().setName(topic.name());
        result.topics().add(ofTopic);
        for (int partition : topic.partitionIndexes()) {
          WritableTxnMarkerPartitionResult reply =
              new WritableTxnMarkerPartitionResult().setPartitionIndex(partition);
          ofTopic.partitions().add(reply);
          writes.add(
              write(marker, topic.name(), partition)
                  .thenAccept(error -> reply.setErrorCode(error.code())));
        }
      }
    }
    return Responses.all(writes).thenApply(all -> response);
  }

  private CompletionStage<Errors> write(WritableTxnMarker marker, String topic, int partition) {
    ControlRecord record = new ControlRecord(marker.transactionResult(), marker.coordinatorEpoch());
    ProducerIdAndEpoch producer =
        new ProducerIdAndEpoch(marker.producerId(), marker.producerEpoch());
    if (topic.equals(Topic.GROUP_METADATA_TOPIC_NAME)) {
      return offsets.write(partition, record, producer, marker.transactionVersion());
    }
    TopicImage image = images.current().topic(topic);
    PartitionHandle handle =
        image == null ? null : registry.find(new TopicIdPartition(image.id(), partition));
    if (handle == null) {
      return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }
    CompletableFuture<Errors> written = new CompletableFuture<>();
    handle
        .replica()
        .tell(
            new Append(
                record.toBatch(
                    producer.producerId(), producer.producerEpoch(), System.currentTimeMillis()),
                ACKS_ALL,
                new AppendOrigin.Marker(marker.transactionVersion()),
                -1,
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs),
                result -> written.complete(result.error())));
    return written;
  }
}
