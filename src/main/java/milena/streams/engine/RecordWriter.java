package milena.streams.engine;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import milena.client.Calls;
import milena.common.ProducerIdAndEpoch;
import milena.record.RecordBatch;
import milena.streams.core.ProducerPlugins;
import milena.streams.core.ProducerWindow;
import milena.streams.core.ProducerWindow.Verdict;
import milena.streams.core.SinkConfig;
import milena.streams.engine.RecordAccumulator.Answered;
import milena.streams.link.BrokerLink;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.AbstractRecords;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Writes the records of a stage's envelopes. The {@link RecordAccumulator} collects records by
 * partition while the stage is busy, and sends them when it is idle. While one batch is in flight,
 * the next one fills. It is owned by its stage.
 */
final class RecordWriter<K, V> {
  /** Akka rejects timers of many months. */
  private static final long TOPICS_AGE_MAX_MS = TimeUnit.DAYS.toMillis(1);

  /** The stage that owns this object. */
  interface Stage extends SerialExecutor {

    /** Whether more records may arrive soon, so that it is worth waiting for them. */
    boolean mayTakeMore();

    /** Records were written into batches or acknowledged. */
    void progressed();
  }

  private final ProducerPlugins<K, V> plugins;
  private final Stage stage;
  private final TopicDirectory directory;
  private final RecordAccumulator accumulator;
  private final long deliveryNanos;
  private final Duration backoff;
  private final long maxBlockMs;
  private final long topicsAgeMs;
  private final int retries;
  private final int maxRecordBytes;
  private final boolean ignoresKeys;
  private final Runnable findBlocked = this::findBlocked;
  private PendingEnvelope<K, V, ?> blocked;
  private long blockedNanos;
  private boolean isFlushDue;
  private boolean isLingering;
  private long writtenBytes;
  private long acknowledgedBytes;

  /**
   * @param transactionalId null without transactions
   */
  RecordWriter(
      BrokerLink link,
      SinkConfig config,
      ProducerPlugins<K, V> plugins,
      String transactionalId,
      Stage stage) {
    this.plugins = plugins;
    this.stage = stage;
    this.directory = new TopicDirectory(link, true);
    this.accumulator =
        new RecordAccumulator(
            link, config, transactionalId, answer -> stage.then(() -> onAnswered(answer)));
    this.deliveryNanos = TimeUnit.MILLISECONDS.toNanos(config.getInt("delivery.timeout.ms"));
    this.backoff = Duration.ofMillis(config.getLong("retry.backoff.ms"));
    this.maxBlockMs = config.getLong("max.block.ms");
    this.topicsAgeMs = config.getLong("metadata.max.age.ms");
    this.retries = config.getInt("retries");
    this.maxRecordBytes = config.getInt("max.request.size");
    this.ignoresKeys = config.getBoolean("partitioner.ignore.keys");
  }

  /**
   * Starts to write with this id and epoch, or goes on with another one. All records must be
   * acknowledged.
   */
  void begin(ProducerIdAndEpoch producer) {
    accumulator.begin(producer);
  }

  /** Looks up the leaders again from time to time, for the case that partitions were added. */
  void renewTopics() {
    accumulator.topics().forEach(this::find);
    stage.later(
        Duration.ofMillis(Math.max(backoff.toMillis(), Math.min(topicsAgeMs, TOPICS_AGE_MAX_MS))),
        this::renewTopics);
  }

  /** Whether an envelope waits for its topic, so that none must follow. */
  boolean isBlocked() {
    return blocked != null;
  }

  /** The size of all records that were ever written into batches. */
  long writtenBytes() {
    return writtenBytes;
  }

  long unacknowledgedBytes() {
    return writtenBytes - acknowledgedBytes;
  }

  /** Whether all records are acknowledged or have failed. */
  boolean isIdle() {
    return blocked == null && writtenBytes == acknowledgedBytes;
  }

  /** Puts the records into batches, up to the first one with an unknown topic or partition. */
  void write(PendingEnvelope<K, V, ?> pending) {
    blocked = null;
    while (pending.hasNext()) {
      TopicBatches topic = topicOf(pending.nextRecord());
      if (topic == null) {
        blocked = pending;
        blockedNanos = System.nanoTime();
        findBlocked();
        return;
      }
      append(pending, topic);
    }
  }

  /** Null if the record's topic or partition is unknown. */
  private TopicBatches topicOf(ProducerRecord<K, V> record) {
    TopicBatches topic = accumulator.topic(record.topic());
    Integer partition = record.partition();
    return topic != null && partition != null && partition >= topic.topic().partitions()
        ? null
        : topic;
  }

  private void append(PendingEnvelope<K, V, ?> pending, TopicBatches topic) {
    ProducerRecord<K, V> record = pending.nextRecord();
    byte[] key;
    byte[] value;
    Header[] headers;
    PartitionBatches batches;
    try {
      key = plugins.key(record);
      value = plugins.value(record);
      headers = record.headers().toArray();
      Integer partition = plugins.partition(record, key, value, topic.topic().cluster());
      batches = topic.of(partition, ignoresKeys ? null : key);
      requireFits(key, value, headers);
    } catch (RuntimeException e) {
      pending.failNext(e);
      return;
    }
    long timestampMs = record.timestamp() == null ? System.currentTimeMillis() : record.timestamp();
    int closedBefore = batches.closedBatches();
    writtenBytes += batches.append(timestampMs, key, value, headers, pending, pending.advance());
    if (batches.closedBatches() != closedBefore) {
      send(batches);
    }
    flushSoon(batches);
  }

  private void requireFits(byte[] key, byte[] value, Header[] headers) {
    if (maxRecordBytes != SinkConfig.ANY_SIZE) {
      int bytes =
          AbstractRecords.estimateSizeInBytesUpperBound(
              RecordBatch.MAGIC_V2, CompressionType.NONE, key, value, headers);
      if (bytes > maxRecordBytes) {
        throw new RecordTooLargeException(
            "A record of %d bytes is larger than max.request.size (%d bytes)"
                .formatted(bytes, maxRecordBytes));
      }
    }
  }

  private void findBlocked() {
    if (blocked != null) {
      find(blocked.nextRecord().topic());
    }
  }

  private void find(String topic) {
    stage.onComplete(
        directory.renewOrCreate(topic), (found, failure) -> onTopicFound(topic, found, failure));
  }

  private void onTopicFound(String name, Topic topic, Throwable failure) {
    if (failure == null && topic.partitions() > 0) {
      accumulator.found(topic);
    }
    if (blocked == null || !blocked.nextRecord().topic().equals(name)) {
      return;
    }
    ProducerRecord<K, V> record = blocked.nextRecord();
    if (topicOf(record) == null) {
      RuntimeException cause =
          failure != null
              ? Calls.cause(failure)
              : new UnknownTopicOrPartitionException(
                  "Topic " + name + " has no partition " + record.partition());
      if (mayRetry(cause, blockedNanos)) {
        stage.later(backoff, findBlocked);
        return;
      }
      blocked.failNext(
          cause instanceof RetriableException
              ? new TimeoutException(
                  "No metadata for topic %s within max.block.ms: %s"
                      .formatted(name, cause.getMessage()),
                  cause)
              : cause);
    }
    write(blocked);
    stage.progressed();
  }

  /** Whether to try again what has failed since this time, for up to {@code max.block.ms}. */
  boolean mayRetry(Throwable failure, long sinceNanos) {
    long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
    return Calls.cause(failure) instanceof RetriableException && waitedMs < maxBlockMs;
  }

  /** Flushes after the elements that are already queued, so that they share a batch. */
  private void flushSoon(PartitionBatches batches) {
    accumulator.filled(batches);
    if (!isFlushDue) {
      isFlushDue = true;
      stage.then(this::flush);
    }
  }

  /** Sends all batches that are due. */
  void flush() {
    isFlushDue = false;
    flushIn(accumulator.flush(System.nanoTime(), !stage.mayTakeMore()));
  }

  private void send(PartitionBatches batches) {
    flushIn(accumulator.send(batches, System.nanoTime(), !stage.mayTakeMore()));
  }

  private void flushIn(long nanos) {
    if (nanos != RecordAccumulator.NEVER && !isLingering) {
      isLingering = true;
      stage.later(
          Duration.ofNanos(nanos),
          () -> {
            isLingering = false;
            flush();
          });
    }
  }

  private void onAnswered(Answered result) {
    PartitionBatches batches = result.from();
    Verdict verdict = batches.window().answered(result.entry(), result.attempt(), result.answer());
    if (verdict == Verdict.STALE) {
      return;
    }
    ProducerBatch batch = result.entry().batch();
    if (ProducerWindow.isAcknowledged(result.answer())) {
      batch.acknowledged(batches.partition(), result.answer());
      acknowledgedBytes += batch.plainBytes();
    } else {
      batch.refused(result.answer().error(), result.exception(), verdict == Verdict.FATAL);
    }
    if (!batches.window().isResting()) {
      send(batches);
      stage.progressed();
    } else if (batches.window().oldest().isRejected()) {
      resume(batches);
    } else {
      find(batches.partition().topic());
      stage.later(backoff, () -> resume(batches));
      stage.progressed();
    }
  }

  private void resume(PartitionBatches batches) {
    acknowledgedBytes += batches.resume(batch -> expiry(batch, batches));
    send(batches);
    stage.progressed();
  }

  /** The failure of a batch that is out of time or retries; null for others. */
  private RuntimeException expiry(ProducerBatch batch, PartitionBatches of) {
    if (System.nanoTime() - batch.createdNanos() > deliveryNanos) {
      return new TimeoutException(
          "A batch for " + of.partition() + " could not be delivered within delivery.timeout.ms",
          batch.lastError());
    }
    return batch.failedAttempts() > retries ? batch.lastError() : null;
  }

  /** Drops open batches when the stage ends. */
  void abandon() {
    accumulator.abandon();
  }
}
