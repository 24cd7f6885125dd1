package milena.broker.partition;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import milena.broker.partition.FetcherCommand.Follow;
import milena.broker.partition.FetcherCommand.Position;
import milena.broker.partition.FetcherCommand.Rejected;
import milena.broker.partition.FetcherCommand.Unfollow;
import milena.broker.partition.PartitionReplica.Fetched;
import milena.broker.partition.PartitionReplica.StoreResponded;
import milena.common.OffsetRange;
import milena.log.CompactedHistory;
import milena.log.PartitionLog;
import milena.log.TieredHistory;
import milena.log.disk.DiskSpace;
import milena.log.producer.AppendCheck;
import milena.log.producer.AppendOutcome;
import milena.metadata.PartitionImage;
import milena.metadata.recovery.Truncation;
import milena.metadata.recovery.TruncationRules.Fit;
import milena.metadata.recovery.TruncationRules.Leaders;
import milena.metrics.ReplicaCount;
import milena.replication.FollowerState;
import milena.replication.FollowerState.StartAt;
import milena.replication.FollowerState.StartBehind;
import milena.replication.FollowerState.TruncateTo;
import milena.tiering.runtime.TierWork;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the follower role of a replica for one leader epoch. It appends fetched records, and
 * truncates the log where it diverges from the leader's. The replica's actor owns this object.
 */
final class FollowerRole extends ReplicaRole {
  private static final Logger LOG = LoggerFactory.getLogger(FollowerRole.class);

  /** A follower that is still behind after a response of this size has a backlog. */
  private static final int BACKLOG_RESPONSE_BYTES = 256 << 10;

  /** Lets a reassigned replica join the ISR under load, with only the newest records unflushed. */
  private static final long JOIN_AFTER_FLUSH_MS = 5_000;

  private final FollowerState state;

  /** The end of the records that a reassigned replica flushes before it shows how far it is. */
  private long copiedEnd;

  /** Whether it had caught up with {@link #copiedEnd}, so that no old records follow. */
  private boolean isCopyWhole;

  /** When it may have to flush again, if it has still not joined the ISR. */
  private long nextCopyFlushMs;

  /** Whether a reassignment is adding this replica. */
  private boolean joins;

  private boolean hasWarnedOfSpace;

  /** Null until the leader reports a gap in remote storage that this replica may fill. */
  private GapUpload gapUpload;

  /** Null unless the log has missing or damaged records before its end. */
  private FollowerRepair repair;

  /** Whether the fetchers are yet to get the position, which waits for a required fsync. */
  private boolean awaitsFlush;

  /** What the fetchers were last told. */
  private boolean fsyncs;

  /** Whether it has a fetcher for backlogs, so that no write to another partition waits for it. */
  private boolean hasBacklog;

  /**
   * Whether the log is empty, and has no leader epoch to show that its start offset belongs to the
   * leader's history. After a loss, the leader may have other records below it. Such a log fetches
   * from offset 0, so that it doesn't join the ISR just before it restarts at the leader's start.
   */
  private boolean isUncompared;

  /** The fetchers that wait for this replica's new position; two while it changes its fetcher. */
  private final List<Recipient<FetcherCommand>> waitingFetchers = new ArrayList<>();

  /**
   * Begins at the log's end and drops trailing epochs that have no records. A damaged log is
   * repaired if there is a leader to fetch from.
   */
  FollowerRole(ReplicaRole before, PartitionImage image) throws IOException {
    super(before, image);
    this.state = new FollowerState(image.leader(), image.leaderEpoch(), before.highWatermark());
    this.joins = isAdded();
    this.lastLed = null;
    PartitionLog open = log.get();
    if (hasLeader()) {
      List<OffsetRange> missing = log.recovery().truncateDamage(image);
      repair = missing.isEmpty() ? null : new FollowerRepair(this, missing);
      state.onTruncated(open.logEndOffset());
    }
    open.truncateTo(open.logEndOffset());
    isUncompared = lacksHistory();
    requireCopyFlushed(false);
    tellFetchers();
  }

  private boolean lacksHistory() {
    PartitionLog open = log.get();
    return open.latestEpoch() < 0
        && open.logEndOffset() > 0
        && open.localStartOffset() == open.logEndOffset()
        && !image.isr().contains(host.brokerId());
  }

  /** An incomplete replica that was elected follows nobody until the controller replaces it. */
  private boolean hasLeader() {
    return image.hasLeader()
        && image.leader() != host.brokerId()
        && !log.recovery().awaitsNewEpoch();
  }

  boolean isCompacted() {
    return log.get().config().compaction().enabled() || log.get().cleanup().progress().hasBegun();
  }

  private boolean isAdded() {
    return image.reassignment().adding().contains(host.brokerId());
  }

  @Override
  long highWatermark() {
    return state.highWatermark();
  }

  @Override
  long tieredEnd() {
    // The leader's remote storage may be a directory that only the leader sees.
    boolean doubtsStore = host.tier().filter(TierWork::doubtsStore).isPresent();
    return doubtsStore || hasGapToFill() ? -1 : state.tieredEnd();
  }

  private boolean hasGapToFill() {
    return state.gapToFill(log.get().localStartOffset()) != null;
  }

  private void fillGap() throws IOException {
    if (gapUpload == null && hasGapToFill()) {
      gapUpload = host.tier().map(work -> new GapUpload(this, state, work)).orElse(null);
    }
    if (gapUpload != null) {
      gapUpload.step();
    }
  }

  @Override
  void onTierTick() throws IOException {
    if (gapUpload != null) {
      gapUpload.onPauseEnded();
    }
  }

  @Override
  void onStoreResponded(StoreResponded responded) throws IOException {
    if (gapUpload != null) {
      gapUpload.onResponded(responded);
    }
  }

  @Override
  void onReconfigured() throws IOException {
    if (fsyncs != log.get().config().flush().messages() < Long.MAX_VALUE) {
      tellFetchers();
    }
    if (log.needsFlush()) {
      log.makeDurable(); // or an idle partition would withhold its topic's fsync promise
    }
  }

  @Override
  void onTieringSwitched() throws IOException {
    state.forgetTieredEnd();
    tellFetchers(); // so that the leader of an idle partition repeats what still holds
  }

  @Override
  boolean continueIn(PartitionImage decided) {
    if (decided.leader() == host.brokerId() || decided.leaderEpoch() != state.leaderEpoch()) {
      return false;
    }
    image = decided;
    joins = isAdded();
    return true;
  }

  @Override
  ReplicaRole resign(Errors error) {
    host.replication().tellFetchers(new Unfollow(handle.id()));
    if (gapUpload != null) {
      gapUpload.cancel();
    }
    return super.resign(error);
  }

  @Override
  void tellFetchers() throws IOException {
    awaitsFlush = hasLeader() && needsFlush();
    if (awaitsFlush) {
      flush();
    } else if (hasLeader()) {
      fsyncs = log.get().config().flush().messages() < Long.MAX_VALUE;
      host.replication()
          .tellFetchers(
              new Follow(
                  state.leader(),
                  handle.directory().id(),
                  fsyncs,
                  hasBacklog,
                  position(),
                  handle.replica()));
    }
  }

  @Override
  void propose() throws IOException {
    chooseFetcher(false);
    boolean wasUnconfirmed = handle.status().mayBeOlderCopy();
    handle.publisher.needsChecks(log.recovery().report(image, state.highWatermark()));
    if (wasUnconfirmed && !handle.status().mayBeOlderCopy()) {
      publish();
    }
  }

  private Position position() {
    return new Position(
        handle.id(), state.leaderEpoch(), fetchOffset(), fetchEpoch(), log.get().logStartOffset());
  }

  private int fetchEpoch() {
    return repair != null
        ? log.get().view().epochOfOffset(fetchOffset() - 1)
        : log.get().latestEpoch();
  }

  private long fetchOffset() {
    if (repair != null) {
      return repair.fetchOffset();
    }
    return isUncompared ? 0 : log.get().logEndOffset();
  }

  @Override
  void onFetched(Fetched fetched) throws IOException {
    int epoch = state.leaderEpoch();
    if (fetched.leaderEpoch() != epoch) {
      return;
    }
    PartitionLog open = log.get();
    int bytes = fetched.records().remaining();
    if (fetched.fetchOffset() == fetchOffset()
        && !(repair == null ? take(fetched, host.nowMs()) : continueRepair(fetched))) {
      fetched.fetcher().tell(new Rejected(handle.id(), epoch));
      return;
    }
    if (repair == null) {
      log.recovery().onFollowed();
    }
    handle.counter().add(ReplicaCount.REPLICATION_BYTES_IN, bytes);
    if (joins) {
      handle.counter().add(ReplicaCount.REASSIGNMENT_BYTES_IN, bytes);
    }
    handle.publisher.behind(Math.max(0, fetched.response().highWatermark() - open.logEndOffset()));
    if (handle.status().behind() == 0) {
      requireCopyFlushed(true);
    }
    waitingFetchers.add(fetched.fetcher());
    acknowledgeWhenFlushed();
    log.lowerCheckpoints();
    publish();
    log.saveStart();
    log.flushWhenDue();
    fillGap();
    chooseFetcher(bytes >= BACKLOG_RESPONSE_BYTES && handle.status().behind() > 0);
  }

  /** A follower that has had a backlog keeps its fetcher until it is in the ISR. */
  private void chooseFetcher(boolean isFarBehind) throws IOException {
    boolean wanted = (hasBacklog || isFarBehind) && !image.isr().contains(host.brokerId());
    if (wanted != hasBacklog) {
      hasBacklog = wanted;
      tellFetchers();
    }
  }

  private boolean continueRepair(Fetched fetched) throws IOException {
    boolean hasProgressed = repair.onResponse(fetched.response(), fetched.records());
    if (repair.isDone()) {
      repair = null;
      state.onTruncated(log.get().logEndOffset());
      log.recovery().onFollowed();
      propose();
    }
    return hasProgressed;
  }

  @Override
  void onForced() throws IOException {
    if (awaitsFlush) {
      tellFetchers();
    }
    if (!waitingFetchers.isEmpty()) {
      acknowledgeWhenFlushed();
    }
  }

  /**
   * The next fetch may take this replica into the ISR, which lets a reassignment erase another one.
   * That one's records may have been on disk for months.
   */
  private void requireCopyFlushed(boolean hasCaughtUp) {
    if (image.reassignment().isUnderWay()
        && !image.isr().contains(host.brokerId())
        && copiedEnd == 0
        && host.nowMs() >= nextCopyFlushMs) {
      copiedEnd = log.get().logEndOffset();
      isCopyWhole = hasCaughtUp;
    }
  }

  private boolean needsFlush() {
    if (copiedEnd > 0 && log.get().durableEnd() >= Math.min(copiedEnd, log.get().logEndOffset())) {
      copiedEnd = 0;
      nextCopyFlushMs = isCopyWhole ? host.nowMs() + JOIN_AFTER_FLUSH_MS : 0;
    }
    return copiedEnd > 0 || log.needsFlush();
  }

  private void flush() throws IOException {
    if (copiedEnd > 0) {
      log.startFlush();
    } else {
      log.makeDurable();
    }
  }

  /** The next fetch offset acknowledges the records, so it waits for a required fsync. */
  private void acknowledgeWhenFlushed() throws IOException {
    if (needsFlush()) {
      flush();
    } else {
      waitingFetchers.forEach(fetcher -> fetcher.tell(position()));
      waitingFetchers.clear();
    }
  }

  /**
   * Processes fetched data that continue the log.
   *
   * @return false when the records are damaged or don't fit the log or the disk, or the log keeps
   *     what the leader lacks
   */
  private boolean take(Fetched fetched, long nowMs) throws IOException {
    PartitionLog open = log.get();
    FollowerState.Step step =
        state.onResponse(fetched.response(), open.logEndOffset(), open::endOffsetForEpoch);
    if (!isPossible(step, fetched.response().logStart())) {
      LOG.warn(
          "Refetching {}: broker {} sent impossible offsets: {}.",
          open.name(),
          state.leader(),
          fetched.response());
      return false;
    }
    FollowerState.Response response = fetched.response();
    if (step instanceof StartBehind start && !isUncompared) {
      return startBehind(start.history(), response.tieredEnd());
    }
    if (step == FollowerState.Take.RECORDS
        && fetched.records().hasRemaining()
        && open.isOutrunBy(response.compacted().progress(), state.leaderEpoch())) {
      return refetch(fetched, nowMs);
    }
    boolean isCompared =
        step == FollowerState.Take.RECORDS
            && !isUncompared
            && response.logStart() < open.logEndOffset();
    if (isCompared) {
      return append(fetched, nowMs);
    }
    return match(leadersLog(step, response), fetched, nowMs);
  }

  /** Changes the log as the leader's requires; false if it keeps records that the leader lacks. */
  private boolean match(Leaders leaders, Fetched fetched, long nowMs) throws IOException {
    Truncation truncation =
        log.recovery().judge(image, leaders, state.highWatermark(), isUncompared);
    switch (truncation.action()) {
      case APPEND -> {
        return append(fetched, nowMs);
      }
      case LEAVE_ELR, CLAIM -> {
        return false;
      }
      case FETCH_AGAIN -> isUncompared = false;
      case TRUNCATE -> {
        // Compaction may have removed earlier records in favor of the truncated ones.
        boolean lacksRecords = truncation.offset() < log.get().cleanup().progress().compactedTo();
        truncateTo(truncation.offset());
        if (lacksRecords && !image.isCandidate(host.brokerId())) {
          return refetch(fetched, nowMs);
        }
      }
      case RESTART -> restartAt(truncation.offset(), leaders.fit());
    }
    return true;
  }

  private boolean refetch(Fetched fetched, long nowMs) throws IOException {
    FollowerState.Response response = fetched.response();
    long end = log.get().logEndOffset();
    Leaders leaders = new Leaders(response.logStart(), response.highWatermark(), Fit.OUTRUN, end);
    return match(leaders, fetched, nowMs);
  }

  private Leaders leadersLog(FollowerState.Step step, FollowerState.Response response) {
    if (step instanceof TruncateTo truncate) {
      // A leader that has learned its epochs from compacted batches counts emptied ones to the
      // last.
      long committed = Math.min(response.highWatermark(), state.highWatermark());
      long gapEnd = isCompacted() ? Math.min(response.diverging().offset(), committed) : 0;
      return new Leaders(
          response.logStart(), response.highWatermark(), Fit.DIVERGES, truncate.offset(), gapEnd);
    }
    Fit fit = step instanceof StartAt ? Fit.OUT_OF_RANGE : Fit.AGREES;
    return new Leaders(
        response.logStart(), response.highWatermark(), fit, log.get().logEndOffset());
  }

  private void truncateTo(long offset) throws IOException {
    PartitionLog open = log.get();
    long end = open.logEndOffset();
    log.truncate(() -> open.truncateTo(offset));
    isUncompared = lacksHistory();
    LOG.info(
        "Truncated {} from {} to {} to match broker {}, the leader in epoch {}; the high watermark"
            + " was {}.",
        open.name(),
        end,
        open.logEndOffset(),
        state.leader(),
        state.leaderEpoch(),
        state.highWatermark());
    state.onTruncated(open.logEndOffset());
  }

  private void restartAt(long offset, Fit fit) throws IOException {
    PartitionLog open = log.get();
    if (fit == Fit.OUTRUN) {
      LOG.info(
          "Fetching all of {} again: after compaction, its leader, broker {}, can't continue it at"
              + " offset {}.",
          open.name(),
          state.leader(),
          open.logEndOffset());
    } else if (open.logStartOffset() < open.logEndOffset()) {
      LOG.warn(
          "Deleting offsets {} to {} of {}: the log of its leader, broker {}, starts at {}.",
          open.logStartOffset(),
          open.logEndOffset(),
          open.name(),
          state.leader(),
          offset);
    }
    isUncompared = false;
    state.onTruncated(0); // or an error in between would look like vanished files
    open.truncateFullyAndStartAt(offset);
    state.onStartedAt(offset);
  }

  private boolean append(Fetched fetched, long nowMs) throws IOException {
    PartitionLog open = log.get();
    log.recovery().onConfirmed();
    // Before the append: an empty log may start within the leader's first batch.
    open.raiseLogStart(fetched.response().logStart());
    if (!hasRoomFor(fetched.records().remaining())) {
      awaitSpace(fetched.response());
      return false;
    }
    CompactedHistory compacted = fetched.response().compacted();
    AppendOutcome outcome =
        open.appendAsFollower(fetched.records(), compacted, state.leaderEpoch(), nowMs);
    if (outcome instanceof AppendOutcome.Rejected rejected) {
      LOG.warn(
          "Refetching {}: broker {} sent unusable records: {}.",
          open.name(),
          state.leader(),
          rejected.message());
      return false;
    }
    open.writeStaged();
    state.onTaken(fetched.response().highWatermark(), open.logEndOffset());
    return true;
  }

  private boolean isPossible(FollowerState.Step step, long leaderStart) {
    if (step instanceof StartBehind start) {
      return start.history().localStart() <= AppendCheck.OFFSET_MAX;
    } else if (step instanceof StartAt || isUncompared) {
      return leaderStart >= 0 && leaderStart <= AppendCheck.OFFSET_MAX;
    }
    return step instanceof TruncateTo truncate
        ? truncate.offset() >= 0
        : leaderStart <= log.get().logEndOffset();
  }

  /**
   * @param listedEnd where remote storage ended in the leader's new listing; -1 if that has failed
   */
  private boolean startBehind(TieredHistory history, long listedEnd) throws IOException {
    PartitionLog open = log.get();
    if (history.epochs().epochOf(open.logEndOffset() - 1) >= 0) {
      log.recovery().onConfirmed(); // the leader would have reported a divergence
      publish();
    }
    fillGap();
    if (gapUpload != null && gapUpload.hasLastCopy()) {
      return false;
    }
    long end = open.logEndOffset();
    boolean started = false;
    handle.counter().one(ReplicaCount.BEHIND_TIER);
    try {
      // With older settings than the leader's, this log would assume that tiering is off.
      boolean isCurrent = host.settings().isCurrent(host.nowMs());
      if (isCurrent && open.config().tiering().enabled() && history.localStart() >= end) {
        if (hasGapToFill() || listedEnd < end) {
          log.recovery().setAside(open.localStartOffset()); // remote storage may lack it
        }
        log.truncate(() -> open.restartBehind(history));
        state.onStartedAt(history.localStart());
        started = true;
        LOG.info(
            "{} continues at offset {} instead of {}: the earlier records are in remote storage.",
            open.name(),
            history.localStart(),
            end);
      }
    } finally {
      handle.counter().add(ReplicaCount.BEHIND_TIER_FAILED, started ? 0 : 1);
    }
    return started;
  }

  private boolean hasRoomFor(int bytes) {
    DiskSpace.Writer writer =
        Topic.isInternal(handle.name().topic())
            ? DiskSpace.Writer.COORDINATOR
            : DiskSpace.Writer.FOLLOWER;
    if (joins && !image.isr().contains(host.brokerId())) {
      writer = DiskSpace.Writer.MOVE;
    }
    return bytes == 0 || handle.directory().space().admit(writer, bytes);
  }

  /** Retention and DeleteRecords need the leader's offsets to free this disk. */
  private void awaitSpace(FollowerState.Response response) throws IOException {
    PartitionLog open = log.get();
    if (joins
        && !hasWarnedOfSpace
        && !handle.directory().space().hasRoomFor(DiskSpace.Writer.MOVE, 0)) {
      hasWarnedOfSpace = true;
      LOG.warn(
          "The move of {} waits, because {} is nearly full. Free space there, or cancel the reassignment.",
          open.name(),
          handle.directory().path());
    }
    boolean hasNewStart = open.logStartOffset() > handle.view().log().logStartOffset();
    state.onTaken(response.highWatermark(), open.logEndOffset());
    handle.publisher.behind(Math.max(0, response.highWatermark() - open.logEndOffset()));
    publish();
    log.saveStart();
    if (hasNewStart) {
      tellFetchers();
    }
  }
}
