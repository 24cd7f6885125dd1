package milena.broker.partition;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import milena.broker.partition.NewestSettings.Confirmed;
import milena.broker.partition.PartitionReplica.SkipGap;
import milena.broker.partition.PartitionReplica.StoreResponded;
import milena.broker.partition.PartitionReplica.Tick;
import milena.common.OffsetRange;
import milena.common.config.LogConfig;
import milena.log.ClosedSegment;
import milena.log.LogView;
import milena.log.PartitionLog;
import milena.log.segment.LeaderEpochs;
import milena.replication.LeaderState;
import milena.tiering.core.FollowersAwaitingListing;
import milena.tiering.core.LocalLog;
import milena.tiering.core.SegmentChain;
import milena.tiering.core.TierResult;
import milena.tiering.core.TierState;
import milena.tiering.core.TierTask;
import milena.tiering.core.TieredPartition;
import milena.tiering.core.UploadStall;
import milena.tiering.runtime.StoreCall;
import milena.tiering.runtime.TierAlerts;
import milena.tiering.runtime.TierWork;
import org.apache.kafka.common.protocol.Errors;

/**
 * Executes the uploads, deletions and listings that a leader's {@link TierState} decides on. The
 * calls to remote storage run on the threads of {@link TierWork} and only read the log, so they
 * never delay a deletion, a move or a shutdown. The replica's actor owns this part of the {@link
 * LeaderRole}.
 */
final class LeaderTier implements LeaderRole.Tier {
  private final LeaderRole role;
  private final LeaderState leader;
  private final TierWork work;
  private final TieredPartition partition;
  private final TierState state;
  private final TierAlerts troubles;
  private final RemoteEndCheck endCheck;
  private final UploadStall stall = new UploadStall();
  private final FollowersAwaitingListing listingWaits = new FollowersAwaitingListing();

  /** The running call, or null; its task; and the log as it was opened and set when it began. */
  private StoreCall call;

  private TierTask task;
  private long taskBeganMs;
  private PartitionLog taskLog;
  private LogConfig.Tiering taskSettings;

  /** The task whose failure is reported as a problem; null for none. */
  private TierTask failed;

  /** When the listing began whose result is not published yet; -1 for none. */
  private long listingBeganMs = -1;

  private long wakeAtMs = Long.MAX_VALUE;

  /** The log start that the ISR has yet to take; -1 for none. */
  private long awaitedStart = -1;

  /** Set on any thread when a gap was bridged. */
  private volatile boolean isListingOutdated;

  LeaderTier(LeaderRole role, LeaderState leader, TierWork work) throws IOException {
    this.role = role;
    this.leader = leader;
    this.work = work;
    this.partition = role.handle.tiered();
    this.state = new TierState(leader.leaderEpoch(), work.settleMs());
    this.troubles = work.troublesOf(partition);
    this.endCheck = new RemoteEndCheck(role, leader.leaderEpoch(), work, troubles);
    role.handle.publisher.listingWaits(listingWaits);
  }

  @Override
  public boolean holdsPartition() {
    return endCheck.holdsPartition();
  }

  @Override
  public boolean hasRestartedLog() {
    return endCheck.hasRestartedLog();
  }

  @Override
  public boolean hasFoundLoss() {
    return endCheck.hasFoundLoss();
  }

  /** Cancels a call that the new settings no longer allow, and schedules the next step. */
  @Override
  public void onReconfigured() {
    LogConfig.Tiering now = role.log.get().config().tiering();
    if (!now.enabled()) {
      endCheck.end();
    }
    if (call != null
        && (now.enabled() != taskSettings.enabled()
            || task instanceof TierTask.Copy && !now.copies())) {
      call.cancel();
    }
    role.handle.replica().tell(Tick.TIER);
  }

  /** Rolls an old active segment, so that the records of an idle partition are uploaded, too. */
  @Override
  public void onTick() throws IOException {
    role.write();
    if (role.log.get().rollForTier(role.host.nowMs())) {
      role.publish();
      role.log.flushWhenDue();
    }
    if (work.hasNewDamage(partition)) {
      state.onDamageSuspected(read(), role.host.nowMs());
    }
    if (isListingOutdated || listingWaits.isListingAwaited(role.host.nowMs())) {
      isListingOutdated = false;
      state.listNow(read(), role.host.nowMs());
    }
    step();
  }

  /** A follower has reported its log start. */
  @Override
  public void onFollowerFetched() {
    if (awaitedStart >= 0 && leader.inSyncLogStart(awaitedStart) >= awaitedStart) {
      awaitedStart = -1;
      role.handle.replica().tell(Tick.TIER);
    }
  }

  /** Bridges the offsets if they are a gap, so that consumers pass over them. */
  @Override
  public void skipGap(SkipGap skip) {
    OffsetRange gap = skip.gap();
    if (!state.chain().gaps().contains(gap)) {
      skip.response().complete(Errors.OFFSET_OUT_OF_RANGE);
      return;
    }
    // Like the gap, the bridge expires with the segment after it.
    long newestMs =
        state
            .chain()
            .holding(gap.to())
            .map(next -> next.segment().newestMs())
            .orElse(role.host.nowMs());
    LeaderEpochs known = role.log.get().view().epochs().truncatedTo(gap.to());
    LeaderEpochs epochs = known.latest() < 0 ? known.with(0, gap.from()) : known;
    work.bridge(partition, gap, epochs, newestMs)
        .whenComplete(
            (isBridged, failure) -> {
              isListingOutdated = true;
              role.handle.replica().tell(Tick.TIER);
              skip.response()
                  .complete(
                      failure != null
                          ? Errors.KAFKA_STORAGE_ERROR
                          : isBridged ? Errors.NONE : Errors.POLICY_VIOLATION);
            });
  }

  @Override
  public void onResponded(StoreResponded responded) throws IOException {
    if (endCheck.isItsCall(responded)) {
      onResult(endCheck.onResponded(responded.result()));
      return;
    }
    if (responded.call() != call) {
      step(); // the call of an earlier role, for which this role may have waited
      return;
    }
    if (responded.result() instanceof TierResult.Failed failure) {
      if (failure.damaged()) {
        role.handle.suspectDamage();
      }
      long nextOffset = task instanceof TierTask.Copy copy ? copy.segment().nextOffset() : -1;
      // After a move to another directory, the files that an upload reads are gone.
      if (taskLog == role.log.get() && troubles.failed(call, nextOffset)) {
        failed = task;
      }
    } else if (failed != null && failed.getClass() == task.getClass()) {
      endFailure();
    }
    call = null;
    taskLog = null;
    boolean isListing = task instanceof TierTask.ListAll;
    listingBeganMs = isListing ? taskBeganMs : listingBeganMs;
    onResult(isListing ? endCheck.onListing(responded.result(), read()) : responded.result());
    if (listingBeganMs >= 0 && !(call != null && task instanceof TierTask.ReadEpochs)) {
      listingWaits.onListingEnded(
          listingBeganMs, !(responded.result() instanceof TierResult.Failed));
      listingBeganMs = -1;
    }
  }

  private void onResult(TierResult result) throws IOException {
    if (result != null) {
      state.onResult(result, read(), role.host.nowMs());
      step();
    }
  }

  /** Raises the log start, publishes the chain, and starts the next task. */
  @Override
  public void step() throws IOException {
    long nowMs = role.host.nowMs();
    LocalLog local = read();
    boolean raised = role.log.get().raiseLogStart(state.logStart(local, nowMs));
    if (raised) {
      local = read();
    }
    TierTask next = role.handle.lateDeletion == null ? state.next(local, nowMs).orElse(null) : null;
    if (raised || !state.chain().isSameAs(role.handle.stored)) {
      role.handle.stored = state.chain();
      role.publish();
    }
    role.log.saveStart();
    if (next != null) {
      start(next);
    }
    report(local, nowMs);
    awaitedStart = local.isStartReplicated() ? -1 : local.offsets().logStart();
    long atMs = state.wakeAtMs(nowMs);
    if (atMs != wakeAtMs && atMs != Long.MAX_VALUE) {
      role.timers.tier(atMs - nowMs);
    }
    wakeAtMs = atMs;
  }

  private LocalLog read() throws IOException {
    PartitionLog open = role.log.get();
    LogView view = open.view();
    List<LocalLog.Segment> closed = new ArrayList<>();
    long activeBytes = view.sizeInBytes();
    for (ClosedSegment each : view.closedSegments()) {
      closed.add(
          new LocalLog.Segment(
              each.baseOffset(), each.nextOffset(), each.newestMs(), each.sizeInBytes()));
      activeBytes -= each.sizeInBytes();
    }
    LogConfig config = open.config();
    long localStart = view.localStartOffset();
    if (config.tiering().enabled() && !closed.isEmpty()) {
      // Segments that were lost before tiering began are a gap, which no upload of this log closes.
      localStart = Math.max(localStart, closed.get(0).baseOffset());
    }
    LocalLog.Offsets offsets =
        new LocalLog.Offsets(
            view.logStartOffset(),
            role.log.savedStart(),
            leader.lowWatermark(view.logStartOffset()),
            leader.inSyncLogStart(view.logStartOffset()),
            localStart,
            open.lastStableOffset(leader.highWatermark()),
            leader.highWatermark(),
            expirableEnd());
    return new LocalLog(
        offsets,
        view.epochs(),
        closed,
        activeBytes,
        config.retention(),
        config.tiering(),
        confirmSettings().map(Confirmed::asOfMs).orElse(-1L));
  }

  /** Until a listing is published, the due offset doesn't cover remote storage. */
  private long expirableEnd() {
    DueOffset due = role.log.due(leader.highWatermark());
    return due.hasDelay() && !role.handle.stored.isListed()
        ? 0
        : Math.min(leader.highWatermark(), due.offset());
  }

  /** Any thread. */
  private Optional<Confirmed> confirmSettings() {
    return role.host.settings().confirm(role.host.nowMs());
  }

  private void start(TierTask next) {
    task = next;
    taskBeganMs = role.host.nowMs();
    taskLog = role.log.get();
    taskSettings = taskLog.config().tiering();
    if (next instanceof TierTask.Copy copy) {
      ClosedSegment segment =
          taskLog.view().closedSegments().stream()
              .filter(each -> each.baseOffset() == copy.segment().baseOffset())
              .findFirst()
              .orElseThrow();
      call = work.copy(partition, segment, leader.leaderEpoch(), role.handle::respond);
    } else {
      call =
          work.start(
              partition, next, () -> confirmSettings().map(Confirmed::image), role.handle::respond);
    }
  }

  private void report(LocalLog local, long nowMs) {
    role.handle.publisher.tierSizes(state.isDone() ? null : state.sizes(local));
    troubles.gaps(state.chain().gaps());
    boolean isUploading = call != null && task instanceof TierTask.Copy;
    LocalLog.Segment stalled = stall.follow(state.chain(), local, isUploading, nowMs);
    troubles.stalled(failed == null ? stalled : null, local.offsets().stable());
    if (failed instanceof TierTask.Copy copy
        && (!local.tiering().copies()
            || state.chain().tieredEnd() >= copy.segment().nextOffset())) {
      endFailure();
    }
  }

  private void endFailure() {
    failed = null;
    troubles.noFailure();
  }

  /** Ends the leader epoch. The next leader's listing shows any late effect of the running call. */
  @Override
  public void resign() {
    if (call != null) {
      call.cancel();
      if (task instanceof TierTask.Delete || task instanceof TierTask.Forget) {
        role.handle.lateDeletion = call;
      }
    }
    endCheck.end();
    troubles.resign();
    role.handle.stored = SegmentChain.UNLISTED;
    role.handle.publisher.tierSizes(null);
    role.handle.publisher.listingWaits(null);
  }
}
