package milena.tier;

import milena.log.segment.LeaderEpochs;

/**
 * What a leader notes beside a partition's segments: that the log starts at this offset or later.
 *
 * @param logStart {@link Long#MAX_VALUE} if the leader is about to empty the store
 */
public record StartNote(long logStart, int leaderEpoch) {
  /** Warns later leaders that all segments of this epoch and earlier ones may be deleted. */
  public static StartNote emptying(int leaderEpoch) {
    return new StartNote(Long.MAX_VALUE, leaderEpoch);
  }

  public boolean isEmptying() {
    return logStart == Long.MAX_VALUE;
  }

  /**
   * The log start for a log with this history. After an unclean election, later leaders may have
   * given offsets below the noted one to new records, and those stay.
   */
  long logStartIn(LeaderEpochs history) {
    return Math.min(logStart, Fit.endOf(leaderEpoch, history));
  }
}
