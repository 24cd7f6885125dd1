package milena.broker.partition;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import milena.common.FileErrors;
import milena.common.OffsetAndEpoch;
import milena.common.OffsetRange;
import milena.log.AcknowledgedTail;
import milena.log.LogVerdict;
import milena.log.LogView;
import milena.log.LogView.ProducerStateView;
import milena.log.PartitionLog;
import milena.log.SegmentGaps;
import milena.log.TruncatedRecords;
import milena.log.TruncatedRecords.Standing;
import milena.log.UncheckedEnd;
import milena.log.disk.IncompleteMark;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.recovery.AheadOfMetadata;
import milena.metadata.recovery.LogEnd;
import milena.metadata.recovery.LogFacts;
import milena.metadata.recovery.LogReport;
import milena.metadata.recovery.RecoveryCodec;
import milena.metadata.recovery.RecoveryState.Comparison;
import milena.metadata.recovery.ReplicaEvidence;
import milena.metadata.recovery.ReplicaReport;
import milena.metadata.recovery.ReplicaReport.Scan;
import milena.metadata.recovery.ReplicaState;
import milena.metadata.recovery.ReplicaState.Incomplete;
import milena.metadata.recovery.ReplicaState.Intact;
import milena.metadata.recovery.ReplicaTransition;
import milena.metadata.recovery.Truncation;
import milena.metadata.recovery.TruncationRules;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one replica's {@link ReplicaState}, and does what its {@link ReplicaEvidence} asks for: it
 * writes the marker file, sets records aside, and reports to the controller. The replica's actor
 * owns this object.
 */
final class ReplicaRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReplica.class);
  private static final long WHOLE_LOG = -1;

  final RecoveryAlerts alerts;
  private final ReplicaHost host;
  private final ReplicaHandle handle;
  private final ReplicaLog log;
  private ReplicaState state = new Intact();

  /** Where the background scan has found damage in the open log; -1 if it hasn't. */
  private long scannedDamage = -1;

  /** Whether the metadata have been found at least as new as the log, since that was opened. */
  private boolean fitsMetadata;

  /** Null unless the present role has found the log newer than the metadata. */
  private AheadOfMetadata aheadOfMetadata;

  ReplicaRecovery(ReplicaHost host, ReplicaHandle handle, ReplicaLog log) {
    this.alerts = new RecoveryAlerts(host, handle);
    this.host = host;
    this.handle = handle;
    this.log = log;
  }

  void onOpened() throws IOException {
    LogVerdict found = log.get().verdict();
    state =
        found.incomplete().isEmpty()
            ? new Intact()
            : new Incomplete(
                found.incomplete().get(),
                SegmentGaps.batchesEnd(log.get().view()),
                found.missing(),
                false);
    handle.publisher.mayBeOlderCopy(state.mayBeOlderCopy());
    scannedDamage = -1;
    fitsMetadata = false;
    if (isIntact()) {
      saveHighWatermark(log.get().logEndOffset()); // an error may have interrupted that
    }
  }

  boolean isIntact() {
    return state instanceof Intact;
  }

  private void on(ReplicaTransition.Event event) throws IOException {
    ReplicaState before = state;
    state = ReplicaTransition.next(before, event);
    if (state.equals(before)) {
      return;
    }
    handle.publisher.mayBeOlderCopy(state.mayBeOlderCopy());
    if (state instanceof Intact) {
      // Not before: after a restart, only the mark shows that the last records may be uncommitted.
      if (handle.status().requiresFsync()) {
        IncompleteMark.removeDurably(log.get().directory());
      } else {
        IncompleteMark.remove(log.get().directory());
      }
      saveHighWatermark(log.get().logEndOffset());
    } else if (state.loss().isPresent() && !state.loss().equals(before.loss())) {
      state.loss().get().write(log.get().directory());
    }
    log.updateFsyncPromise();
  }

  /** A checkpoint above the log end would count as a further loss after a crash. */
  private void saveHighWatermark(long logEnd) throws IOException {
    ReplicaDirectory directory = handle.directory();
    long noted = directory.highWatermark(handle.name());
    if (Math.max(noted, directory.saved(Checkpoint.HIGH_WATERMARK, handle.name())) > logEnd) {
      directory.lower(Checkpoint.COMMITTED_EPOCH, handle.name(), 0); // it names the old offset
      directory.lower(Checkpoint.HIGH_WATERMARK, handle.name(), Math.min(noted, logEnd));
    }
  }

  /** Call it before each new role. */
  void compareWithMetadata(PartitionImage image) {
    if (fitsMetadata) {
      return;
    }
    LogView view = log.get().view();
    ClusterImage cluster = host.replication().cluster();
    aheadOfMetadata =
        AheadOfMetadata.find(
                view.epochOfOffset(view.logEndOffset() - 1),
                view.activeProducers().stream().mapToLong(ProducerStateView::producerId),
                image.leaderEpoch(),
                cluster.nextProducerId())
            .filter(any -> cluster.partition(handle.id()) != null)
            .orElse(null);
    fitsMetadata = aheadOfMetadata == null;
    if (!fitsMetadata) {
      LOG.warn(
          "{} has a leader epoch or a producer id that the controller has not assigned, so"
              + " the metadata may be an older copy. Waiting for the controller to skip past it.",
          handle);
    }
  }

  /** Whether the replica must neither lead nor follow in this leader epoch. */
  boolean awaitsNewEpoch() {
    return aheadOfMetadata != null;
  }

  // Leading.

  /** Prepares an elected replica for the leader's role; false if it must not take it. */
  boolean startLeading(PartitionImage image) throws IOException {
    if (awaitsNewEpoch()) {
      return false;
    }
    PartitionLog open = log.get();
    long logEnd = open.logEndOffset();
    ReplicaEvidence evidence = evidence(image);
    if (!evidence.mayLead()) {
      alerts.cannotLead(state, logEnd);
      return false;
    }
    if (open.config().tiering().enabled()
        && (state.loss().isPresent()
            || evidence.hasAcceptedLossSince(open.view().epochOfOffset(logEnd - 1)))) {
      UncheckedEnd.mark(open.directory(), logEnd); // remote storage may have what this log lacks
    }
    if (state.loss().isPresent()) {
      // While the mark still shows that this loss is the accepted one, even after a crash.
      saveHighWatermark(logEnd);
      alerts.leadsIncomplete(state, logEnd);
    } else if (evidence.isElectedWithLoss()) {
      alerts.leadsAfterLoss(image, logEnd);
    }
    if (image.replicas().size() > 1 && !state.missing().isEmpty()) {
      open.saveProducers(); // the next start won't know which of their batches were lost
      for (OffsetRange range : state.missing()) {
        // No follower could fetch past it, so nothing would be committed again.
        open.dropTornEnd(range.from(), host.nowMs());
      }
    }
    open.endCopy();
    on(new ReplicaTransition.Leads());
    return true;
  }

  /** The leader has resigned before its records with acks=1 up to this end were committed. */
  void onReplacedEarly(OffsetAndEpoch end) {
    try {
      AcknowledgedTail.mark(log.get(), end);
    } catch (IOException e) {
      LOG.warn("Can't record what {} has acknowledged: {}.", handle, FileErrors.describe(e));
    }
  }

  boolean mayLeadIncomplete(PartitionImage image) {
    return evidence(image).mayLeadIncomplete();
  }

  /** Remote storage has committed records up to this offset, so the log has lost its end. */
  void onShorterThanRemote(long remoteEnd) throws IOException {
    PartitionLog open = log.get();
    on(
        new ReplicaTransition.BehindRemote(
            new IncompleteMark(
                open.logEndOffset(),
                remoteEnd,
                open.view().sizeInBytes(),
                handle.view().leaderEpoch())));
  }

  // Following.

  /** The log agrees with the leader's up to its end. */
  void onConfirmed() throws IOException {
    if (state.mayBeOlderCopy()) {
      on(new ReplicaTransition.Confirmed());
    }
  }

  /** A follower has taken its leader's response. */
  void onFollowed() throws IOException {
    alerts.resumed();
    if (state.loss().isPresent()) {
      on(new ReplicaTransition.Followed(log.get().logEndOffset(), log.get().view().sizeInBytes()));
    }
  }

  /**
   * Sends what a replica that doesn't lead has to report.
   *
   * @return whether to call again soon
   */
  boolean report(PartitionImage image, long highWatermark) throws IOException {
    if (awaitsNewEpoch()) {
      send(image, aheadOfMetadata);
      return true;
    }
    on(new ReplicaTransition.Decided(image, host.brokerId()));
    ReplicaEvidence evidence = evidence(image);
    if (!evidence.mustReportEnd()) {
      return false;
    }
    Optional<LogEnd> end = evidence.logEnd(facts(highWatermark));
    end.ifPresent(own -> send(image, own));
    if (evidence.recovery().state() instanceof Comparison comparison) {
      alerts.awaitsComparison(image, comparison);
    } else if (image.leader() == host.brokerId()) {
      alerts.electedIncomplete(state, log.get().logEndOffset());
    }
    return true;
  }

  /**
   * Decides how the log must change for the leader's, and sends the report or sets aside the
   * records that this needs. The caller then takes the action.
   */
  Truncation judge(
      PartitionImage image,
      TruncationRules.Leaders leaders,
      long highWatermark,
      boolean isUncompared)
      throws IOException {
    PartitionLog open = log.get();
    long logEnd = open.logEndOffset();
    TruncationRules rules = new TruncationRules(host.brokerId(), state, evidence(image).recovery());
    TruncationRules.Own own =
        new TruncationRules.Own(
            open.logStartOffset(),
            logEnd,
            open.latestEpoch(),
            highWatermark,
            AcknowledgedTail.endIn(open),
            isUncompared);
    Truncation truncation = rules.decide(own, leaders);
    long from = truncation.from();
    switch (truncation.verdict()) {
      case DELETE -> {}
      case SET_ASIDE_AS_UNCOMMITTED -> setAside(from, Standing.UNCOMMITTED);
      case SET_ASIDE_AS_COMPACTED -> setAside(from, Standing.COMPACTED);
      case SET_ASIDE -> setAside(from);
      case SET_ASIDE_AS_UNREPLICATED -> {
        Path kept = setAside(from, Standing.ACKNOWLEDGED).orElse(handle.directory().path());
        alerts.hasSetAsideTail(new OffsetRange(from, logEnd), kept, image.leader());
      }
      case SET_ASIDE_AS_LOST -> {
        Path kept = setAside(from, Standing.ACKNOWLEDGED).orElse(handle.directory().path());
        saveHighWatermark(Math.max(from, leaders.start()));
        alerts.hasSetAside(new OffsetRange(from, logEnd), kept, rules, own);
      }
      case KEEP, KEEP_IN_DOUBT -> {
        ReplicaReport.Claim claim = truncation.claim();
        send(image, claim);
        alerts.keeps(
            new OffsetRange(from, logEnd), image.leader(), claim == ReplicaReport.Claim.CERTAIN);
      }
    }
    if (truncation.action() == Truncation.Action.LEAVE_ELR) {
      send(image, new LogEnd(-1, 0, LogEnd.Condition.SHORTENED, logEnd));
    } else if (truncation.offset() < own.start() || leaders.fit() == TruncationRules.Fit.OUTRUN) {
      saveHighWatermark(truncation.offset()); // committed records go, whatever the verdict
    }
    return truncation;
  }

  /** Keeps the records from this offset on for a while. Remove them from the log next. */
  void setAside(long offset) throws IOException {
    setAside(offset, Standing.UNKNOWN);
  }

  private Optional<Path> setAside(long offset, Standing standing) throws IOException {
    Optional<Path> kept = TruncatedRecords.setAside(log.get(), offset, standing, host.nowMs());
    long from = Math.max(offset, log.get().localStartOffset());
    kept.ifPresent(
        path -> LOG.warn("Set aside the records of {} from offset {} in {}.", handle, from, path));
    return kept;
  }

  // Damaged batches.

  /** Whether the repair of a damaged replica waits for a scan of this one. */
  boolean mustScan(PartitionImage image) {
    return evidence(image).mustReport(Scan.INTACT);
  }

  void onScanned(PartitionImage image, long damagedFrom) {
    scannedDamage = damagedFrom;
    Scan scan = damagedFrom >= 0 ? Scan.DAMAGED : Scan.INTACT;
    if (evidence(image).mustReport(scan)) {
      send(image, scan);
    }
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
    if (state instanceof Incomplete incomplete && !state.missing().isEmpty()) {
      long from = state.missing().get(state.missing().size() - 1).from();
      if (from >= incomplete.batchesEnd()) {
        truncateAt(from, from, image);
      }
    }
    return state.missing();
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
      log.truncate(() -> open.truncateFullyAndStartAt(open.logStartOffset()));
    } else {
      log.truncate(() -> open.truncateTo(offset));
    }
    on(new ReplicaTransition.Truncated(offset));
    log.compaction().onDamageTruncated();
  }

  private void send(PartitionImage image, ReplicaReport report) {
    host.replication().report(LogReport.of(handle.id(), image.leaderEpoch(), report));
  }

  private LogFacts facts(long highWatermark) {
    ReplicaDirectory directory = handle.directory();
    return new LogFacts(
        log.get().epochs(),
        log.get().view().logEndOffset(),
        log.get().lastBegunEpoch(),
        highWatermark,
        directory.highWatermark(handle.name()),
        directory.committedEpoch(handle.name(), handle.id().topicId()));
  }

  private ReplicaEvidence evidence(PartitionImage image) {
    ClusterImage cluster = host.replication().cluster();
    return new ReplicaEvidence(
        host.brokerId(), state, RecoveryCodec.read(cluster, handle.id(), image));
  }
}
