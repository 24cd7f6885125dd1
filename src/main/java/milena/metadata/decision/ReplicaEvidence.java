package milena.metadata.decision;

import java.util.Optional;
import java.util.stream.LongStream;
import milena.common.TopicIdPartition;
import milena.log.segment.LeaderEpochs;
import milena.metadata.ClusterImage;
import milena.metadata.LogReport;
import milena.metadata.LogReport.Kind;
import milena.metadata.PartitionImage;
import milena.metadata.RecoveryNote;
import milena.metadata.RecoveryNote.Brokers;
import milena.metadata.RecoveryNote.Epoch;

/**
 * Implements a replica's side of {@link RecoveryDecisions}: whether it may lead, whether it may
 * truncate, and what it reports.
 *
 * @param cluster at least as new as {@code partition}
 */
public record ReplicaEvidence(
    TopicIdPartition id, int self, PartitionImage partition, ClusterImage cluster) {

  /** A later epoch than this is damage: a batch's checksum doesn't cover its leader epoch. */
  private static final int EPOCHS_AHEAD_MAX = 1_000_000;

  /** A client has made up a higher id than this. It must not use up the ids of all others. */
  private static final long PRODUCER_IDS_AHEAD_MAX = 1_000_000_000;

  /**
   * Records that a leader has told its follower to remove.
   *
   * @param commonEpoch the leader epoch of the last record that stays; if that is unknown, of the
   *     next one
   * @param offset the first one to remove
   * @param lastEpoch the leader epoch of the last one
   * @param highWatermark the follower's
   * @param mayBeOlderCopy whether the follower's log was incomplete when it was opened. An older
   *     copy may have uncommitted records below the checkpointed high watermark.
   */
  public record Cut(
      int commonEpoch,
      long offset,
      int lastEpoch,
      long highWatermark,
      long leadersHighWatermark,
      boolean mayBeOlderCopy) {}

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

  /**
   * A follower's high watermark lags the acknowledgements, after a crash by seconds. So records
   * above it count as uncommitted only if the leader came from the ISR.
   */
  public Verdict judge(Cut cut) {
    RecoveryNote note = note();
    boolean isCommitted = cut.offset < cut.highWatermark;
    boolean isLeadersOwn = cut.lastEpoch == note.get(Epoch.AUTHORED);
    boolean isMissed = isCommitted || isLeadersOwn;
    if (predatesUncleanElection(cut)) {
      return isCommitted ? Verdict.SET_ASIDE_AS_LOST : Verdict.SET_ASIDE;
    }
    if (predatesPowerLoss(cut) || isCommitted && cut.mayBeOlderCopy && !isLeadersOwn) {
      boolean isOverruled = note.get(Brokers.OVERRULED).contains(self);
      return !isOverruled && cut.leadersHighWatermark <= cut.offset
          ? Verdict.KEEP_IN_DOUBT
          : Verdict.SET_ASIDE_AS_LOST;
    }
    if (isMissed) {
      return Verdict.KEEP;
    }
    if (note.get(Brokers.OVERRULED).contains(self)) {
      return Verdict.SET_ASIDE;
    }
    if (cut.lastEpoch >= note.get(Epoch.UNVERIFIED) || partition.isr().contains(self)) {
      return Verdict.DELETE;
    }
    boolean canTakeOver = cut.leadersHighWatermark <= cut.offset && !cut.mayBeOlderCopy;
    return canTakeOver ? Verdict.KEEP_IN_DOUBT : Verdict.SET_ASIDE;
  }

  /** Whether an unclean election has since given up the records. */
  public boolean predatesUncleanElection(Cut cut) {
    return cut.lastEpoch < note().get(Epoch.UNCLEAN);
  }

  /** Whether the partition has since continued with what was left after a power loss. */
  public boolean predatesPowerLoss(Cut cut) {
    return cut.lastEpoch < note().get(Epoch.POWER_LOSS);
  }

  /**
   * Adjusts the report of a log end after a power loss. A former leader's uncommitted records may
   * have a later epoch than the baseline's committed ones, so a log that diverges from the
   * baseline's reports the bitwise complements of its epoch and offset.
   *
   * @return empty until the baseline has reported
   */
  public Optional<LogReport> againstBaseline(LogReport report, LeaderEpochs history) {
    int baseline = note().baseline(partition).orElse(self);
    if (baseline == self || !partition.awaitsLogEnds()) {
      return Optional.of(report);
    }
    return note()
        .end(baseline)
        .map(
            end -> {
              int ownEpoch = history.epochOf(end.offset() - 1);
              boolean diverges =
                  end.epoch() >= 0
                      && ownEpoch > end.epoch()
                      && report.committedEnd()
                          <= history.endOf(end.epoch(), report.offset()).offset();
              return diverges
                  ? new LogReport(
                      id,
                      report.leaderEpoch(),
                      report.kind(),
                      ~report.epoch(),
                      ~report.offset(),
                      report.committedEnd())
                  : report;
            });
  }

  /** The report of a follower that keeps its records. */
  public LogReport claim(Cut cut, Verdict verdict) {
    Kind kind = verdict == Verdict.KEEP ? Kind.CLAIM : Kind.CLAIM_IN_DOUBT;
    return new LogReport(
        id, partition.leaderEpoch(), kind, cut.commonEpoch, cut.offset, cut.highWatermark);
  }

  /**
   * The report of a log that is newer than the metadata. Such a replica neither leads nor follows.
   * A reused leader epoch would make equal logs look divergent, and the records of a reused
   * producer id would be acknowledged and dropped as duplicates.
   *
   * @param lastEpoch the leader epoch of the log's last record
   * @param producerIds the ids that the log remembers
   */
  public Optional<LogReport> outdatedMetadata(int lastEpoch, LongStream producerIds) {
    long next = cluster.nextProducerId();
    long producerId =
        producerIds
            .filter(each -> each >= next && each - next < PRODUCER_IDS_AHEAD_MAX)
            .max()
            .orElse(-1);
    long epochsAhead = (long) lastEpoch - partition.leaderEpoch();
    int epoch = epochsAhead > 0 && epochsAhead <= EPOCHS_AHEAD_MAX ? lastEpoch : -1;
    return (epoch >= 0 || producerId >= 0) && cluster.partition(id) != null
        ? Optional.of(
            new LogReport(
                id, partition.leaderEpoch(), Kind.OUTDATED_METADATA, epoch, producerId, 0))
        : Optional.empty();
  }

  /** Whether the election of this epoch may have lost acknowledged records. */
  public boolean isElectedWithLoss() {
    return note().get(Epoch.LOSS) == partition.leaderEpoch();
  }

  /**
   * Whether an election after this epoch has accepted a loss, even if its winner never came to
   * lead.
   */
  public boolean hasAcceptedLossSince(int leaderEpoch) {
    return note().get(Epoch.LOSS) > leaderEpoch;
  }

  /** Whether an elected replica leads although it has lost records. */
  public boolean mayLeadIncomplete() {
    return partition.replicas().size() == 1 || isElectedWithLoss();
  }

  /** Whether this replica can only become a candidate again by catching up with a leader. */
  public boolean mustCatchUp() {
    return partition.hasLeader() && !partition.isCandidate(self);
  }

  /** The periodic report of a replica that doesn't lead, if one is needed. */
  public Optional<LogReport> report(
      boolean isIncomplete, int lastEpoch, long intactEnd, long committedEnd) {
    if (!partition.awaitsLogEnds() && !(isIncomplete && partition.isCandidate(self))) {
      return Optional.empty();
    }
    Kind kind = isIncomplete ? Kind.INCOMPLETE : Kind.END;
    return Optional.of(
        new LogReport(id, partition.leaderEpoch(), kind, lastEpoch, intactEnd, committedEnd));
  }

  /** Whether the repair of a damaged replica waits for a scan of this one. */
  public boolean mustScan() {
    return repair().awaitsScanOf(self);
  }

  /** The report of a scan of the log, if the controller needs it. */
  public Optional<LogReport> scanReport(boolean isDamaged) {
    boolean isNeeded = isDamaged ? repair().awaitsDamageOf(self) : mustScan();
    Kind kind = isDamaged ? Kind.DAMAGED : Kind.INTACT;
    return isNeeded
        ? Optional.of(new LogReport(id, partition.leaderEpoch(), kind, -1, -1, 0))
        : Optional.empty();
  }

  /** Whether this replica may truncate its log at damage that a scan has found. */
  public boolean mayRefetch() {
    return repair().letsRefetch(self);
  }

  private DamageRepair repair() {
    return new DamageRepair(id, partition, note());
  }

  public RecoveryNote note() {
    return RecoveryNote.of(cluster, id);
  }
}
