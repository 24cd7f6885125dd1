package milena.mirror.core;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import milena.record.AbortedTransaction;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.UnsupportedForMessageFormatException;

/**
 * Steps through fetched batches, verifies them, and identifies those that a read_committed consumer
 * drops. It stops before an invalid batch, and fails only if that batch is the first, so that all
 * earlier records are copied.
 */
final class BatchFilter {
  /** The smallest message of format 0. A smaller length indicates corruption. */
  private static final int OLD_MESSAGE_MIN_BYTES = 14;

  private final FetchedBatches fetched;
  private final RecordBatches batches;
  private final Queue<AbortedTransaction> laterAborts =
      new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
  private final Set<Long> abortingProducers = new HashSet<>();
  private long nextOffset;
  private boolean isDropped;

  BatchFilter(FetchedBatches fetched) {
    this.fetched = fetched;
    this.batches = new RecordBatches().wrap(fetched.records());
    laterAborts.addAll(fetched.aborted());
  }

  /**
   * Moves to the next batch; false if there is none.
   *
   * @throws CorruptRecordException if the first batch is corrupt
   * @throws UnsupportedForMessageFormatException if it has another format or unknown flags
   */
  boolean next() {
    if (!batches.next()) {
      return batches.ending() == RecordBatches.Ending.MALFORMED && reject(hasOtherFormat());
    }
    RecordBatch batch = batch();
    if (!batch.isCrcValid()
        || batch.baseOffset() < nextOffset
        || batch.nextOffset() <= batch.baseOffset()) {
      return reject(false);
    }
    if (!batch.hasOnlyKafkaAttributes()) {
      return reject(true);
    }
    // The checksum doesn't cover the offset, and a wrong one would move the mirror's end for good.
    if (batch.nextOffset() > fetched.highWatermark()) {
      return false;
    }
    nextOffset = batch.nextOffset();
    isDropped = isAbortedOrControl(batch) || CopiedBatches.replacesDropped(batch);
    return true;
  }

  private boolean hasOtherFormat() {
    ByteBuffer records = fetched.records();
    return records.get(batches.position() + RecordBatch.MAGIC) != RecordBatch.MAGIC_V2
        && records.getInt(batches.position() + RecordBatch.LENGTH) >= OLD_MESSAGE_MIN_BYTES;
  }

  private boolean reject(boolean isUnsupported) {
    if (nextOffset > 0) {
      return false;
    }
    throw isUnsupported
        ? new UnsupportedForMessageFormatException("a record batch has an unsupported format")
        : new CorruptRecordException("a record batch is corrupt (wrong CRC, length or offset)");
  }

  private boolean isAbortedOrControl(RecordBatch batch) {
    while (!laterAborts.isEmpty() && laterAborts.peek().firstOffset() <= batch.lastOffset()) {
      abortingProducers.add(laterAborts.poll().producerId());
    }
    if (!batch.isControl()) {
      return batch.isTransactional() && abortingProducers.contains(batch.producerId());
    }
    ControlRecord marker = ControlRecord.of(batch);
    if (marker != null && !marker.committed()) {
      abortingProducers.remove(batch.producerId());
    }
    return true;
  }

  RecordBatch batch() {
    return batches.batch();
  }

  /** Whether the batch's offsets never had a committed record. */
  boolean isDropped() {
    return isDropped;
  }

  boolean hasCommittedRecords() {
    return !isDropped && batch().hasData();
  }

  /** The offset after the last batch so far; 0 before the first. */
  long nextOffset() {
    return nextOffset;
  }
}
