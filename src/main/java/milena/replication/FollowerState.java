package milena.replication;

import java.util.function.IntFunction;
import milena.common.OffsetAndEpoch;
import milena.common.OffsetRange;
import milena.log.CompactedHistory;
import milena.log.TieredHistory;

/**
 * Decides how a follower handles the leader's fetch responses in one leader epoch.
 *
 * <p>Only leader epochs tell up to which offset the follower's log and the leader's agree (KIP-101,
 * KIP-279). Each fetch names the epoch of the follower's last record (KIP-595). If the leader's log
 * has no such record, the leader responds with its largest epoch at or below that one, and the
 * epoch's end offset. The follower truncates its log and fetches again. Each round goes back at
 * least one epoch, so this ends. Truncating to the high watermark would lose data: a follower's
 * lags behind its leader's, so records above it may be committed.
 *
 * <p>In a tiered topic the leader also tells how far remote storage has its records. That says
 * something about this log only while the two agree, and only in this epoch.
 *
 * <p>This class is single-threaded, and the replica's actor owns it.
 */
public final class FollowerState {
  private final int leader;
  private final int leaderEpoch;
  private long highWatermark;
  private long tieredEnd = -1;
  private OffsetRange gap;

  /**
   * Begins a leader epoch.
   *
   * @param highWatermark the last known high watermark
   */
  public FollowerState(int leader, int leaderEpoch, long highWatermark) {
    this.leader = leader;
    this.leaderEpoch = leaderEpoch;
    this.highWatermark = highWatermark;
  }

  /**
   * A leader's response to a fetch, without the records.
   *
   * @param diverging the largest epoch of the leader at or below the follower's, and its end
   *     offset; null when the leader's log has the follower's last record
   * @param outOfRange whether the follower's log end is outside the leader's log
   * @param tieredEnd remote storage is known to have the leader's records below it; -1 if that is
   *     unknown
   * @param moved null unless only remote storage has the records at the follower's log end
   * @param gap the highest offsets that neither remote storage nor the leader has; null for none
   */
  public record Response(
      long highWatermark,
      long logStart,
      OffsetAndEpoch diverging,
      boolean outOfRange,
      long tieredEnd,
      TieredHistory moved,
      OffsetRange gap,
      CompactedHistory compacted) {
    /** The response for a log that was never compacted. */
    public Response(
        long highWatermark,
        long logStart,
        OffsetAndEpoch diverging,
        boolean outOfRange,
        long tieredEnd,
        TieredHistory moved,
        OffsetRange gap) {
      this(
          highWatermark,
          logStart,
          diverging,
          outOfRange,
          tieredEnd,
          moved,
          gap,
          CompactedHistory.NONE);
    }

    /** The same for a topic without tiering. */
    public Response(
        long highWatermark, long logStart, OffsetAndEpoch diverging, boolean outOfRange) {
      this(highWatermark, logStart, diverging, outOfRange, -1, null, null);
    }
  }

  /** The follower's next step after a response. */
  public sealed interface Step {}

  /** Append the records, if any. */
  public enum Take implements Step {
    RECORDS
  }

  /** Truncate the log to this offset and fetch again. */
  public record TruncateTo(long offset) implements Step {}

  /** Delete all records and restart the log at the leader's log start. */
  public record StartAt(long offset) implements Step {}

  /** Delete all records and restart the log behind those that remote storage has. */
  public record StartBehind(TieredHistory history) implements Step {}

  /**
   * Decides what to do with the response to a fetch from the log's end.
   *
   * @param endOfEpoch finds the largest epoch of this log at or below the given one, and its end
   *     offset; epoch -1 when there is none
   */
  public Step onResponse(Response response, long logEnd, IntFunction<OffsetAndEpoch> endOfEpoch) {
    forgetTieredEnd();
    if (response.moved() != null) {
      gap = response.gap();
      if (gap != null && response.moved().epochs().epochOf(logEnd - 1) >= 0) {
        // The log agrees with the leader's, and only committed records may fill the gap.
        onTaken(response.highWatermark(), logEnd);
      }
      return new StartBehind(response.moved());
    }
    if (response.outOfRange()) {
      return new StartAt(response.logStart());
    }
    if (response.diverging() == null) {
      tieredEnd = response.tieredEnd();
      gap = response.gap();
      return Take.RECORDS;
    }
    OffsetAndEpoch leaders = response.diverging();
    OffsetAndEpoch own = endOfEpoch.apply(leaders.leaderEpoch());
    // If both logs have the epoch, they agree up to the nearer end. Otherwise the leader has
    // none of the records after the follower's older epoch.
    long common =
        own.leaderEpoch() == leaders.leaderEpoch()
            ? Math.min(own.offset(), leaders.offset())
            : own.leaderEpoch() < 0 ? leaders.offset() : own.offset();
    return new TruncateTo(Math.min(common, logEnd));
  }

  /** The log was restarted at this offset, below which all is committed. */
  public void onStartedAt(long localStart) {
    highWatermark = localStart;
  }

  /** Discards the leader's information about remote storage, which may have been emptied since. */
  public void forgetTieredEnd() {
    tieredEnd = -1;
    gap = null;
  }

  /**
   * The gap in remote storage if this log may have the only copy of some of its records; else null.
   * The follower then uploads those, and ignores {@link #tieredEnd}.
   */
  public OffsetRange gapToFill(long localStart) {
    return gap != null && localStart < gap.to() ? gap : null;
  }

  /**
   * Remote storage is known to have this log's records below this offset; -1 if that is unknown.
   */
  public long tieredEnd() {
    return Math.min(tieredEnd, highWatermark);
  }

  /** The log was truncated to this end. */
  public void onTruncated(long logEnd) {
    highWatermark = Math.min(highWatermark, logEnd);
  }

  /**
   * The leader's records were appended.
   *
   * @return whether the high watermark has moved
   */
  public boolean onTaken(long leadersHighWatermark, long logEnd) {
    long committed = Math.min(leadersHighWatermark, logEnd);
    if (committed <= highWatermark) {
      return false;
    }
    highWatermark = committed;
    return true;
  }

  public int leader() {
    return leader;
  }

  public int leaderEpoch() {
    return leaderEpoch;
  }

  public long highWatermark() {
    return highWatermark;
  }
}
