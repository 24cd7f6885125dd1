package milena.streams.engine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import milena.client.Calls;
import milena.common.ProducerIdAndEpoch;
import milena.streams.core.ProducerWindow.Entry;
import milena.streams.core.SinkConfig;
import milena.streams.engine.ProducerSession.Parts;
import milena.streams.link.BrokerLink;
import milena.streams.link.WriteRequest;
import milena.streams.link.WriteResponse;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Accumulates a sink's records in batches by partition. A batch is sent when it is full. It is also
 * sent when its partition has no batch in flight, and it is {@code linger.ms} old or no more
 * records can arrive. It is owned by the sink's actor.
 */
final class RecordAccumulator {
  /** No batch waits for its linger time. */
  static final long NEVER = -1;

  /**
   * The response to a batch.
   *
   * @param attempt the entry's attempt when it was sent
   * @param failure of the link if there was no response, otherwise null
   */
  record Responded(
      PartitionBatches from,
      Entry<ProducerBatch> entry,
      int attempt,
      WriteResponse response,
      Throwable failure) {
    /** The exception for a response with an error. */
    RuntimeException exception() {
      if (failure != null) {
        return Calls.cause(failure);
      }
      return response.error() == Errors.TOPIC_AUTHORIZATION_FAILED
          ? new TopicAuthorizationException(Set.of(from.partition().topic()))
          : response.error().exception(response.message());
    }
  }

  private final BrokerLink link;
  private final SinkMetrics metrics;
  private final String transactionalId;
  private final short acks;
  private final int requestTimeoutMs;
  private final int batchBytes;
  private final int inFlightMax;
  private final long lingerNanos;
  private final Compression compression;
  private final Consumer<Responded> onResponse;
  private final Map<String, TopicBatches> topics = new HashMap<>();
  private final Set<PartitionBatches> filled = new LinkedHashSet<>();
  private ProducerIdAndEpoch producer;

  /**
   * @param transactionalId null without transactions
   * @param onResponse called on any thread
   */
  RecordAccumulator(Parts<?, ?, ?> parts, String transactionalId, Consumer<Responded> onResponse) {
    SinkConfig config = parts.config();
    this.link = parts.link();
    this.metrics = parts.metrics();
    this.transactionalId = transactionalId;
    this.acks = config.acks();
    this.requestTimeoutMs = config.getInt("request.timeout.ms");
    this.batchBytes = Math.min(config.getInt("batch.size"), config.getInt("max.request.size"));
    this.inFlightMax = config.getInt("max.in.flight.requests.per.connection");
    this.lingerNanos = TimeUnit.MILLISECONDS.toNanos(config.getLong("linger.ms"));
    this.compression = config.compression();
    this.onResponse = onResponse;
  }

  /**
   * Gives further batches this id and epoch, under which their sequence numbers begin at 0. No
   * batch may be left.
   */
  void begin(ProducerIdAndEpoch with) {
    producer = with;
    filled.clear();
    topics.replaceAll((name, batches) -> batchesOf(batches.topic()));
  }

  /** The partitions of a topic; null if it is unknown. */
  TopicBatches topic(String name) {
    return topics.get(name);
  }

  /** Adds or updates a topic. */
  void found(Topic topic) {
    TopicBatches known = topics.get(topic.name());
    if (known == null) {
      topics.put(topic.name(), batchesOf(topic));
    } else {
      known.renewed(topic);
    }
  }

  private TopicBatches batchesOf(Topic topic) {
    return new TopicBatches(
        topic,
        partition ->
            new PartitionBatches(
                new TopicPartition(topic.name(), partition),
                batchBytes,
                compression,
                inFlightMax,
                producer,
                transactionalId != null));
  }

  /** A record was added; the next {@link #flush} checks the partition. */
  void filled(PartitionBatches batches) {
    filled.add(batches);
  }

  /**
   * Sends all batches that are due.
   *
   * @param isLast whether no more records can arrive at present, so that lingering is useless
   * @return time until the next call in nanoseconds; {@link #NEVER} for none
   */
  long flush(long nowNanos, boolean isLast) {
    List<PartitionBatches> due = new ArrayList<>(filled);
    filled.clear();
    long soonest = NEVER;
    for (PartitionBatches each : due) {
      long left = send(each, nowNanos, isLast);
      soonest = soonest == NEVER || left != NEVER && left < soonest ? left : soonest;
    }
    return soonest;
  }

  /**
   * Sends one partition's batches that are due.
   *
   * @return as {@link #flush}
   */
  long send(PartitionBatches batches, long nowNanos, boolean isLast) {
    Entry<ProducerBatch> entry = batches.next(nowNanos, isLast ? 0 : lingerNanos);
    while (entry != null) {
      send(batches, entry);
      entry = batches.next(nowNanos, isLast ? 0 : lingerNanos);
    }
    if (!batches.isLingering()) {
      return NEVER;
    }
    filled.add(batches);
    return Math.max(1, batches.openedNanos() + lingerNanos - nowNanos);
  }

  private void send(PartitionBatches batches, Entry<ProducerBatch> entry) {
    Topic topic = topics.get(batches.partition().topic()).topic();
    int attempt = entry.attempt();
    int leader = topic.leader(batches.partition().partition());
    if (leader < 0) {
      onResponse.accept(
          new Responded(
              batches, entry, attempt, WriteResponse.rejected(Errors.LEADER_NOT_AVAILABLE), null));
      return;
    }
    WriteRequest request =
        new WriteRequest(
            topic.partition(batches.partition().partition()),
            acks,
            requestTimeoutMs,
            transactionalId,
            entry.batch().numbered(entry.bytes()));
    long sentNanos = System.nanoTime();
    metrics.sent(topic.name(), entry.batch(), request.batch().remaining(), sentNanos);
    link.write(leader, request)
        .whenComplete((response, failure) -> metrics.responded(sentNanos))
        .whenComplete(
            (response, failure) ->
                onResponse.accept(
                    new Responded(
                        batches,
                        entry,
                        attempt,
                        failure == null ? response : WriteResponse.rejected(Calls.error(failure)),
                        failure)));
  }
}
