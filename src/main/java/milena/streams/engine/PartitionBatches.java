package milena.streams.engine;

import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.function.Function;
import milena.common.ProducerIdAndEpoch;
import milena.record.RecordBatch;
import milena.streams.core.ProducerWindow;
import milena.streams.core.ProducerWindow.Entry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a sink's open batch and closed batches for one partition. A batch is closed when it is
 * full, or when it is old enough and no other is in flight. It is owned by the sink's actor.
 */
final class PartitionBatches {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionBatches.class);

  private final TopicPartition partition;
  private final int batchBytes;
  private final Compression compression;
  private final ProducerWindow<ProducerBatch> window;
  private final boolean isTransactional;
  private ProducerIdAndEpoch producer;
  private ProducerBatch open;
  private int nextSequence;
  private int closedBatches;

  PartitionBatches(
      TopicPartition partition,
      int batchBytes,
      Compression compression,
      int inFlightMax,
      ProducerIdAndEpoch producer,
      boolean isTransactional) {
    this.partition = partition;
    this.batchBytes = batchBytes;
    this.compression = compression;
    this.window = new ProducerWindow<>(inFlightMax, producer.producerId() >= 0);
    this.producer = producer;
    this.isTransactional = isTransactional;
  }

  TopicPartition partition() {
    return partition;
  }

  ProducerWindow<ProducerBatch> window() {
    return window;
  }

  /** Number of batches closed so far. */
  int closedBatches() {
    return closedBatches;
  }

  /** Adds a record to the open batch. */
  void append(
      long timestampMs,
      byte[] key,
      byte[] value,
      Header[] headers,
      PendingEnvelope<?, ?, ?> pending,
      int index) {
    int about = (key == null ? 0 : key.length) + (value == null ? 0 : value.length) + 16;
    if (open != null && open.plainBytes() + about > batchBytes) {
      close();
    }
    if (open == null) {
      open =
          new ProducerBatch(
              compression, about + RecordBatch.HEADER_SIZE, batchBytes, System.nanoTime());
    }
    open.append(timestampMs, key, value, headers, pending, index);
  }

  /**
   * The next batch to send, or null.
   *
   * @param lingerNanos minimum age of a batch that is not full, if no other is in flight
   */
  Entry<ProducerBatch> next(long nowNanos, long lingerNanos) {
    boolean isDue =
        open != null
            && (open.plainBytes() >= batchBytes
                || !window.isBusy() && nowNanos - open.createdNanos() >= lingerNanos);
    if (isDue) {
      close();
    }
    return window.next();
  }

  /** Whether the open batch only waits for its linger time. */
  boolean isLingering() {
    return open != null && !window.isBusy();
  }

  /** Time of the open batch's first record, by {@link System#nanoTime}. */
  long openedNanos() {
    return open.createdNanos();
  }

  private void close() {
    number(open);
    window.add(open, open.close(isTransactional));
    open = null;
    closedBatches++;
  }

  private void number(ProducerBatch batch) {
    batch.number(producer, nextSequence);
    int after = nextSequence + batch.recordCount();
    // Sequence numbers wrap to 0.
    nextSequence = after < 0 ? after - Integer.MAX_VALUE - 1 : after;
  }

  /**
   * Ends the window's rest. If the oldest batch was rejected for its content, it is split, until
   * only the offending records fail. If the leader has lost the batches before it, it starts a new
   * epoch, as in Kafka's producer. If it can't be written for another reason, it fails whole. The
   * batches behind it get new sequence numbers, since the leader accepts no gap.
   *
   * @param expiry the failure of a batch that is out of time or retries; null for others
   */
  void resume(Function<ProducerBatch, RuntimeException> expiry) {
    boolean isOvertaken = window.isOvertaken();
    window.rested();
    ProducerBatch oldest = window.oldest();
    if (oldest.isRejectedForGap() && !isTransactional && !isOvertaken) {
      LOG.warn("The leader of {} has lost acknowledged records; starting a new epoch", partition);
      restartNumbers(oldest, true);
      window.takeWaiting().forEach(this::renumber);
      return;
    }
    RuntimeException cause = oldest.isRejected() ? oldest.lastError() : expiry.apply(oldest);
    if (cause == null) {
      return;
    }
    Deque<Entry<ProducerBatch>> behind = window.takeWaiting();
    ByteBuffer bytes = behind.remove().bytes();
    boolean isContent = oldest.isRejectedForContent();
    boolean isAnyInDoubt =
        oldest.failedAttempts() > 0
            || behind.stream().anyMatch(each -> each.batch().failedAttempts() > 0);
    restartNumbers(oldest, !isContent || isOvertaken || isAnyInDoubt);
    if (isContent && oldest.recordCount() > 1) {
      for (ProducerBatch half : oldest.halves(bytes)) {
        number(half);
        window.add(half, half.close(isTransactional));
      }
    } else {
      oldest.failed(partition, cause);
    }
    for (Entry<ProducerBatch> each : behind) {
      ProducerBatch batch = each.batch();
      // With a new number, a batch that the leader may have already would be a duplicate.
      if (!isContent && (batch.failedAttempts() > 0 || expiry.apply(batch) != null)) {
        batch.failed(partition, cause);
      } else {
        renumber(each);
      }
    }
  }

  private void renumber(Entry<ProducerBatch> taken) {
    number(taken.batch());
    window.add(taken.batch(), taken.bytes());
  }

  /**
   * Continues at the sequence number of a batch that is given up. If the leader may have seen that
   * number or a later one, it would take other records for duplicates, so a new epoch starts at 0
   * (KIP-360). A transaction has one epoch, and is aborted when a record fails.
   */
  private void restartNumbers(ProducerBatch givenUp, boolean mayBeUsed) {
    nextSequence = givenUp.sequence();
    if (mayBeUsed && producer.producerId() >= 0 && !isTransactional) {
      if (producer.producerEpoch() == Short.MAX_VALUE) {
        throw new KafkaException(
            "Too many batches for " + partition + " have failed", givenUp.lastError());
      }
      producer =
          new ProducerIdAndEpoch(producer.producerId(), (short) (producer.producerEpoch() + 1));
      nextSequence = 0;
    }
  }
}
