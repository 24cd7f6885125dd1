package milena.log.producer;

import java.nio.ByteBuffer;
import milena.record.AppendOrigin;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks batches before they are appended: a leader checks their structure and producers, a
 * follower that they come from its leader's log.
 */
public final class AppendCheck {
  /** The largest offset that is accepted from another log. Later appends must not overflow. */
  public static final long OFFSET_MAX = Long.MAX_VALUE / 2;

  private AppendCheck() {}

  /** The reason not to append the batches at the offset; null if there is none. */
  public static AppendOutcome objection(
      ProducerStates producers, ByteBuffer records, long endOffset, AppendOrigin origin) {
    RecordBatches batches = new RecordBatches().wrap(records);
    long offset = endOffset;
    try {
      while (batches.next()) {
        RecordBatch batch = batches.batch();
        if (batch.lastOffsetDelta() < 0) {
          throw new InvalidRecordException("A batch can't end before its first offset");
        }
        if (batch.hasProducerId()) {
          AppendOutcome objection = objection(producers, batch, offset, origin);
          if (objection != null) {
            return objection;
          }
        }
        offset += batch.lastOffsetDelta() + 1L;
      }
    } catch (InvalidRecordException e) {
      return new AppendOutcome.Rejected(Errors.INVALID_RECORD, e.getMessage());
    } finally {
      producers.abandon();
    }
    return offset > endOffset && batches.ending() == RecordBatches.Ending.CLEAN
        ? null
        : new AppendOutcome.Rejected(Errors.CORRUPT_MESSAGE, "The records are not whole batches");
  }

  /**
   * The reason for a follower not to append fetched batches; null if there is none.
   *
   * <p>A leader sends records straight from its segment file. If it is deposed meanwhile, it may
   * truncate the file and write the next leader's records there: records of a later epoch, or of an
   * earlier one than the follower's last.
   *
   * @param startOffset where the follower's log starts
   * @param endOffset where it ends; earlier batches are not appended anyway
   * @param latestEpoch the newest epoch in it
   * @param leaderEpoch the epoch of the fetch
   */
  public static AppendOutcome.Rejected objection(
      ByteBuffer records, long startOffset, long endOffset, int latestEpoch, int leaderEpoch) {
    RecordBatches batches = new RecordBatches().wrap(records);
    boolean isEmpty = startOffset == endOffset;
    long next = endOffset;
    int epochBefore = latestEpoch;
    while (batches.next()) {
      RecordBatch batch = batches.batch();
      long baseOffset = batch.baseOffset();
      int epoch = batch.partitionLeaderEpoch();
      if (!batch.isCrcValid() || !isWellFormed(batch)) {
        return new AppendOutcome.Rejected(
            Errors.CORRUPT_MESSAGE, "The batch at " + baseOffset + " is damaged");
      }
      if (batch.lastOffset() < next) {
        continue;
      }
      if (baseOffset < next && !isEmpty) {
        return new AppendOutcome.Rejected(
            Errors.CORRUPT_MESSAGE,
            "The batch at " + baseOffset + " overlaps the log's end " + next);
      }
      if (epoch < epochBefore || epoch > leaderEpoch) {
        return new AppendOutcome.Rejected(
            Errors.FENCED_LEADER_EPOCH,
            "The batch at %d is of leader epoch %d, not of one from %d to %d"
                .formatted(baseOffset, epoch, epochBefore, leaderEpoch));
      }
      isEmpty = false;
      next = batch.lastOffset() + 1;
      epochBefore = epoch;
    }
    return null;
  }

  /** Checks what the log reads when it stages the batch, because it has changed by then. */
  private static boolean isWellFormed(RecordBatch batch) {
    if (batch.isControl() && batch.hasProducerId()) {
      try {
        ControlRecord.of(batch);
      } catch (RuntimeException unreadable) {
        return false;
      }
    }
    return batch.baseOffset() >= 0
        && batch.lastOffsetDelta() >= 0
        && batch.baseOffset() <= OFFSET_MAX - batch.lastOffsetDelta();
  }

  private static AppendOutcome objection(
      ProducerStates producers, RecordBatch batch, long offset, AppendOrigin origin) {
    if (origin instanceof AppendOrigin.Client && !batch.isControl()) {
      ProducerState.Batch same = producers.get(batch.producerId()).duplicateOf(batch);
      if (same != null) {
        return new AppendOutcome.Duplicate(
            same.firstOffset(), same.lastOffset(), same.timestampMs());
      }
    }
    ControlRecord marker = batch.isControl() ? ControlRecord.of(batch) : null;
    AppendOutcome rejected = null;
    if (!batch.isControl()) {
      rejected = ProducerCheck.rejection(producers, batch, origin);
    } else if (marker != null) {
      rejected = ProducerCheck.rejection(producers.get(batch.producerId()), batch, marker, origin);
    }
    if (rejected == null) {
      producers.prepare(batch, offset, marker, batch.maxTimestamp());
    }
    return rejected;
  }
}
