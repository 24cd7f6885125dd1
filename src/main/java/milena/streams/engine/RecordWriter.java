package milena.streams.engine;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import milena.common.ProducerIdAndEpoch;
import milena.streams.ProducerSettings;
import milena.streams.core.ProducerWindow;
import milena.streams.core.ProducerWindow.Verdict;
import milena.streams.engine.RecordAccumulator.Answered;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Writes the records of a stage's envelopes. The {@link RecordAccumulator} collects records by
 * partition while the stage is busy, and sends them when it is idle. While one batch is in flight,
 * the next one fills. Owned by its stage.
 */
final class RecordWriter<K, V> {
  private static final Duration TOPICS_AGE = Duration.ofMinutes(5);

  /** The stage that owns this object. */
  interface Stage extends Owner {

    /** Whether more records may arrive soon, so that it is worth waiting for them. */
    boolean mayTakeMore();

    /** Records were written into batches or acknowledged. */
    void progressed();
  }

  private final ProducerSettings<K, V> settings;
  private final Stage stage;
  private final TopicDirectory directory;
  private final RecordAccumulator accumulator;
  private final long deliveryNanos;
  private final Duration backoff;
  private PendingEnvelope<K, V, ?> blocked;
  private long blockedNanos;
  private boolean isFlushDue;
  private boolean isLingering;
  private long writtenBytes;
  private long acknowledgedBytes;

  /**
   * @param transactionalId null without transactions
   */
  RecordWriter(ProducerSettings<K, V> settings, String transactionalId, Stage stage) {
    this.settings = settings;
    this.stage = stage;
    this.directory = new TopicDirectory(settings.brokers().link(), true);
    this.accumulator =
        new RecordAccumulator(
            settings, transactionalId, answer -> stage.then(() -> onAnswered(answer)));
    this.deliveryNanos = TimeUnit.MILLISECONDS.toNanos(settings.number("delivery.timeout.ms"));
    this.backoff = Duration.ofMillis(settings.number("retry.backoff.ms"));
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
    stage.later(TOPICS_AGE, this::renewTopics);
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

  /** Whether all records are acknowledged. */
  boolean isIdle() {
    return blocked == null && writtenBytes == acknowledgedBytes;
  }

  /** Puts the records into batches, up to the first one with an unknown topic. */
  void write(PendingEnvelope<K, V, ?> pending) {
    blocked = null;
    while (pending.hasNext()) {
      ProducerRecord<K, V> record = pending.nextRecord();
      TopicBatches topic = accumulator.topic(record.topic());
      if (topic == null) {
        blocked = pending;
        blockedNanos = System.nanoTime();
        find(record.topic());
        return;
      }
      byte[] key =
          settings.keySerializer().serialize(record.topic(), record.headers(), record.key());
      byte[] value =
          settings.valueSerializer().serialize(record.topic(), record.headers(), record.value());
      PartitionBatches batches = topic.of(record.partition(), key);
      long timestampMs =
          record.timestamp() == null ? System.currentTimeMillis() : record.timestamp();
      int closedBefore = batches.closedBatches();
      writtenBytes +=
          batches.append(
              timestampMs, key, value, record.headers().toArray(), pending, pending.nextIndex());
      pending.advance();
      if (batches.closedBatches() != closedBefore) {
        send(batches);
      }
      flushSoon(batches);
    }
  }

  private void find(String topic) {
    directory
        .renew(topic)
        .whenComplete((found, failure) -> stage.then(() -> onTopicFound(topic, found, failure)));
  }

  private void onTopicFound(String name, Topic topic, Throwable failure) {
    boolean isKnown = accumulator.topic(name) != null;
    if (failure == null && topic.partitions() > 0) {
      accumulator.found(topic);
      if (blocked != null && blocked.nextRecord().topic().equals(name)) {
        write(blocked);
        stage.progressed();
      }
    } else if (!isKnown) {
      if (mayRetry(failure, blockedNanos)) {
        stage.later(backoff, () -> find(name));
      } else {
        stage.failed(Calls.cause(failure));
      }
    }
  }

  /** Whether to try again what has failed since this time, for up to {@code max.block.ms}. */
  boolean mayRetry(Throwable failure, long sinceNanos) {
    long waitedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
    return Calls.cause(failure) instanceof RetriableException
        && waitedMs < settings.number("max.block.ms");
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
    if (verdict == Verdict.FATAL) {
      stage.failed(
          result.answer().message() == null
              ? result.answer().error().exception()
              : result.answer().error().exception(result.answer().message()));
      return;
    }
    if (verdict != Verdict.STALE && ProducerWindow.isAcknowledged(result.answer())) {
      ProducerBatch batch = result.entry().batch();
      batch.acknowledged(batches.partition(), result.answer());
      acknowledgedBytes += batch.plainBytes();
    }
    if (verdict == Verdict.REST) {
      find(batches.partition().topic());
      stage.later(backoff, () -> onRested(batches));
    } else {
      send(batches);
    }
    stage.progressed();
  }

  private void onRested(PartitionBatches batches) {
    ProducerBatch oldest = batches.window().oldest();
    if (oldest != null && System.nanoTime() - oldest.createdNanos() > deliveryNanos) {
      stage.failed(
          new TimeoutException(
              "A batch for "
                  + batches.partition()
                  + " could not be delivered within delivery.timeout.ms"));
      return;
    }
    batches.window().rested();
    send(batches);
  }

  /** Drops open batches when the stage ends. */
  void abandon() {
    accumulator.abandon();
  }
}
