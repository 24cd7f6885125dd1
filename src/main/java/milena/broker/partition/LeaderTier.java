package milena.broker.partition;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import milena.broker.partition.PartitionReplica.StoreAnswered;
import milena.broker.partition.PartitionReplica.Tick;
import milena.broker.tier.work.StoreCall;
import milena.broker.tier.work.TierTroubles;
import milena.broker.tier.work.TierWork;
import milena.common.config.LogConfig;
import milena.log.ClosedSegment;
import milena.log.LogView;
import milena.log.PartitionLog;
import milena.replication.LeaderState;
import milena.tier.LocalLog;
import milena.tier.SegmentChain;
import milena.tier.TierResult;
import milena.tier.TierState;
import milena.tier.TierTask;
import milena.tier.TieredPartition;

/**
 * Carries out what a leader's {@link TierState} decides. Its calls to the store run on the threads
 * of {@link TierWork} and only read the log, so nothing waits for them: not a deletion, a move or a
 * stop. Part of the {@link LeaderRole}, and owned by the replica's actor.
 */
final class LeaderTier {
  private final LeaderRole role;
  private final LeaderState leader;
  private final TierWork work;
  private final TieredPartition partition;
  private final TierState state;
  private final TierTroubles troubles;

  /** The running call, or null; its task; and the log as it was opened and set when it began. */
  private StoreCall call;

  private TierTask task;
  private PartitionLog taskLog;
  private LogConfig.Tiering taskSettings;

  /** The task whose failure stands on the board of problems; null for none. */
  private TierTask failed;

  private long wakeAtMs = Long.MAX_VALUE;

  LeaderTier(LeaderRole role, LeaderState leader, TierWork work) {
    this.role = role;
    this.leader = leader;
    this.work = work;
    ReplicaHandle handle = role.handle;
    this.partition =
        new TieredPartition(handle.name().topic(), handle.id().topicId(), handle.id().partition());
    this.state = new TierState(leader.leaderEpoch(), work.settleMs());
    this.troubles = work.troublesOf(partition);
  }

  /** Ends a call that the new settings no longer want, and looks what they want. */
  void onReconfigured() {
    LogConfig.Tiering now = role.log.get().config().tiering();
    if (call != null
        && (now.enabled() != taskSettings.enabled()
            || task instanceof TierTask.Copy && !now.copies())) {
      call.cancel();
    }
    role.handle.replica().tell(Tick.TIER);
  }

  /** Rolls an old active segment, so that the records of an idle partition are copied, too. */
  void onTick() throws IOException {
    role.write();
    if (role.log.get().rollForTier(role.host.nowMs())) {
      role.publish();
      role.log.flushWhenDue();
    }
    if (work.hasNewDamage(partition)) {
      state.onDamageSuspected(read(), role.host.nowMs());
    }
    step();
  }

  void onAnswered(StoreAnswered answered) throws IOException {
    if (answered.call() != call) {
      step(); // an earlier role's, for which this one may have waited
      return;
    }
    if (answered.result() instanceof TierResult.Failed) {
      long nextOffset = task instanceof TierTask.Copy copy ? copy.segment().nextOffset() : -1;
      // After a move to another directory, the files that a copy reads are gone.
      if (taskLog == role.log.get() && troubles.failed(call, nextOffset)) {
        failed = task;
      }
    } else if (failed != null && failed.getClass() == task.getClass()) {
      endFailure();
    }
    if (answered.result() instanceof TierResult.Listed listed && !state.chain().isListed()) {
      troubles.listed(listed.listing(), leader.leaderEpoch(), role.log.get().view().epochs());
    }
    call = null;
    taskLog = null;
    state.onResult(answered.result(), read(), role.host.nowMs());
    step();
  }

  /** Raises the log start, publishes the chain, and starts the next task. */
  void step() throws IOException {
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
    report(local);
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
    LocalLog.Offsets offsets =
        new LocalLog.Offsets(
            view.logStartOffset(),
            role.log.savedStart(),
            leader.lowWatermark(view.logStartOffset()),
            view.localStartOffset(),
            open.lastStableOffset(leader.highWatermark()),
            leader.highWatermark());
    LogConfig config = open.config();
    return new LocalLog(
        offsets, view.epochs(), closed, activeBytes, config.retention(), config.tiering());
  }

  private void start(TierTask next) {
    task = next;
    taskLog = role.log.get();
    taskSettings = taskLog.config().tiering();
    if (next instanceof TierTask.Copy copy) {
      ClosedSegment segment =
          taskLog.view().closedSegments().stream()
              .filter(each -> each.baseOffset() == copy.segment().baseOffset())
              .findFirst()
              .orElseThrow();
      call = work.copy(partition, segment, leader.leaderEpoch(), this::answer);
    } else {
      call = work.start(partition, next, this::answer);
    }
  }

  /** Called on any thread. */
  private void answer(StoreCall ended, TierResult result) {
    role.handle.replica().tell(new StoreAnswered(ended, result));
  }

  private void report(LocalLog local) {
    role.handle.tierSizes = state.isDone() ? null : state.sizes(local);
    if (state.hasGap()) {
      troubles.gap(state.chain(), local.offsets().localStart());
    } else {
      troubles.noGap();
    }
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

  /** The leader epoch ends. What the running call still does, the next leader's list shows. */
  void resign() {
    if (call != null) {
      call.cancel();
      if (task instanceof TierTask.Delete || task instanceof TierTask.Forget) {
        role.handle.lateDeletion = call;
      }
    }
    troubles.noGap();
    troubles.noFailure();
    role.handle.stored = SegmentChain.UNLISTED;
    role.handle.tierSizes = null;
  }
}
