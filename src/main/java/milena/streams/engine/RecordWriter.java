package milena.streams.engine;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import milena.common.ProducerIdAndEpoch;
import milena.record.RecordBatch;
import milena.streams.core.ProducerPlugins;
import milena.streams.core.ProducerWindow;
import milena.streams.core.ProducerWindow.Verdict;
import milena.streams.core.SinkConfig;
import milena.streams.engine.ProducerSession.Parts;
import milena.streams.engine.RecordAccumulator.Responded;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.AbstractRecords;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Partitions a sink's records, and retries their batches. The {@link RecordAccumulator} collects
 * the records of one message to the actor, and sends them after it. While one batch is in flight,
 * the next one fills. It is owned by the sink's actor.
 */
final class RecordWriter<K, V> {
  private final ProducerPlugins<K, V> plugins;
  private final SerialExecutor owner;
  private final BooleanSupplier mayLinger;
  private final RecordAccumulator accumulator;
  private final SinkTopics topics;
  private final long deliveryNanos;
  private final Duration backoff;
  private final int retries;
  private final int maxRecordBytes;
  private final boolean ignoresKeys;
  private boolean isFlushDue;
  private boolean isLingering;

  /** The time of the first record since the last flush; saves reading the clock for each. */
  private long writeNanos;

  /**
   * @param transactionalId null without transactions
   * @param mayLinger whether more records may arrive soon, so that it is worth waiting for them
   */
  RecordWriter(
      Parts<K, V, ?> parts,
      String transactionalId,
      SerialExecutor owner,
      BooleanSupplier mayLinger) {
    SinkConfig config = parts.config();
    this.plugins = parts.plugins();
    this.owner = owner;
    this.mayLinger = mayLinger;
    this.accumulator =
        new RecordAccumulator(
            parts, transactionalId, response -> owner.then(() -> onResponded(response)));
    this.topics = new SinkTopics(parts, accumulator, owner);
    this.deliveryNanos = TimeUnit.MILLISECONDS.toNanos(config.getInt("delivery.timeout.ms"));
    this.backoff = config.retryBackoff();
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

  /** Whether a record waits for its topic or partition. */
  boolean awaitsMetadata() {
    return topics.haveWaitingRecords();
  }

  /** Puts each record into a batch, as soon as its topic and partition are known. */
  void write(PendingEnvelope<K, V, ?> pending) {
    flushSoon();
    for (int i = 0; i < pending.recordCount(); i++) {
      write(pending, i, pending.takeSerialized(i));
    }
  }

  private void write(PendingEnvelope<K, V, ?> pending, int index, OutgoingRecord bytes) {
    ProducerRecord<K, V> record = pending.record(index);
    if (bytes.failure() != null) {
      pending.failed(index, bytes.failure());
    } else if (topics.use(record.topic(), record.partition(), writeNanos)) {
      append(pending, index, bytes);
    } else {
      topics.await(
          record.topic(),
          new SinkTopics.Waiting(
              record.partition(),
              writeNanos,
              () -> append(pending, index, bytes),
              cause -> pending.failed(index, cause)));
    }
  }

  private void append(PendingEnvelope<K, V, ?> pending, int index, OutgoingRecord bytes) {
    ProducerRecord<K, V> record = pending.record(index);
    TopicBatches topic = accumulator.topic(record.topic());
    byte[] key = bytes.key();
    byte[] value = bytes.value();
    PartitionBatches batches;
    try {
      Integer partition = plugins.partition(record, key, value, topic.topic().cluster());
      batches = topic.of(partition, ignoresKeys ? null : key);
      requireFits(key, value, bytes.headers());
    } catch (RuntimeException e) {
      pending.failed(index, e);
      return;
    }
    int closedBefore = batches.closedBatches();
    batches.append(bytes.timestampMs(), key, value, bytes.headers(), pending, index);
    if (batches.closedBatches() != closedBefore) {
      send(batches);
    }
    accumulator.filled(batches);
    flushSoon();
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

  private void flushSoon() {
    if (!isFlushDue) {
      isFlushDue = true;
      writeNanos = System.nanoTime();
    }
  }

  /** Sends all batches that are due. The actor calls it after each message. */
  void flushIfDue() {
    boolean isLast = !mayLinger.getAsBoolean();
    if (isFlushDue || isLast && isLingering) {
      isFlushDue = false;
      flushIn(accumulator.flush(System.nanoTime(), isLast));
    }
  }

  private void send(PartitionBatches batches) {
    flushIn(accumulator.send(batches, System.nanoTime(), !mayLinger.getAsBoolean()));
  }

  private void flushIn(long nanos) {
    if (nanos != RecordAccumulator.NEVER && !isLingering) {
      isLingering = true;
      owner.later(
          Duration.ofNanos(nanos),
          () -> {
            isLingering = false;
            flushSoon();
          });
    }
  }

  private void onResponded(Responded result) {
    PartitionBatches batches = result.from();
    Verdict verdict =
        batches.window().responded(result.entry(), result.attempt(), result.response());
    if (verdict == Verdict.STALE) {
      return;
    }
    ProducerBatch batch = result.entry().batch();
    if (ProducerWindow.isAcknowledged(result.response())) {
      batch.acknowledged(batches.partition(), result.response());
    } else {
      batch.rejected(result.response().error(), result.exception(), verdict == Verdict.FATAL);
    }
    if (!batches.window().isResting()) {
      send(batches);
    } else if (batches.window().oldest().isRejected()) {
      resume(batches);
    } else {
      topics.findLeaders(batches.partition().topic());
      owner.later(backoff, () -> resume(batches));
    }
  }

  private void resume(PartitionBatches batches) {
    batches.resume(batch -> expiry(batch, batches));
    send(batches);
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
}
