package milena.record;

import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.BufferSupplier;

/**
 * Steps through the offsets and timestamps of one batch's records. It skips their contents, so it
 * needs little memory however large they are. Steps throw {@link
 * org.apache.kafka.common.InvalidRecordException} for invalid records.
 */
public final class RecordTimes implements AutoCloseable {
  private final RecordScanner scanner = new RecordScanner(BufferSupplier.NO_CACHING);
  private final RecordBatch batch;
  private int left;

  /** Stands before the first record of a whole batch. */
  public RecordTimes(RecordBatch batch) {
    this.batch = batch;
    this.left = batch.recordCount();
    if (left > 0) {
      scanner.start(batch);
    }
  }

  /** Moves to the next record; false at the batch's end. */
  public boolean next() {
    if (left <= 0) {
      return false;
    }
    left--;
    scanner.next();
    return true;
  }

  public long offset() {
    return batch.baseOffset() + scanner.offsetDelta();
  }

  /** The record's create time, or the batch's append time. */
  public long timestampMs() {
    return batch.timestampType() == TimestampType.LOG_APPEND_TIME
        ? batch.maxTimestamp()
        : batch.baseTimestamp() + scanner.timestampDelta();
  }

  @Override
  public void close() {
    scanner.close();
  }
}
