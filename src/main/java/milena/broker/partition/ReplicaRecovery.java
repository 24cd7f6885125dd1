package milena.broker.partition;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import milena.log.LogView;
import milena.log.LogView.ProducerStateView;
import milena.log.PartitionLog;
import milena.log.SegmentGaps;
import milena.log.TruncatedRecords;
import milena.log.UncheckedEnd;
import milena.log.disk.IncompleteMark;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.metadata.LogReport;
import milena.metadata.PartitionImage;
import milena.metadata.RecoveryNote;
import milena.metadata.decision.ReplicaEvidence;
import milena.metadata.decision.ReplicaEvidence.Cut;
import milena.metadata.decision.ReplicaEvidence.Verdict;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the decisions of {@link ReplicaEvidence} for one replica: it keeps an incomplete log
 * from leading, keeps or sets aside records that a leader lacks, and reports to the controller and
 * the operator. The replica's actor owns this object.
 */
final class ReplicaRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReplica.class);
  private static final long WHOLE_LOG = -1;

  private final ReplicaHost host;
  private final ReplicaHandle handle;
  private final ReplicaLog log;

  /** Null unless the log has lost records. */
  private IncompleteMark incomplete;

  /** Where the batches of an incomplete log ended when it was opened, with those after damage. */
  private long batchesEnd;

  /** Whether the incomplete replica has been outside the ISR. */
  private boolean wasOutOfSync;

  /** Where the background scan has found damage in the open log; -1 if it hasn't. */
  private long scannedDamage = -1;

  /** Null unless the directory has vanished and the log was not opened since. */
  private IncompleteMark missing;

  /** Whether the metadata have been found at least as new as the log, since that was opened. */
  private boolean fitsMetadata;

  /** Null unless the present role has found the log newer than the metadata. */
  private LogReport outdatedMetadata;

  /** The problem that is reported while the partition waits; null if it doesn't wait. */
  private String problem;

  ReplicaRecovery(ReplicaHost host, ReplicaHandle handle, ReplicaLog log) {
    this.host = host;
    this.handle = handle;
    this.log = log;
  }

  /** The partition's directory has vanished since the node's last run. */
  void onMissing() {
    // Creating the directory again clears its checkpoints.
    missing = new IncompleteMark(0, handle.directory().highWatermark(handle.name()), 0);
  }

  /**
   * Checks the log that was just opened against what the replica is known to have had.
   *
   * @param committedEnd the checkpointed high watermark
   */
  void check(PartitionImage image, long committedEnd) throws IOException {
    PartitionLog open = log.get();
    Optional<IncompleteMark> earlier =
        missing != null ? Optional.of(missing) : IncompleteMark.read(open.directory());
    long expectedEnd = Math.max(committedEnd, earlier.map(IncompleteMark::committedEnd).orElse(0L));
    long end = intactEnd(open, image);
    incomplete = null;
    if (earlier.isPresent() && open.view().sizeInBytes() <= earlier.get().logBytes()) {
      mark(Math.min(end, earlier.get().intactEnd()), expectedEnd);
    } else if (end < Math.max(expectedEnd, open.logEndOffset())) {
      mark(end, expectedEnd);
    } else if (earlier.isPresent()) {
      IncompleteMark.remove(open.directory());
    }
    missing = null;
    scannedDamage = -1;
    wasOutOfSync = false;
    fitsMetadata = false;
    batchesEnd = incomplete == null ? 0 : SegmentGaps.batchesEnd(open.view());
  }

  /**
   * A single replica has no source for a missing segment. The background scan reports that, unless
   * the log is compacted.
   */
  private long intactEnd(PartitionLog open, PartitionImage image) throws IOException {
    long end = open.damagedFrom() >= 0 ? open.damagedFrom() : open.logEndOffset();
    boolean isCompacted =
        open.config().compaction().enabled() || handle.directory().wasCompacted(handle.name());
    if (!isCompacted && image.replicas().size() == 1) {
      return end;
    }
    long gap = isCompacted ? -1 : SegmentGaps.first(open.view());
    return LongStream.of(end, gap, open.missingAtOpening())
        .filter(at -> at >= 0)
        .min()
        .orElseThrow();
  }

  private void mark(long intactEnd, long committedEnd) throws IOException {
    incomplete = new IncompleteMark(intactEnd, committedEnd, log.get().view().sizeInBytes());
    incomplete.write(log.get().directory());
  }

  /** Remote storage has committed records up to this offset, so the log has lost its end. */
  void onShorterThanRemote(long remoteEnd) throws IOException {
    mark(log.get().logEndOffset(), remoteEnd);
    wasOutOfSync = false;
    batchesEnd = 0;
  }

  boolean mayLeadIncomplete(PartitionImage image) {
    return evidence(image).mayLeadIncomplete();
  }

  /** Call it before each new role. */
  void compareWithMetadata(PartitionImage image) {
    if (fitsMetadata) {
      return;
    }
    LogView view = log.get().view();
    int lastEpoch = view.epochOfOffset(view.logEndOffset() - 1);
    LongStream producerIds =
        view.activeProducers().stream().mapToLong(ProducerStateView::producerId);
    outdatedMetadata = evidence(image).outdatedMetadata(lastEpoch, producerIds).orElse(null);
    fitsMetadata = outdatedMetadata == null;
    if (!fitsMetadata) {
      LOG.warn(
          "{} has a leader epoch or a producer id that the controller has not assigned, so"
              + " the metadata may be an older copy. Waiting for the controller to skip past it.",
          handle);
    }
  }

  /** Whether the replica must neither lead nor follow in this leader epoch. */
  boolean awaitsNewEpoch() {
    return outdatedMetadata != null;
  }

  /** Whether an elected replica may take the leader's role. */
  boolean mayLead(PartitionImage image) throws IOException {
    if (awaitsNewEpoch()) {
      return false;
    }
    ReplicaEvidence evidence = evidence(image);
    if (incomplete != null && !evidence.mayLeadIncomplete()) {
      LOG.warn("{} can't lead: {}.", handle, shortfall());
      return false;
    }
    boolean hasLost = incomplete != null || evidence.isElectedWithLoss();
    if (hasLost && log.get().config().tiering().enabled()) {
      UncheckedEnd.mark(log.get()); // remote storage may have what this log lacks
    }
    if (incomplete != null) {
      lost(
          "Acknowledged records of %s may be lost: it is led by broker %d, although %s."
              .formatted(handle, host.brokerId(), shortfall()));
      complete();
    } else if (evidence.isElectedWithLoss()) {
      String how =
          image.replicas().size() == 1
              ? "from a copy of its log directory (harmless if the copy was made after its last run)"
              : "after an unclean election, or after all in-sync replicas had lost records";
      lost(
          "Acknowledged records of %s from offset %d on may be lost: broker %d leads it %s."
              .formatted(handle, log.get().logEndOffset(), host.brokerId(), how));
    }
    return true;
  }

  private String shortfall() {
    if (incomplete.committedEnd() == 0 && incomplete.logBytes() == 0) {
      return "its log is missing (harmless if the broker was killed during the partition's creation)";
    }
    return incomplete.committedEnd() > incomplete.intactEnd()
        ? "offsets %d to %d are missing or damaged in its log"
            .formatted(incomplete.intactEnd(), incomplete.committedEnd() - 1)
        : "its log is missing or damaged from offset %d on".formatted(incomplete.intactEnd());
  }

  boolean mustScan(PartitionImage image) {
    return evidence(image).mustScan();
  }

  void onScanned(PartitionImage image, long damagedFrom) {
    scannedDamage = damagedFrom;
    evidence(image).scanReport(damagedFrom >= 0).ifPresent(host.replication()::report);
  }

  /** Truncates a damaged log, so that the rest can be fetched from the leader. */
  void truncateDamage(PartitionImage image) throws IOException {
    PartitionLog open = log.get();
    if (scannedDamage >= 0 && evidence(image).mayRefetch()) {
      // The whole segment is removed: it may be unreadable, and no checksum covers a batch's
      // offset.
      long before = SegmentGaps.before(open.view(), scannedDamage);
      truncateAt(before < open.logStartOffset() ? WHOLE_LOG : before, image);
      scannedDamage = -1;
    }
    long end = incomplete != null ? incomplete.intactEnd() : open.damagedFrom();
    if (end >= 0 && end < open.logEndOffset()) {
      truncateAt(end, image);
    }
  }

  private void truncateAt(long offset, PartitionImage image) throws IOException {
    PartitionLog open = log.get();
    LOG.warn(
        "Truncating damaged {} at offset {}; refetching from broker {}.",
        handle,
        Math.max(offset, open.localStartOffset()),
        image.leader());
    setAside(offset); // the leader may lack the intact batches after the damage
    if (offset == WHOLE_LOG) {
      open.truncateFullyAndStartAt(open.logStartOffset());
    } else {
      open.truncateTo(offset);
    }
    log.cleanup().onDamageTruncated();
  }

  /** A follower has taken its leader's response, so all of its log is intact. */
  void onFollowed() throws IOException {
    resumed();
    if (incomplete != null && incomplete.intactEnd() != log.get().logEndOffset()) {
      mark(log.get().logEndOffset(), incomplete.committedEnd());
    }
  }

  private void complete() throws IOException {
    IncompleteMark.remove(log.get().directory());
    incomplete = null;
    saveHighWatermark(log.get().logEndOffset());
  }

  /** A checkpoint above the log end would count as a further loss after a crash. */
  private void saveHighWatermark(long logEnd) throws IOException {
    ReplicaDirectory directory = handle.directory();
    if (directory.highWatermark(handle.name()) > logEnd) {
      directory.note(Checkpoint.HIGH_WATERMARK, handle.name(), logEnd);
      directory.writeCheckpoint(Checkpoint.HIGH_WATERMARK);
    }
  }

  /**
   * Sends what a replica that doesn't lead has to report.
   *
   * @return whether to call again soon
   */
  boolean report(PartitionImage image, long highWatermark) throws IOException {
    if (awaitsNewEpoch()) {
      host.replication().report(outdatedMetadata);
      return true;
    }
    if (incomplete == null && !image.awaitsLogEnds()) {
      return false;
    }
    ReplicaEvidence evidence = evidence(image);
    wasOutOfSync |= !image.isr().contains(host.brokerId());
    if (incomplete != null && (evidence.mustCatchUp() || hasRejoined(image))) {
      complete();
      return false;
    }
    Optional<LogReport> report = logReport(evidence, highWatermark);
    report.ifPresent(host.replication()::report);
    if (image.awaitsLogEnds()) {
      stopped(whyOffline(image, evidence.note()));
    } else if (image.leader() == host.brokerId()) {
      stopped(
          "%s is offline: broker %d was elected, but %s. %s"
              .formatted(handle, host.brokerId(), shortfall(), adviceForOldController()));
    }
    return report.isPresent();
  }

  /** A controller of an earlier release takes no report, and keeps the replica eligible. */
  private boolean hasRejoined(PartitionImage image) {
    int self = host.brokerId();
    return wasOutOfSync && image.isr().contains(self) && image.leader() != self;
  }

  private Optional<LogReport> logReport(ReplicaEvidence evidence, long highWatermark) {
    LogView view = log.get().view();
    long end = view.logEndOffset();
    if (incomplete == null) {
      return evidence.report(false, view.epochOfOffset(end - 1), end, highWatermark);
    }
    long intactEnd = incomplete.intactEnd();
    long committedEnd = incomplete.committedEnd();
    long last = Math.min(batchesEnd, end) - 1;
    // Batches after the damage count, or a stale replica would win and they would all be lost.
    // One offset less lets an intact log of the same length win.
    return last >= intactEnd
        ? evidence.report(true, view.epochOfOffset(last), last, Math.max(committedEnd, last + 1))
        : evidence.report(true, view.epochOfOffset(intactEnd - 1), intactEnd, committedEnd);
  }

  /**
   * Decides on records that the leader lacks, and sets them aside if necessary.
   *
   * @return false if they must stay in the log
   */
  boolean mayTruncate(PartitionImage image, Cut cut) throws IOException {
    ReplicaEvidence evidence = evidence(image);
    Verdict verdict = evidence.judge(cut);
    long last = log.get().logEndOffset() - 1;
    if (verdict.keeps()) {
      host.replication().report(evidence.claim(cut, verdict));
      stopped(
          "Broker %d keeps offsets %d to %d of %s, which its leader, broker %d, lacks. %s"
              .formatted(
                  host.brokerId(),
                  cut.offset(),
                  last,
                  handle,
                  image.leader(),
                  adviceForOldController()));
      return false;
    }
    Optional<Path> kept = verdict == Verdict.DELETE ? Optional.empty() : setAside(cut.offset());
    if (verdict == Verdict.SET_ASIDE_AS_LOST) {
      saveHighWatermark(cut.offset());
      lost(
          ("Acknowledged records of %s were lost in an unclean election. Broker %d has set aside"
                  + " offsets %d to %d; read them there with: milena log show %s"
                  + " --records")
              .formatted(
                  handle,
                  host.brokerId(),
                  cut.offset(),
                  last,
                  kept.orElse(handle.directory().path())));
    }
    return true;
  }

  /** Keeps the records from this offset on for a while. Remove them from the log next. */
  Optional<Path> setAside(long offset) throws IOException {
    Optional<Path> kept = TruncatedRecords.setAside(log.get(), offset, host.nowMs());
    long from = Math.max(offset, log.get().localStartOffset());
    kept.ifPresent(
        path -> LOG.warn("Set aside the records of {} from offset {} in {}.", handle, from, path));
    return kept;
  }

  private String whyOffline(PartitionImage image, RecoveryNote note) {
    String command =
        ("kafka-leader-election.sh --bootstrap-server HOST:PORT --election-type unclean --topic %s"
                + " --partition %d")
            .formatted(handle.name().topic(), handle.name().partition());
    if (note.dispute().filter(RecoveryNote.Dispute::isCertain).isPresent()) {
      RecoveryNote.Dispute dispute = note.dispute().get();
      return ("%s is offline: from offset %d on, broker %d has acknowledged records that brokers %s lack, and those may have others. An unclean election keeps the log of the first running one in the order %s and sets the other records aside. To choose, stop a broker or reorder the replicas. Then run: %s")
          .formatted(
              handle,
              dispute.offset(),
              dispute.claimant(),
              note.get(RecoveryNote.Brokers.WITNESSES),
              image.replicas(),
              command);
    }
    List<Integer> silent =
        image.replicas().stream().filter(broker -> note.end(broker).isEmpty()).toList();
    return ("%s is offline: no replica is known to be complete, so the controller compares the logs of all. Start or upgrade brokers %s. To continue without their records, run: %s")
        .formatted(handle, silent.isEmpty() ? image.replicas() : silent, command);
  }

  private static String adviceForOldController() {
    return "If this lasts, upgrade the controllers. To give up the records instead, set"
        + " unclean.leader.election.enable=true for the topic.";
  }

  private void lost(String text) {
    LOG.warn("{}", text);
    host.replication().problems().lost(handle.id(), text, host.nowMs());
  }

  private void stopped(String text) {
    if (!text.equals(problem)) {
      LOG.info("{}", text);
      problem = text;
      host.replication().problems().stopped(handle.id(), text);
    }
  }

  /** The partition no longer waits, or this replica's role has ended. */
  void resumed() {
    if (problem != null) {
      problem = null;
      host.replication().problems().resumed(handle.id());
    }
  }

  private ReplicaEvidence evidence(PartitionImage image) {
    return new ReplicaEvidence(
        handle.id(),
        host.brokerId(),
        image,
        host.replication().cluster(),
        log.get().config().uncleanLeaderElection());
  }
}
