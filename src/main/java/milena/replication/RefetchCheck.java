package milena.replication;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import milena.common.OffsetRange;
import milena.log.segment.LeaderEpochs;
import milena.record.RecordBatch;
import milena.record.RecordBatches;

/**
 * Decides whether a follower with missing or damaged records gains by truncating its log there. The
 * follower first fetches the leader's records from that offset on, and discards them. It may have
 * the only intact copy of a later batch, or the leader may lack the same records.
 *
 * <p>A fetch tells the leader that the follower has all earlier records. The check therefore stops
 * at the leader's high watermark, where the follower would join the ISR.
 */
public final class RefetchCheck {
  public enum Result {
    /** Fetch from {@link #nextOffset}. */
    CONTINUE,
    /** The leader lacks the same records, or others that this log has. */
    KEEP_LOG,
    /** Truncate the log at {@link #firstMissing}. */
    REFETCH,
    /** The leader's batch at {@link #nextOffset} is corrupt. */
    LEADER_DAMAGED
  }

  private final Deque<OffsetRange> missing;
  private final LeaderEpochs epochs;
  private final long logEnd;
  private final boolean isCompacted;
  private long nextOffset;
  private long leaderBytes;

  /**
   * @param missing ascending, and not empty
   */
  public RefetchCheck(
      List<OffsetRange> missing, LeaderEpochs epochs, long logEnd, boolean isCompacted) {
    this.missing = new ArrayDeque<>(missing);
    this.epochs = epochs;
    this.logEnd = logEnd;
    this.isCompacted = isCompacted;
    this.nextOffset = firstMissing();
  }

  public long firstMissing() {
    return missing.getFirst().from();
  }

  /** The leader has intact copies of this log's records from {@link #firstMissing} up to here. */
  public long nextOffset() {
    return nextOffset;
  }

  /** The size of the leader's batches up to {@link #nextOffset}. */
  public long leaderBytes() {
    return leaderBytes;
  }

  /** Takes the response to a fetch from the next offset, or from an earlier one. */
  public Result onResponse(FollowerState.Response response, ByteBuffer records) {
    boolean isDeleted = response.logStart() > nextOffset;
    if (!skipTo(response.logStart())) {
      return Result.KEEP_LOG;
    }
    if (response.diverging() != null
        || response.moved() != null
        || response.outOfRange() && !isDeleted) {
      return Result.REFETCH;
    }
    for (RecordBatches batches = new RecordBatches().wrap(records);
        nextOffset < logEnd && batches.next(); ) {
      Result result = onBatch(batches.batch());
      if (result != Result.CONTINUE) {
        return result;
      }
    }
    return nextOffset < Math.min(logEnd, response.highWatermark())
        ? Result.CONTINUE
        : Result.REFETCH;
  }

  private Result onBatch(RecordBatch batch) {
    long base = batch.baseOffset();
    if (base > nextOffset && !passesGap(Math.min(base, logEnd))) {
      return Result.KEEP_LOG;
    }
    if (batch.nextOffset() <= nextOffset) {
      return Result.CONTINUE;
    }
    if (!batch.isCrcValid()) {
      return Result.LEADER_DAMAGED;
    }
    if (epochs.epochOf(batch.lastOffset()) != batch.partitionLeaderEpoch()) {
      return Result.REFETCH; // the logs diverge here
    }
    nextOffset = batch.nextOffset();
    leaderBytes += batch.sizeInBytes();
    return Result.CONTINUE;
  }

  /**
   * The leader has no records from the next offset up to this one. Returns whether a refetch may
   * still pay.
   */
  private boolean passesGap(long end) {
    return leaderBytes == 0
        ? skipTo(end)
        : isCompacted
            || missing.stream().anyMatch(each -> each.from() <= nextOffset && end <= each.to());
  }

  /** Forgets the ranges that end at or below the offset, and returns whether any is left. */
  private boolean skipTo(long offset) {
    missing.removeIf(each -> each.to() <= offset);
    if (!missing.isEmpty()) {
      nextOffset = Math.max(nextOffset, Math.max(offset, firstMissing()));
    }
    return !missing.isEmpty();
  }
}
