package milena.metadata.recovery;

import milena.metadata.PartitionImage;
import milena.metadata.recovery.Truncation.Action;
import milena.metadata.recovery.Truncation.Verdict;

/**
 * Implements {@link #decide}, the one function that lets a follower remove records for a leader.
 */
public record TruncationRules(int self, ReplicaState state, PartitionRecovery recovery) {
  /**
   * The follower's log.
   *
   * @param lastEpoch the leader epoch of its last record; -1 if there is none
   * @param acknowledgedEnd the end of what it has acknowledged with acks=1 as a leader; else -1
   * @param isUncompared whether it is empty, and nothing shows yet that its start offset belongs to
   *     the leader's history
   */
  public record Own(
      long start,
      long end,
      int lastEpoch,
      long highWatermark,
      long acknowledgedEnd,
      boolean isUncompared) {}

  /**
   * The leader's log, as its response shows it.
   *
   * @param commonEnd up to which the leader has found no divergence
   * @param gapEnd from the common end up to here, the leader may only lack the epochs of records
   *     that compaction has removed; 0 for no such offsets
   */
  public record Leaders(long start, long highWatermark, Fit fit, long commonEnd, long gapEnd) {
    public Leaders(long start, long highWatermark, Fit fit, long commonEnd) {
      this(start, highWatermark, fit, commonEnd, 0);
    }
  }

  /** How the follower's log end fits the leader's log. */
  public enum Fit {
    AGREES,
    DIVERGES,
    OUT_OF_RANGE,
    /** The logs have one history, but compaction has removed from one what the other needs. */
    OUTRUN
  }

  public Truncation decide(Own own, Leaders leaders) {
    boolean isCandidate = partition().isCandidate(self);
    if (own.isUncompared) {
      return leaders.start >= own.end
          ? Truncation.ofNoRecords(Action.FETCH_AGAIN, own.end)
          : Truncation.ofNoRecords(isCandidate ? Action.LEAVE_ELR : Action.RESTART, leaders.start);
    }
    // The leader has no epochs below its log start offset. If this replica kept uncommitted records
    // there, it would acknowledge their retries as duplicates, and might serve them later.
    boolean endsUncompared = leaders.commonEnd <= leaders.start && !isCandidate;
    boolean hasUncommitted = leaders.commonEnd > own.highWatermark;
    return switch (leaders.fit) {
      case OUT_OF_RANGE -> remove(Action.RESTART, leaders.start, own, leaders);
      case OUTRUN ->
          isCandidate
              ? Truncation.ofNoRecords(Action.LEAVE_ELR, own.end)
              : new Truncation(
                  Action.RESTART,
                  leaders.start,
                  mayHaveLost(own.lastEpoch) ? Verdict.SET_ASIDE : Verdict.SET_ASIDE_AS_COMPACTED,
                  own.start);
      case DIVERGES ->
          remove(
              Action.TRUNCATE,
              endsUncompared && hasUncommitted ? own.highWatermark : leaders.commonEnd,
              own,
              leaders);
      case AGREES ->
          endsUncompared && (hasUncommitted || own.start < own.end && mayHaveLost(own.lastEpoch))
              // The leader may be adding it to the ISR, so its end must stay.
              ? remove(Action.RESTART, own.end, own, leaders)
              : Truncation.ofNoRecords(Action.APPEND, own.end);
    };
  }

  private Truncation remove(Action action, long offset, Own own, Leaders leaders) {
    long first = action == Action.RESTART ? own.start : Math.max(offset, own.start);
    long inRange = Math.max(first, leaders.start);
    long lacked = Math.max(inRange, leaders.gapEnd);
    // The leader may have committed and deleted other records at the same offsets.
    boolean isOtherHistory =
        leaders.fit == Fit.DIVERGES && first < own.highWatermark || mayHaveLost(own.lastEpoch);
    long from = isOtherHistory ? first : lacked;
    Verdict verdict = Verdict.DELETE;
    if (lacked < own.end) {
      verdict = judge(lacked, own, leaders);
    }
    if (verdict == Verdict.KEEP_IN_DOUBT
        && offset < leaders.commonEnd
        && action == Action.TRUNCATE) {
      // Nothing shows that they continue the leader's history: the records before them are
      // uncommitted here, and deleted there.
      verdict = mayHaveLost(own.lastEpoch) ? Verdict.SET_ASIDE_AS_LOST : Verdict.SET_ASIDE;
    }
    if (verdict.keeps()) {
      return new Truncation(Action.CLAIM, own.end, verdict, inRange);
    } else if (verdict != Verdict.SET_ASIDE_AS_LOST && own.acknowledgedEnd > lacked) {
      verdict = Verdict.SET_ASIDE_AS_UNREPLICATED;
    } else if (verdict != Verdict.SET_ASIDE_AS_LOST && from < lacked) {
      verdict = Verdict.SET_ASIDE;
    }
    return new Truncation(action, offset, verdict, from);
  }

  /**
   * Judges the records from this offset on, which the leader lacks. A follower's high watermark
   * lags the acknowledgements, after a crash by seconds. So records above it count as uncommitted
   * only if each leader since then came from the ISR.
   */
  private Verdict judge(long offset, Own own, Leaders leaders) {
    boolean isCommitted = offset < own.highWatermark;
    boolean isUnverified = own.lastEpoch < recovery.losses().unverifiedEpoch();
    if (isCommitted || mayHaveLost(own.lastEpoch)) {
      boolean isTooLate =
          leaders.highWatermark > offset
              || predatesUncleanElection(own.lastEpoch)
              || isUnverified && recovery.losses().compared().contains(self);
      if (isTooLate) {
        return Verdict.SET_ASIDE_AS_LOST;
      }
      return isCommitted && !state.mayBeOlderCopy() ? Verdict.KEEP : Verdict.KEEP_IN_DOUBT;
    } else if (isAddedAgain()) {
      return Verdict.SET_ASIDE;
    }
    return isUnverified ? Verdict.SET_ASIDE_AS_UNCOMMITTED : Verdict.DELETE;
  }

  /** The partition may have accepted any loss while this broker had no replica of it. */
  private boolean isAddedAgain() {
    return partition().reassignment().adding().contains(self) && !partition().isCandidate(self);
  }

  /** Whether an unclean election has since given up the records of this epoch. */
  public boolean predatesUncleanElection(int leaderEpoch) {
    return leaderEpoch < recovery.losses().uncleanEpoch();
  }

  /** Whether the partition has since continued with what was left after a power loss. */
  public boolean predatesPowerLoss(int leaderEpoch) {
    return leaderEpoch < recovery.losses().powerLossEpoch();
  }

  /** Whether an election after this epoch may have chosen a leader without its records. */
  private boolean mayHaveLost(int leaderEpoch) {
    return predatesUncleanElection(leaderEpoch)
        || predatesPowerLoss(leaderEpoch)
        || leaderEpoch < recovery.losses().acceptedEpoch();
  }

  private PartitionImage partition() {
    return recovery.partition();
  }
}
