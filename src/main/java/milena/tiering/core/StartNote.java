package milena.tiering.core;

import java.util.Collection;
import milena.log.segment.LeaderEpochs;

/**
 * Represents the marker object by which a leader records that the log starts at an offset or later.
 *
 * @param logStart {@link Long#MAX_VALUE} if the leader is about to empty remote storage
 */
public record StartNote(long logStart, int leaderEpoch) {
  /** Warns later leaders that all segments of this epoch and earlier ones may be deleted. */
  public static StartNote emptying(int leaderEpoch) {
    return new StartNote(Long.MAX_VALUE, leaderEpoch);
  }

  public boolean isEmptying() {
    return logStart == Long.MAX_VALUE;
  }

  boolean allowsDeleting(StoredSegment segment) {
    return segment.leaderEpoch() <= leaderEpoch && segment.nextOffset() <= logStart;
  }

  /** Whether this note's leader has left no record in a log with this history. */
  boolean isForeignTo(LeaderEpochs history) {
    return history.starts().stream().noneMatch(start -> start.epoch() == leaderEpoch);
  }

  /**
   * A leader that has left no record in a log may have deleted other records at the same offsets.
   * Its note no longer counts once a later leader has noted its own log start.
   */
  boolean isOverruled(Collection<StartNote> others, LeaderEpochs history) {
    return isForeignTo(history)
        && others.stream().anyMatch(each -> !each.isEmptying() && each.leaderEpoch > leaderEpoch);
  }

  /**
   * The log start for a log with this history. After an unclean election, later leaders may have
   * given offsets below the noted one to new records, and those stay.
   */
  long logStartIn(LeaderEpochs history) {
    return Math.min(logStart, EpochMatch.endOf(leaderEpoch, history));
  }
}
