package milena.streams.engine;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.common.Keyed;
import milena.record.RecordBatches;
import milena.streams.core.ReadPosition;
import milena.streams.core.ReadPosition.Lookup;
import milena.streams.core.ReadPosition.Read;
import milena.streams.core.ReadPosition.Request;
import milena.streams.core.ReadPosition.Validate;
import milena.streams.core.ReadPosition.Verdict;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
import milena.streams.link.ReadResponse;
import milena.streams.source.SourceMetrics;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends the requests of a source's {@link ReadPosition}s to the partitions' leaders.
 *
 * @param isPartitioned whether each partition has its own stream, which may stall on its own
 */
record FeedRequests(
    BrokerLink link,
    int maxWaitMs,
    boolean committedOnly,
    boolean isPartitioned,
    SourceMetrics metrics) {
  /** About the buffers that a partition's own stream needs to read compressed batches. */
  private static final int DECOMPRESSOR_BYTES = 160 * 1024;

  private static final short VALIDATE_VERSION = 4;
  private static final Duration VALIDATE_TIMEOUT = Duration.ofSeconds(10);

  /** A read returns as soon as there are records, so an idle partition loses nothing by waiting. */
  private static final int WAIT_DOUBLINGS_MAX = 4;

  /**
   * @param judge passes the response to the position that has asked
   * @param highWatermark -1 unless a fetch has succeeded
   * @param size of the records
   */
  record Response(Function<ReadPosition, Verdict> judge, long highWatermark, Size size) {
    Response(Function<ReadPosition, Verdict> judge) {
      this(judge, -1, Size.NONE);
    }
  }

  /**
   * @param batchBytes the largest batch
   * @param decompressorBytes the memory that reading the records takes beside them
   */
  record Size(int recordBytes, int batchBytes, int decompressorBytes) {
    static final Size NONE = new Size(0, 0, 0);

    long totalBytes() {
      return (long) recordBytes + decompressorBytes;
    }
  }

  /** How long a read may wait after so many reads in a row had no records. */
  int waitMs(long emptyReads) {
    return (int)
        Math.min((long) maxWaitMs << Math.min(emptyReads, WAIT_DOUBLINGS_MAX), Integer.MAX_VALUE);
  }

  /**
   * @param maxBytes limits a read, as does {@code waitMs}
   */
  CompletionStage<Response> send(
      Topic topic, int partition, Request request, int maxBytes, int waitMs) {
    if (request instanceof Read read) {
      return read(topic, partition, read.offset(), maxBytes, waitMs);
    }
    return request instanceof Lookup lookup
        ? lookUp(topic, partition, lookup.timestamp())
        : validate(topic, partition, ((Validate) request).epoch());
  }

  private CompletionStage<Response> read(
      Topic topic, int partition, long offset, int maxBytes, int waitMs) {
    ReadRequest request =
        new ReadRequest(
            topic.partition(partition),
            offset,
            maxBytes,
            waitMs,
            committedOnly,
            topic.leaderEpoch(partition));
    return link.read(topic.leader(partition), request)
        .thenApply(
            response -> {
              metrics.fetched(response.records().remaining());
              return new Response(
                  position -> position.read(isPartitioned ? detached(response) : response),
                  response.error() == Errors.NONE ? response.highWatermark() : -1,
                  sizeOf(response.records()));
            });
  }

  private Size sizeOf(ByteBuffer records) {
    int batchBytes = 0;
    boolean isCompressed = false;
    for (RecordBatches batches = new RecordBatches().wrap(records); batches.next(); ) {
      batchBytes = Math.max(batchBytes, batches.batch().sizeInBytes());
      isCompressed |= batches.batch().isCompressed();
    }
    return new Size(
        records.remaining(), batchBytes, isPartitioned && isCompressed ? DECOMPRESSOR_BYTES : 0);
  }

  /** Copies a slice of a Fetch response, or one stalled stream would keep all of it in memory. */
  private static ReadResponse detached(ReadResponse response) {
    ByteBuffer records = response.records();
    if (records.hasArray() && records.array().length / 2 <= records.remaining()) {
      return response;
    }
    ByteBuffer copy = ByteBuffer.allocate(records.remaining()).put(records.duplicate()).flip();
    return new ReadResponse(response.error(), response.highWatermark(), response.aborted(), copy);
  }

  private CompletionStage<Response> lookUp(Topic topic, int partition, long timestamp) {
    TopicPartition name = new TopicPartition(topic.name(), partition);
    return TimestampLookup.ask(
            link, topic.leader(partition), Map.of(name, timestamp), committedOnly)
        .thenApply(
            all -> {
              Errors error = Errors.forCode(all.get(name).errorCode());
              return new Response(position -> position.lookedUp(error, all.get(name).offset()));
            });
  }

  private CompletionStage<Response> validate(Topic topic, int partition, int epoch) {
    OffsetForLeaderPartition wanted =
        new OffsetForLeaderPartition()
            .setPartition(partition)
            .setCurrentLeaderEpoch(topic.leaderEpoch(partition))
            .setLeaderEpoch(epoch);
    OffsetForLeaderEpochRequestData request =
        new OffsetForLeaderEpochRequestData().setReplicaId(-1);
    Keyed.add(
        request.topics(),
        new OffsetForLeaderTopic().setTopic(topic.name()).setPartitions(List.of(wanted)));
    return link.call(topic.leader(partition), request, VALIDATE_VERSION, VALIDATE_TIMEOUT)
        .thenApply(
            response -> {
              var end =
                  ((OffsetForLeaderEpochResponseData) response)
                      .topics()
                      .find(topic.name())
                      .partitions()
                      .get(0);
              Errors error = Errors.forCode(end.errorCode());
              return new Response(
                  position -> position.validated(error, end.leaderEpoch(), end.endOffset()));
            });
  }
}
