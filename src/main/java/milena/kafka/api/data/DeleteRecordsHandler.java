package milena.kafka.api.data;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionReplica;
import milena.broker.partition.PartitionReplica.RecordsDeleted;
import milena.broker.reading.RemoteGaps;
import milena.common.Keyed;
import milena.common.OffsetRange;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DeleteRecords. It raises the log start offset of partitions, and responds when all live
 * replicas have done the same.
 */
record DeleteRecordsHandler(LocalPartitions partitions)
    implements ApiHandler<DeleteRecordsRequestData> {
  private static final long NO_LOW_WATERMARK = -1;

  @Override
  public CompletionStage<DeleteRecordsResponseData> handle(
      RequestContext context, DeleteRecordsRequestData request) {
    DeleteRecordsResponseData response = new DeleteRecordsResponseData();
    Duration timeout = Duration.ofMillis(Math.max(1, request.timeoutMs()));
    List<CompletableFuture<?>> deletions = new ArrayList<>();
    ClusterImage image = partitions.image();
    for (DeleteRecordsTopic topic : request.topics()) {
      DeleteRecordsTopicResult result = new DeleteRecordsTopicResult().setName(topic.name());
      Keyed.add(response.topics(), result);
      TopicImage topicImage = image.topic(topic.name());
      for (DeleteRecordsPartition wanted : topic.partitions()) {
        DeleteRecordsPartitionResult reply =
            new DeleteRecordsPartitionResult()
                .setPartitionIndex(wanted.partitionIndex())
                .setLowWatermark(NO_LOW_WATERMARK);
        Keyed.add(result.partitions(), reply);
        PartitionHandle handle = partitions.find(topicImage, wanted.partitionIndex());
        if (Topic.isInternal(topic.name())) {
          reply.setErrorCode(Errors.INVALID_TOPIC_EXCEPTION.code());
        } else if (handle == null) {
          reply.setErrorCode(
              LocalPartitions.whyMissing(topicImage, Uuid.ZERO_UUID, wanted.partitionIndex())
                  .code());
        } else {
          deletions.add(
              RemoteGaps.skipped(wanted)
                  .<CompletableFuture<?>>map(gap -> skip(handle, gap, timeout, reply))
                  .orElseGet(() -> delete(handle, wanted.offset(), timeout, reply)));
        }
      }
    }
    return CompletableFuture.allOf(deletions.toArray(CompletableFuture[]::new))
        .thenApply(all -> response);
  }

  private static CompletableFuture<?> skip(
      PartitionHandle handle,
      OffsetRange gap,
      Duration timeout,
      DeleteRecordsPartitionResult response) {
    CompletableFuture<Errors> skipped = new CompletableFuture<>();
    RemoteGaps.confirmSkip(gap, response);
    handle.replica().tell(new PartitionReplica.SkipGap(gap, skipped));
    return skipped
        .completeOnTimeout(Errors.REQUEST_TIMED_OUT, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(error -> response.setErrorCode(error.code()));
  }

  private CompletableFuture<?> delete(
      PartitionHandle handle,
      long beforeOffset,
      Duration timeout,
      DeleteRecordsPartitionResult response) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    CompletableFuture<RecordsDeleted> deleted = new CompletableFuture<>();
    handle
        .replica()
        .tell(new PartitionReplica.DeleteRecords(beforeOffset, deadlineNanos, deleted::complete));
    return deleted
        .orTimeout(timeout.toMillis() + LocalPartitions.LEADER_TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .handle(
            (reply, failure) ->
                failure != null
                    ? response.setErrorCode(Errors.REQUEST_TIMED_OUT.code())
                    : response
                        .setErrorCode(reply.errorCode())
                        .setLowWatermark(reply.lowWatermark()));
  }
}
