package milena.streams.engine;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.common.Keyed;
import milena.streams.core.ReadPosition;
import milena.streams.core.ReadPosition.Lookup;
import milena.streams.core.ReadPosition.Read;
import milena.streams.core.ReadPosition.Request;
import milena.streams.core.ReadPosition.Validate;
import milena.streams.core.ReadPosition.Verdict;
import milena.streams.link.BrokerLink;
import milena.streams.link.ReadRequest;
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
 * @param maxBytes size of a chunk
 */
record FeedRequests(
    BrokerLink link, int maxBytes, int maxWaitMs, boolean committedOnly, SourceMetrics metrics) {
  private static final short VALIDATE_VERSION = 4;
  private static final Duration VALIDATE_TIMEOUT = Duration.ofSeconds(10);

  /** A read returns as soon as there are records, so an idle partition loses nothing by waiting. */
  private static final int WAIT_DOUBLINGS_MAX = 4;

  /**
   * @param judge passes the response to the position that has asked
   * @param highWatermark -1 unless a fetch has succeeded
   */
  record Response(Function<ReadPosition, Verdict> judge, long highWatermark) {}

  /**
   * @param emptyReads how many reads in a row had no records
   */
  CompletionStage<Response> send(Topic topic, int partition, Request request, long emptyReads) {
    if (request instanceof Read read) {
      long waitMs = (long) maxWaitMs << Math.min(emptyReads, WAIT_DOUBLINGS_MAX);
      return read(topic, partition, read.offset(), (int) Math.min(waitMs, Integer.MAX_VALUE));
    }
    return request instanceof Lookup lookup
        ? lookUp(topic, partition, lookup.timestamp())
        : validate(topic, partition, ((Validate) request).epoch());
  }

  private CompletionStage<Response> read(Topic topic, int partition, long offset, int waitMs) {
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
                  position -> position.read(response),
                  response.error() == Errors.NONE ? response.highWatermark() : -1);
            });
  }

  private CompletionStage<Response> lookUp(Topic topic, int partition, long timestamp) {
    TopicPartition name = new TopicPartition(topic.name(), partition);
    return TimestampLookup.ask(
            link, topic.leader(partition), Map.of(name, timestamp), committedOnly)
        .thenApply(
            all -> {
              Errors error = Errors.forCode(all.get(name).errorCode());
              return new Response(position -> position.lookedUp(error, all.get(name).offset()), -1);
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
                  position -> position.validated(error, end.leaderEpoch(), end.endOffset()), -1);
            });
  }
}
