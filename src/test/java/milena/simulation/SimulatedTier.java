package milena.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import milena.common.OffsetRange;
import milena.common.config.LogConfig.Tiering;
import milena.log.MemoryLog;
import milena.log.RetentionPlan;
import milena.log.TieredHistory;
import milena.log.segment.LeaderEpochs;
import milena.log.segment.SegmentFacts;
import milena.metadata.ClusterImage;
import milena.record.RecordBatch;
import milena.replication.LeaderState;
import milena.replication.SettingsLease;
import milena.tier.LocalLog;
import milena.tier.Resumption;
import milena.tier.SegmentChain;
import milena.tier.StoredSegment;
import milena.tier.TierResult;
import milena.tier.TierState;
import milena.tier.TierTask;

/**
 * A replica's segments in a tiered world, and the shell around the real {@link TierState} and
 * {@link RetentionPlan}.
 */
final class SimulatedTier {
  private record Facts(long baseOffset, long nextOffset, long lastUsedMs) implements SegmentFacts {
    @Override
    public int size() {
      return (int) (nextOffset - baseOffset);
    }
  }

  private final ReplicationWorld world;
  private final SimulatedTiering tiering;
  private final SimulatedReplica replica;
  private final MemoryLog log;

  /** Each replica rolls its segments at other offsets. */
  private final int segmentRecords;

  /** {@code follower.fetch.last.tiered.offset.enable} */
  final boolean skipsCopied;

  private SimulatedCalls calls;

  /** Whether an object is being deleted. A later state starts nothing before that has ended. */
  private boolean isDeleting;

  /** Null while the replica doesn't lead. */
  private TierState state;

  private SettingsLease lease;

  /** As the tier mark's; it survives a crash. */
  private int tierEpoch;

  /** The follower's gap, how far it has uploaded that, and whether an upload runs. */
  private OffsetRange gap;

  private long gapUploadedEnd;
  private long gapUploadedMs;
  private boolean isFillingGap;

  SimulatedTier(ReplicationWorld world, SimulatedReplica replica) {
    this.world = world;
    this.tiering = world.tiering;
    this.replica = replica;
    this.log = replica.log;
    this.segmentRecords = 5 + world.random().nextInt(80);
    this.skipsCopied = world.random().nextBoolean();
  }

  /** The broker has started. */
  void open() {
    if (tiering.bug == TierBug.RESTART_AT_THE_LOCAL_START) {
      log.leaveTier();
    }
    state = null;
    isDeleting = false;
    isFillingGap = false;
    lease = new SettingsLease();
    calls = new SimulatedCalls(world, replica);
    tick();
  }

  /** A wiped replica is about to lead. A real one waits for these calls, and serves nothing. */
  void resume(int leaderEpoch) {
    if (!tiering.operator.wipes
        || log.end() > 0
        || tiering.bug == TierBug.START_EMPTY_AFTER_A_WIPE) {
      return;
    }
    SimulatedStore store = store();
    LocalLog empty =
        new LocalLog(
            new LocalLog.Offsets(0, 0, 0, 0, 0, 0, 0),
            LeaderEpochs.EMPTY,
            List.of(),
            0,
            tiering.retention(image()),
            settings(),
            -1);
    try {
      Resumption.of(store.list(), each -> store.get(each).epochs(), empty, 0, leaderEpoch)
          .ifPresent(plan -> restartBehind(plan.history(false)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void restartBehind(TieredHistory history) {
    if (history.localStart() == history.logStart()) {
      log.restartAt(history.logStart());
      return;
    }
    List<ByteBuffer> batches = new ArrayList<>();
    long next = history.logStart();
    while (next < history.localStart()) {
      long offset = next;
      StoredSegment holder =
          store().intact().stream()
              .filter(each -> each.baseOffset() <= offset && offset < each.nextOffset())
              .filter(
                  each ->
                      RecordBatch.at(store().get(each).batches().get(0), 0).baseOffset() <= offset)
              .max(Comparator.comparingInt(StoredSegment::leaderEpoch))
              .orElse(null);
      if (holder == null) {
        // Records were deleted, and that is not noted yet. A log in memory can't have a gap.
        restartBehind(
            new TieredHistory(offset + 1, history.localStart(), history.epochs(), List.of()));
        return;
      }
      store().get(holder).batches().stream()
          .filter(batch -> RecordBatch.at(batch, 0).lastOffset() >= offset)
          .forEach(batches::add);
      next = holder.nextOffset();
    }
    log.restartBehind(new MemoryLog.History(history, batches));
  }

  void lead(int leaderEpoch) {
    followTierEpoch();
    state = new TierState(leaderEpoch, tiering.settleMs());
    tiering.invariants.leads(replica, leaderEpoch);
    calls.later(0, this::step);
  }

  void resign() {
    state = null;
    gap = null;
  }

  void pauseUntil(long worldMs) {
    calls.pauseUntil(worldMs);
  }

  SimulatedStore store() {
    return calls.store;
  }

  SegmentChain chain() {
    return state == null ? SegmentChain.UNLISTED : state.chain();
  }

  Tiering settings() {
    return tiering.settings(image());
  }

  private ClusterImage image() {
    return world.broker(replica.id).image();
  }

  private long confirmedMs() {
    long nowMs = tiering.wallMs();
    return tiering.bug == TierBug.EXPIRE_WHILE_ISOLATED ? nowMs : lease.confirmedMs(nowMs);
  }

  private void followTierEpoch() {
    int epoch = SimulatedTiering.tierEpoch(image());
    if (epoch > tierEpoch && tiering.bug != TierBug.MISS_A_SWITCH) {
      tierEpoch = epoch;
      tiering.invariants.switchedOff(log.localStart());
      leave();
    }
  }

  /** Whether the follower may discard its log, and start where the leader's disk does. */
  boolean mayStartBehind() {
    followTierEpoch();
    fillGap();
    return settings().enabled() && confirmedMs() >= 0 && nextOfGap() == null;
  }

  /** The gap in the store whose records this follower may have; null for none. */
  OffsetRange gapToFill() {
    return replica.follower() == null ? null : replica.follower().gapToFill(log.localStart());
  }

  private void fillGap() {
    OffsetRange wanted = settings().copies() ? gapToFill() : null;
    if (wanted != null && (!wanted.equals(gap) || tiering.wallMs() - gapUploadedMs > 900_000)) {
      gapUploadedEnd = wanted.from();
    }
    gap = wanted;
    LocalLog.Segment next = nextOfGap();
    if (next != null && !isFillingGap && tiering.bug != TierBug.DELETE_THE_GAPS_LAST_COPY) {
      isFillingGap = true;
      calls.call(
          new TierTask.Copy(next),
          replica.follower().leaderEpoch(),
          result -> {
            isFillingGap = false;
            if (result instanceof TierResult.Copied && wanted.equals(gap)) {
              gapUploadedEnd = next.nextOffset();
              gapUploadedMs = tiering.wallMs();
            }
          });
    }
  }

  private LocalLog.Segment nextOfGap() {
    return gap == null
        ? null
        : closed().stream()
            .filter(
                each ->
                    Math.max(gapUploadedEnd, each.baseOffset())
                        < Math.min(gap.to(), each.nextOffset()))
            .filter(each -> each.nextOffset() <= replica.highWatermark())
            .findFirst()
            .orElse(null);
  }

  private void tick() {
    long sequence = world.quorum.image().lastSequence();
    lease.onHeartbeat(tiering.wallMs(), sequence, image().lastSequence(), tiering.leaseMs());
    followTierEpoch();
    fillGap();
    List<Long> bases = log.segmentBases();
    if (log.end() - bases.get(bases.size() - 1) >= segmentRecords) {
      log.roll();
    }
    if (world.random().nextBoolean()) {
      log.saveStart();
    }
    if (world.random().nextBoolean() && confirmedMs() >= 0) {
      applyRetention();
    }
    step();
    calls.later(10 + world.random().nextInt(60), this::tick);
  }

  private void applyRetention() {
    List<Facts> segments = segments();
    long committed = replica.highWatermark();
    boolean keepsAll = gapToFill() != null && tiering.bug != TierBug.DELETE_THE_GAPS_LAST_COPY;
    long tieredEnd =
        tiering.bug == TierBug.DELETE_UNCOPIED ? committed : keepsAll ? -1 : replica.tieredEnd();
    var offsets = new RetentionPlan.Offsets(log.start(), log.end(), committed, tieredEnd);
    RetentionPlan plan;
    try {
      plan = RetentionPlan.of(segments, tiering.config(image()), offsets, confirmedMs());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (!plan.isEmpty()) {
      long end = segments.get(plan.segmentCount() - 1).nextOffset();
      if (!settings().enabled()) {
        raiseStart(end);
      }
      world.trace("%s deletes its segments below %d", replica, end);
      tiering.invariants.leavesToStore(replica, log.localStart(), end);
      tiering.invariants.deletesLocally(replica, log.localStart(), end);
      log.deleteSegments(plan.segmentCount());
    }
  }

  /** Tiering is off: the replica gives up what only the store has. */
  void leave() {
    replica.raiseStart(log.localStart());
    log.leaveTier();
  }

  private void raiseStart(long start) {
    if (start > log.start()) {
      world.trace("%s raises its log start to %d", replica, start);
      tiering.invariants.raisesStart(replica, start);
      replica.raiseStart(start);
    }
  }

  private void step() {
    if (state == null) {
      return;
    }
    LocalLog local = localLog();
    long start = state.logStart(local, tiering.wallMs());
    if (tiering.bug == TierBug.SKIP_THE_GAP && state.hasGap()) {
      start = log.localStart();
    }
    if (start > log.start()) {
      raiseStart(start);
      local = localLog();
    }
    if (!isDeleting) {
      state.next(local, tiering.wallMs()).ifPresent(this::begin);
    }
    tiering.invariants.published(replica);
  }

  private void begin(TierTask task) {
    isDeleting = deletes(task);
    TierState asking = state;
    int leaderEpoch = replica.leader().leaderEpoch();
    world.trace("%s begins %s", replica, task);
    calls.call(task, leaderEpoch, result -> onResult(asking, task, result));
  }

  private static boolean deletes(TierTask task) {
    return task instanceof TierTask.Delete || task instanceof TierTask.Forget;
  }

  private void onResult(TierState asking, TierTask task, TierResult result) {
    isDeleting &= !deletes(task);
    if (asking == state) {
      state.onResult(result, localLog(), tiering.wallMs());
    }
    step();
  }

  private List<Facts> segments() {
    List<Long> bases = log.segmentBases();
    List<Facts> segments = new ArrayList<>();
    for (int i = 0; i < bases.size(); i++) {
      long base = bases.get(i);
      long next = i + 1 < bases.size() ? bases.get(i + 1) : log.end();
      long newestMs = next == base ? 0 : log.entries(next - 1, next).get(0).timestampMs();
      segments.add(new Facts(base, next, newestMs));
    }
    return segments;
  }

  /** The segments but the last. */
  List<LocalLog.Segment> closed() {
    List<LocalLog.Segment> closed = new ArrayList<>();
    for (Facts each : segments().subList(0, log.segmentBases().size() - 1)) {
      closed.add(
          new LocalLog.Segment(each.baseOffset, each.nextOffset, each.lastUsedMs, each.size()));
    }
    return closed;
  }

  private LocalLog localLog() {
    LeaderState leader = replica.leader();
    long committed = replica.highWatermark();
    List<LocalLog.Segment> closed = closed();
    long firstUncounted =
        log.segmentBases().get(tiering.bug == TierBug.COUNT_COPIES_TWICE ? 0 : closed.size());
    return new LocalLog(
        new LocalLog.Offsets(
            log.start(),
            log.savedStart(),
            leader.lowWatermark(log.start()),
            leader.inSyncLogStart(log.start()),
            log.localStart(),
            tiering.bug == TierBug.COPY_UNCOMMITTED ? log.end() : committed,
            committed),
        tiering.bug == TierBug.TRUST_ANY_HISTORY ? LeaderEpochs.EMPTY : log.epochs(),
        closed,
        log.end() - firstUncounted,
        tiering.retention(image()),
        settings(),
        confirmedMs());
  }
}
