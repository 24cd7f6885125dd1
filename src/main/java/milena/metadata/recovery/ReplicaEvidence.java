package milena.metadata.recovery;

import java.util.Optional;
import milena.log.disk.IncompleteMark;
import milena.log.segment.LeaderEpochs;
import milena.metadata.PartitionImage;
import milena.metadata.recovery.LogEnd.Condition;
import milena.metadata.recovery.RecoveryState.Comparison;
import milena.metadata.recovery.RecoveryState.Repairing;
import milena.metadata.recovery.ReplicaReport.Scan;
import milena.metadata.recovery.ReplicaState.Incomplete;
import milena.metadata.recovery.ReplicaState.Unconfirmed;

/**
 * Derives from a replica's state and the controller's whether the replica may lead, and what it
 * reports. {@link TruncationRules} says what it may remove.
 */
public record ReplicaEvidence(int self, ReplicaState state, PartitionRecovery recovery) {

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

  // Repairing.

  /** Whether this replica may truncate its log at damage that a scan has found. */
  public boolean mayRefetch() {
    return recovery.state() instanceof Repairing repairing
        && repairing.isLeaderScanned()
        && !partition().isCandidate(self);
  }

  // Reporting.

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
        .map(end -> compared(own, log.epochs(), end));
  }

  private static LogEnd compared(LogEnd own, LeaderEpochs epochs, LogEnd baseline) {
    if (baseline.epoch() < 0 || epochs.epochOf(baseline.offset() - 1) <= baseline.epoch()) {
      return own;
    }
    long forkOffset = epochs.endOf(baseline.epoch(), own.offset()).offset();
    return own.forked(epochs.epochOf(forkOffset), own.committedEnd() <= forkOffset);
  }

  private LogEnd ownEnd(LogFacts log) {
    // An older copy's uncommitted records must not make it the longest log.
    long limit = state.mayBeOlderCopy() ? log.divergence() : Long.MAX_VALUE;
    long end = Math.min(log.end(), limit);
    if (state instanceof Unconfirmed && log.checkpointedEnd() > end) {
      // A restart finds this loss again, so an election must have accepted it.
      return new LogEnd(
          log.epochBefore(end),
          end,
          Condition.SHORTENED,
          log.checkpointedEnd(),
          log.checkpointedEpoch(),
          -1);
    }
    if (state.loss().isEmpty()) {
      int last = log.epochBefore(end);
      int begun = end == log.end() && log.begunEpoch() > last ? log.begunEpoch() : -1;
      return new LogEnd(last, end, Condition.INTACT, log.highWatermark(), -1, begun);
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
      return new LogEnd(epoch, offset, condition, offset, epoch, -1);
    }
    int committedEpoch =
        mark.committedEnd() == log.checkpointedEnd() ? log.checkpointedEpoch() : -1;
    return new LogEnd(epoch, offset, condition, mark.committedEnd(), committedEpoch, -1);
  }

  private PartitionImage partition() {
    return recovery.partition();
  }
}
