package milena.metadata.recovery;

import java.util.Optional;
import milena.log.disk.IncompleteMark;
import milena.metadata.PartitionImage;
import milena.metadata.recovery.LogEnd.Condition;
import milena.metadata.recovery.RecoveryState.Comparison;
import milena.metadata.recovery.RecoveryState.Repairing;
import milena.metadata.recovery.ReplicaReport.Claim;
import milena.metadata.recovery.ReplicaReport.Scan;
import milena.metadata.recovery.ReplicaState.Incomplete;

/**
 * Derives from a replica's state and the controller's whether the replica may lead, whether it may
 * truncate, and what it reports.
 */
public record ReplicaEvidence(int self, ReplicaState state, PartitionRecovery recovery) {

  /**
   * Records that a leader has told its follower to remove.
   *
   * @param offset the first one
   * @param lastEpoch the leader epoch of the last one
   * @param highWatermark the follower's
   */
  public record Cut(long offset, int lastEpoch, long highWatermark, long leadersHighWatermark) {}

  /** A follower's reaction to a {@link Cut}. */
  public enum Verdict {
    /** The records were never committed. */
    DELETE,
    /** They may have been acknowledged, but the partition has gone on without them. */
    SET_ASIDE,
    /** The same for records that count as committed, so the operator must learn of it. */
    SET_ASIDE_AS_LOST,
    /** They stay, since the leader has lost them. */
    KEEP,
    /** They stay until the controller has compared the logs. */
    KEEP_IN_DOUBT;

    public boolean keeps() {
      return this == KEEP || this == KEEP_IN_DOUBT;
    }
  }

  // Leading.

  /** Whether an elected replica may take the leader's role. */
  public boolean mayLead() {
    return state.loss().isEmpty() || mayLeadIncomplete() || isLossAccepted();
  }

  /** Whether the present election allows a leader that has lost records. */
  public boolean mayLeadIncomplete() {
    return partition().replicas().size() == 1 || isElectedWithLoss();
  }

  /** Whether the election of this epoch may have lost acknowledged records. */
  public boolean isElectedWithLoss() {
    return recovery.losses().acceptedEpoch() == partition().leaderEpoch();
  }

  /** Whether an election after this epoch has accepted a loss, even if its winner never led. */
  public boolean hasAcceptedLossSince(int leaderEpoch) {
    return recovery.losses().acceptedEpoch() > leaderEpoch;
  }

  private boolean isLossAccepted() {
    return state.loss().filter(mark -> hasAcceptedLossSince(mark.leaderEpoch())).isPresent();
  }

  // Truncating.

  /**
   * A follower's high watermark lags the acknowledgements, after a crash by seconds. So records
   * above it count as uncommitted only if the leader came from the ISR.
   */
  public Verdict judge(Cut cut) {
    LeaderVerification verification = recovery.verification();
    boolean isCommitted = cut.offset < cut.highWatermark;
    boolean isLeadersOwn = cut.lastEpoch == verification.authoredEpoch();
    boolean isOverruled = verification.overruled().contains(self);
    boolean canTakeOver = !isOverruled && cut.leadersHighWatermark <= cut.offset;
    if (predatesUncleanElection(cut)) {
      return isCommitted ? Verdict.SET_ASIDE_AS_LOST : Verdict.SET_ASIDE;
    } else if (predatesPowerLoss(cut)
        || isCommitted && state.mayBeOlderCopy() && !isLeadersOwn
        || (isCommitted || isLeadersOwn) && isAddedAgain()) {
      return canTakeOver ? Verdict.KEEP_IN_DOUBT : Verdict.SET_ASIDE_AS_LOST;
    } else if (isCommitted || isLeadersOwn) {
      return Verdict.KEEP;
    } else if (isOverruled || isAddedAgain()) {
      return Verdict.SET_ASIDE;
    } else if (cut.lastEpoch >= verification.unverifiedEpoch()
        || partition().isr().contains(self)) {
      return Verdict.DELETE;
    }
    return canTakeOver && !state.mayBeOlderCopy() ? Verdict.KEEP_IN_DOUBT : Verdict.SET_ASIDE;
  }

  /** The partition may have accepted any loss while this broker had no replica of it. */
  private boolean isAddedAgain() {
    return partition().reassignment().adding().contains(self) && !partition().isCandidate(self);
  }

  /** Whether an unclean election has since given up the records. */
  public boolean predatesUncleanElection(Cut cut) {
    return cut.lastEpoch < recovery.losses().uncleanEpoch();
  }

  /** Whether the partition has since continued with what was left after a power loss. */
  public boolean predatesPowerLoss(Cut cut) {
    return cut.lastEpoch < recovery.losses().powerLossEpoch();
  }

  /** Whether an election after this epoch may have chosen a leader without its records. */
  public boolean mayHaveLost(int leaderEpoch) {
    return leaderEpoch < recovery.losses().uncleanEpoch()
        || leaderEpoch < recovery.losses().powerLossEpoch()
        || hasAcceptedLossSince(leaderEpoch);
  }

  /** Whether this replica may truncate its log at damage that a scan has found. */
  public boolean mayRefetch() {
    return recovery.state() instanceof Repairing repairing
        && repairing.isLeaderScanned()
        && !partition().isCandidate(self);
  }

  // Reporting.

  /** The report of a follower that keeps the records of a cut. */
  public static Claim claim(Cut cut, Verdict verdict, LogFacts log) {
    int commonEpoch = log.epochBefore(cut.offset);
    // At the log start, the first cut record's epoch is the only bound for those before it.
    return new Claim(
        verdict == Verdict.KEEP,
        commonEpoch >= 0 ? commonEpoch : log.epochBefore(cut.offset + 1),
        cut.offset);
  }

  /** Whether the controller needs to learn of this result of a scan of the log. */
  public boolean mustReport(Scan scan) {
    return recovery.awaits(scan, self);
  }

  /** Whether a replica that doesn't lead must report its log end. */
  public boolean mustReportEnd() {
    PartitionImage partition = partition();
    // It was elected with this loss, and a report would restart the comparison.
    boolean hasWon =
        !partition.hasLeader() && partition.lastKnownLeader() == self && isLossAccepted();
    return partition.awaitsLogEnds()
        || state.loss().isPresent() && partition.isCandidate(self) && !hasWon;
  }

  /**
   * The log end to report. A former leader's uncommitted records may have a later epoch than the
   * baseline's committed ones, so the log is first checked against the baseline's.
   *
   * @return empty until the baseline has reported
   */
  public Optional<LogEnd> logEnd(LogFacts log) {
    LogEnd own = ownEnd(log);
    int baseline = recovery.state().baseline().orElse(self);
    if (baseline == self || !(recovery.state() instanceof Comparison comparison)) {
      return Optional.of(own);
    }
    return Optional.ofNullable(comparison.ends().reported().get(baseline))
        .map(end -> diverges(own, log, end) ? own.diverged() : own);
  }

  private static boolean diverges(LogEnd own, LogFacts log, LogEnd baseline) {
    return baseline.epoch() >= 0
        && log.epochs().epochOf(baseline.offset() - 1) > baseline.epoch()
        && own.committedEnd() <= log.epochs().endOf(baseline.epoch(), own.offset()).offset();
  }

  private LogEnd ownEnd(LogFacts log) {
    // An older copy's uncommitted records must not make it the longest log.
    long limit = state.mayBeOlderCopy() ? log.divergence() : Long.MAX_VALUE;
    long end = Math.min(log.end(), limit);
    if (state.loss().isEmpty()) {
      int last = log.epochBefore(end);
      int begun = end == log.end() && log.begunEpoch() > last ? log.begunEpoch() : -1;
      return new LogEnd(last, end, Condition.INTACT, log.highWatermark(), -1, begun, false);
    }
    IncompleteMark mark = state.loss().get();
    long intactEnd = Math.min(mark.intactEnd(), limit);
    long batchesEnd = state instanceof Incomplete opened ? Math.min(opened.batchesEnd(), end) : 0;
    // Batches after the damage count, or a stale replica would win and they would all be lost.
    boolean isDamaged = batchesEnd > intactEnd;
    long offset = isDamaged ? batchesEnd : intactEnd;
    int epoch = log.epochBefore(offset);
    Condition condition = isDamaged ? Condition.DAMAGED : Condition.SHORTENED;
    if (isDamaged && offset > mark.committedEnd()) {
      return new LogEnd(epoch, offset, condition, offset, epoch, -1, false);
    }
    int committedEpoch =
        mark.committedEnd() == log.checkpointedEnd() ? log.checkpointedEpoch() : -1;
    return new LogEnd(epoch, offset, condition, mark.committedEnd(), committedEpoch, -1, false);
  }

  private PartitionImage partition() {
    return recovery.partition();
  }
}
