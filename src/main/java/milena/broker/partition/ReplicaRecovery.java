package milena.broker.partition;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import milena.common.OffsetRange;
import milena.log.LogView;
import milena.log.LogView.ProducerStateView;
import milena.log.PartitionLog;
import milena.log.ReplicaFacts;
import milena.log.SegmentGaps;
import milena.log.TruncatedRecords;
import milena.log.UncheckedEnd;
import milena.log.disk.IncompleteMark;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.segment.LeaderEpochs;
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

  /** The high watermark of a directory that has vanished, until the log is opened; else -1. */
  private long vanishedUpTo = -1;

  /**
   * The offsets that were missing or damaged at the opening, until the replica repairs them or
   * leads.
   */
  private List<OffsetRange> missing = List.of();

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
    vanishedUpTo = handle.directory().highWatermark(handle.name());
  }

  ReplicaFacts facts(PartitionImage image) {
    long highWatermark = Math.max(vanishedUpTo, handle.directory().highWatermark(handle.name()));
    return new ReplicaFacts(
        highWatermark,
        committedEpoch(),
        image.leaderEpoch(),
        image.replicas().size() > 1,
        vanishedUpTo >= 0);
  }

  private int committedEpoch() {
    return handle.directory().committedEpoch(handle.name(), handle.id().topicId());
  }

  void onOpened() throws IOException {
    incomplete = log.get().verdict().incomplete().orElse(null);
    missing = incomplete == null ? List.of() : log.get().verdict().missing();
    vanishedUpTo = -1;
    scannedDamage = -1;
    wasOutOfSync = false;
    fitsMetadata = false;
    batchesEnd = incomplete == null ? 0 : SegmentGaps.batchesEnd(log.get().view());
    handle.mayBeOlderCopy = incomplete != null;
  }

  /** Marks a log that is intact, but may lack records after its end. */
  private void mark(long committedEnd, int leaderEpoch) throws IOException {
    PartitionLog open = log.get();
    incomplete =
        new IncompleteMark(
            open.logEndOffset(), committedEnd, open.view().sizeInBytes(), leaderEpoch);
    incomplete.write(open.directory());
  }

  /** Remote storage has committed records up to this offset, so the log has lost its end. */
  void onShorterThanRemote(long remoteEnd) throws IOException {
    mark(remoteEnd, handle.view().leaderEpoch());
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
    if (incomplete != null
        && !evidence.mayLeadIncomplete()
        && !evidence.hasAcceptedLossSince(incomplete.leaderEpoch())) {
      LOG.warn("{} can't lead: {}.", handle, shortfall());
      return false;
    }
    if (log.get().config().tiering().enabled()
        && (incomplete != null
            || evidence.hasAcceptedLossSince(
                log.get().view().epochOfOffset(log.get().logEndOffset() - 1)))) {
      // Remote storage may have what this log lacks.
      UncheckedEnd.mark(log.get().directory(), log.get().logEndOffset());
    }
    if (incomplete != null) {
      lost(
          "Acknowledged records of %s may be lost: it is led by broker %d, although %s."
              .formatted(handle, host.brokerId(), shortfall()));
      if (image.replicas().size() > 1) {
        for (OffsetRange range : missing) {
          // No follower could fetch past it, so nothing would be committed again.
          log.get().dropTornEnd(range.from(), host.nowMs());
        }
      }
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
    onConfirmed();
    return true;
  }

  /** The log agrees with the leader's up to its end, or is the leader's. */
  void onConfirmed() throws IOException {
    if (handle.mayBeOlderCopy) {
      handle.mayBeOlderCopy = false;
      if (incomplete == null) {
        complete();
      }
    }
  }

  private String shortfall() {
    if (incomplete.committedEnd() == 0 && incomplete.logBytes() == 0) {
      return "its log is missing (harmless if the broker was killed during the partition's creation)";
    }
    List<OffsetRange> lost = new ArrayList<>(missing);
    if (incomplete.committedEnd() > log.get().logEndOffset()) {
      lost.add(new OffsetRange(log.get().logEndOffset(), incomplete.committedEnd()));
    }
    return !lost.isEmpty()
        ? "offsets %s%s are missing or damaged in its log"
            .formatted(
                lost.get(0),
                lost.size() > 1 ? " and others up to " + (lost.get(lost.size() - 1).to() - 1) : "")
        : "its log is an older copy, or is missing or damaged from offset %d on"
            .formatted(incomplete.intactEnd());
  }

  boolean mustScan(PartitionImage image) {
    return evidence(image).mustScan();
  }

  void onScanned(PartitionImage image, long damagedFrom) {
    scannedDamage = damagedFrom;
    evidence(image).scanReport(damagedFrom >= 0).ifPresent(host.replication()::report);
  }

  /**
   * Truncates a damaged log where that needs no further check, so that the rest can be fetched from
   * the leader.
   *
   * @return the missing or damaged offsets that other batches follow, for a {@link FollowerRepair}
   */
  List<OffsetRange> truncateDamage(PartitionImage image) throws IOException {
    PartitionLog open = log.get();
    if (scannedDamage >= 0 && evidence(image).mayRefetch()) {
      // The whole segment is removed: it may be unreadable, and no checksum covers a batch's
      // offset.
      long before = SegmentGaps.before(open.view(), scannedDamage);
      long from = before < open.logStartOffset() ? WHOLE_LOG : before;
      truncateAt(from, from, image);
      scannedDamage = -1;
    }
    if (!missing.isEmpty() && missing.get(missing.size() - 1).from() >= batchesEnd) {
      long from = missing.get(missing.size() - 1).from();
      truncateAt(from, from, image);
    }
    return missing;
  }

  /** Truncates the log at the offset, after setting aside the records from {@code keptFrom} on. */
  void truncateAt(long offset, long keptFrom, PartitionImage image) throws IOException {
    PartitionLog open = log.get();
    LOG.warn(
        "Truncating damaged {} at offset {}; refetching from broker {}.",
        handle,
        Math.max(offset, open.localStartOffset()),
        image.leader());
    setAside(keptFrom); // the leader may lack the intact batches after the damage
    if (offset == WHOLE_LOG) {
      open.truncateFullyAndStartAt(open.logStartOffset());
    } else {
      open.truncateTo(offset);
    }
    missing = missing.stream().filter(each -> each.from() < offset).toList();
    log.cleanup().onDamageTruncated();
  }

  /** A follower has taken its leader's response, so nothing is left to repair. */
  void onFollowed() throws IOException {
    missing = List.of();
    resumed();
    if (incomplete != null && incomplete.intactEnd() != log.get().logEndOffset()) {
      mark(incomplete.committedEnd(), incomplete.leaderEpoch());
    }
  }

  private void complete() throws IOException {
    incomplete = null;
    missing = List.of();
    // After a restart, only the mark shows that the last records may be uncommitted.
    if (!handle.mayBeOlderCopy) {
      IncompleteMark.remove(log.get().directory());
      saveHighWatermark(log.get().logEndOffset());
    }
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
    wasOutOfSync |= !image.isr().contains(host.brokerId());
    if (hasRejoined(image)) {
      onConfirmed(); // a fetch session sends no further response for an idle partition
    }
    if (incomplete == null && !image.awaitsLogEnds()) {
      return false;
    }
    ReplicaEvidence evidence = evidence(image);
    if (incomplete != null && missing.isEmpty() && (evidence.mustCatchUp() || hasRejoined(image))) {
      complete();
      return false;
    }
    if (incomplete != null
        && !image.hasLeader()
        && image.lastKnownLeader() == host.brokerId()
        && evidence.hasAcceptedLossSince(incomplete.leaderEpoch())) {
      return false; // it was elected with this loss, and a report would restart the comparison
    }
    Optional<LogReport> report =
        logReport(evidence, highWatermark)
            .flatMap(own -> evidence.againstBaseline(own, log.get().view().epochs()));
    report.ifPresent(host.replication()::report);
    if (image.awaitsLogEnds()) {
      stopped(whyOffline(image, evidence.note()));
    } else if (image.leader() == host.brokerId()) {
      stopped(
          "%s is offline: broker %d was elected, but %s. %s"
              .formatted(handle, host.brokerId(), shortfall(), adviceForWait()));
    }
    return report.isPresent() || image.awaitsLogEnds();
  }

  /** A leader has taken the replica back into the ISR, so it has caught up. */
  private boolean hasRejoined(PartitionImage image) {
    int self = host.brokerId();
    return wasOutOfSync && image.isr().contains(self) && image.leader() != self;
  }

  private Optional<LogReport> logReport(ReplicaEvidence evidence, long highWatermark) {
    LogView view = log.get().view();
    long end = Math.min(view.logEndOffset(), divergence());
    if (incomplete == null) {
      return evidence.report(false, view.epochOfOffset(end - 1), end, highWatermark);
    }
    long intactEnd = Math.min(incomplete.intactEnd(), divergence());
    long committedEnd = incomplete.committedEnd();
    long last = Math.min(batchesEnd, end) - 1;
    // Batches after the damage count, or a stale replica would win and they would all be lost.
    // One offset less lets an intact log of the same length win.
    return last >= intactEnd
        ? evidence.report(true, view.epochOfOffset(last), last, Math.max(committedEnd, last + 1))
        : evidence.report(true, view.epochOfOffset(intactEnd - 1), intactEnd, committedEnd);
  }

  /**
   * From where an older copy is known to have other records than the committed ones; else
   * MAX_VALUE. Its uncommitted records must not make it the longest log.
   */
  private long divergence() {
    int committed = committedEpoch();
    if (!handle.mayBeOlderCopy || committed < 0) {
      return Long.MAX_VALUE;
    }
    long last = handle.directory().highWatermark(handle.name()) - 1;
    LeaderEpochs epochs = log.get().epochs();
    int found = epochs.epochOf(last);
    if (found > committed) {
      return epochs.starts().stream()
          .filter(start -> start.epoch() > committed)
          .findFirst()
          .orElseThrow()
          .offset();
    }
    return found >= 0 && found < committed ? last : Long.MAX_VALUE;
  }

  /**
   * Decides on records that the leader lacks, and sets them aside if necessary.
   *
   * @param keptFrom any records from here up to the cut are set aside with them
   * @return false if they must stay in the log
   */
  boolean mayTruncate(PartitionImage image, Cut cut, long keptFrom) throws IOException {
    ReplicaEvidence evidence = evidence(image);
    Verdict verdict = evidence.judge(cut);
    long last = log.get().logEndOffset() - 1;
    if (verdict.keeps()) {
      host.replication().report(evidence.claim(cut, verdict));
      stopped(
          "Broker %d keeps offsets %d to %d of %s, which its leader, broker %d, lacks. %s"
              .formatted(
                  host.brokerId(), cut.offset(), last, handle, image.leader(), adviceForWait()));
      return false;
    }
    Optional<Path> kept =
        verdict == Verdict.DELETE && keptFrom == cut.offset()
            ? Optional.empty()
            : setAside(keptFrom, verdict == Verdict.SET_ASIDE_AS_LOST);
    if (verdict == Verdict.SET_ASIDE_AS_LOST) {
      saveHighWatermark(cut.offset());
      lost(
          ("Acknowledged records of %s %s. Broker %d has set aside"
                  + " offsets %d to %d; read them there with: milena log show %s"
                  + " --records")
              .formatted(
                  handle,
                  howLost(evidence, cut),
                  host.brokerId(),
                  keptFrom,
                  last,
                  kept.orElse(handle.directory().path())));
    }
    return true;
  }

  private static String howLost(ReplicaEvidence evidence, Cut cut) {
    if (evidence.predatesPowerLoss(cut)) {
      return "may have been lost in a power failure";
    }
    return cut.mayBeOlderCopy() && !evidence.predatesUncleanElection(cut)
        ? "may be lost (harmless if this replica was restored from a copy that ended with"
            + " uncommitted records)"
        : "were lost in an unclean election";
  }

  /** Keeps the records from this offset on for a while. Remove them from the log next. */
  void setAside(long offset) throws IOException {
    setAside(offset, false);
  }

  private Optional<Path> setAside(long offset, boolean wereAcknowledged) throws IOException {
    Optional<Path> kept =
        TruncatedRecords.setAside(log.get(), offset, wereAcknowledged, host.nowMs());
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
    List<Integer> awaited =
        note.get(RecoveryNote.Brokers.AWAITED).stream()
            .filter(broker -> note.end(broker).isEmpty())
            .toList();
    if (!awaited.isEmpty()) {
      return "%s is offline after a power loss, which took acknowledged records. Start brokers %s, which may have them. The partition waits for 100 session timeouts (5 minutes by default)."
          .formatted(handle, awaited);
    }
    OptionalInt baseline = note.baseline(image);
    if (baseline.isPresent()) {
      return "%s is offline after a power loss. It resumes by itself when broker %d runs, and the other replicas have had time to return."
          .formatted(handle, baseline.getAsInt());
    }
    List<Integer> silent =
        image.replicas().stream().filter(broker -> note.end(broker).isEmpty()).toList();
    return ("%s is offline: no replica is known to be complete, so the controller compares the logs of all. Start or upgrade brokers %s. To continue without their records, run: %s")
        .formatted(handle, silent.isEmpty() ? image.replicas() : silent, command);
  }

  private static String adviceForWait() {
    return "If this lasts, check the controller's log. To give up the records instead, set"
        + " unclean.leader.election.enable=true for the topic.";
  }

  private void lost(String text) {
    LOG.warn("{}", text);
    host.replication().problems().lost(handle.id(), text, host.nowMs());
  }

  void stopped(String text) {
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
    return new ReplicaEvidence(handle.id(), host.brokerId(), image, host.replication().cluster());
  }
}
