package milena.broker.partition;

import java.io.IOException;
import milena.broker.partition.FetcherCommand.Follow;
import milena.broker.partition.FetcherCommand.Position;
import milena.broker.partition.FetcherCommand.Rejected;
import milena.broker.partition.FetcherCommand.Unfollow;
import milena.broker.partition.PartitionReplica.Fetched;
import milena.broker.partition.PartitionReplica.StoreAnswered;
import milena.broker.tier.work.TierWork;
import milena.log.PartitionLog;
import milena.log.TieredHistory;
import milena.log.disk.DiskSpace;
import milena.log.producer.AppendOutcome;
import milena.log.producer.AppendOutcome.Refused;
import milena.metadata.PartitionImage;
import milena.metadata.decision.ReplicaEvidence.Cut;
import milena.metrics.ReplicaCount;
import milena.replication.FollowerState;
import milena.replication.FollowerState.StartAt;
import milena.replication.FollowerState.StartBehind;
import milena.replication.FollowerState.TruncateTo;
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

  private final FollowerState state;

  /** Whether a reassignment is adding this replica. */
  private boolean joins;

  /** Null until the leader reports a gap in remote storage that this replica may fill. */
  private GapUpload gapUpload;

  /** The fetcher that waits for this replica's new position; null for none. */
  private Recipient<FetcherCommand> waitingFetcher;

  /**
   * Begins at the log's end and drops trailing epochs that have no records. A damaged log is
   * truncated at the damage if there is a leader to fetch the rest from.
   */
  FollowerRole(ReplicaRole before, PartitionImage image) throws IOException {
    super(before, image);
    this.state = new FollowerState(image.leader(), image.leaderEpoch(), before.highWatermark());
    this.joins = isAdded();
    this.lastLed = null;
    PartitionLog open = log.get();
    if (hasLeader()) {
      log.recovery().truncateDamage(image);
      state.onTruncated(open.logEndOffset());
    }
    open.truncateTo(open.logEndOffset());
    tellFetchers();
  }

  /** An incomplete replica that was elected follows nobody until the controller replaces it. */
  private boolean hasLeader() {
    return image.hasLeader()
        && image.leader() != host.brokerId()
        && !log.recovery().awaitsNewEpoch();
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
  void onStoreAnswered(StoreAnswered answered) throws IOException {
    if (gapUpload != null) {
      gapUpload.onAnswered(answered);
    }
  }

  @Override
  void onReconfigured() {
    if (!log.get().config().tiering().enabled()) {
      state.forgetTieredEnd();
    }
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
  void tellFetchers() {
    if (hasLeader()) {
      host.replication().tellFetchers(new Follow(state.leader(), position(), handle.replica()));
    }
  }

  @Override
  void propose() throws IOException {
    handle.needsChecks = log.recovery().report(image, state.highWatermark());
  }

  private Position position() {
    PartitionLog open = log.get();
    return new Position(
        handle.id(),
        state.leaderEpoch(),
        open.logEndOffset(),
        open.latestEpoch(),
        open.logStartOffset());
  }

  @Override
  void onFetched(Fetched fetched) throws IOException {
    int epoch = state.leaderEpoch();
    if (fetched.leaderEpoch() != epoch) {
      return;
    }
    PartitionLog open = log.get();
    int bytes = fetched.records().remaining();
    if (fetched.fetchOffset() == open.logEndOffset() && !take(fetched, host.nowMs())) {
      fetched.fetcher().tell(new Rejected(handle.id(), epoch));
      return;
    }
    log.recovery().onFollowed();
    handle.counter().add(ReplicaCount.REPLICATION_BYTES_IN, bytes);
    if (joins) {
      handle.counter().add(ReplicaCount.REASSIGNMENT_BYTES_IN, bytes);
    }
    waitingFetcher = fetched.fetcher();
    acknowledgeWhenFlushed();
    log.lowerRecoveryPoint();
    handle.behind = Math.max(0, fetched.answer().highWatermark() - open.logEndOffset());
    publish();
    log.saveStart();
    log.flushWhenDue();
    fillGap();
  }

  @Override
  void onForced() throws IOException {
    if (waitingFetcher != null) {
      acknowledgeWhenFlushed();
    }
  }

  /** The next fetch offset acknowledges the records, so it waits for a required fsync. */
  private void acknowledgeWhenFlushed() throws IOException {
    if (log.needsFlush()) {
      log.startFlush();
    } else {
      waitingFetcher.tell(position());
      waitingFetcher = null;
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
        state.onAnswer(fetched.answer(), open.logEndOffset(), open::endOffsetForEpoch);
    if (step instanceof TruncateTo truncate && !mayTruncate(truncate.offset(), fetched.answer())
        || step instanceof StartAt && !mayTruncate(0, fetched.answer())) {
      return false;
    }
    if (step instanceof TruncateTo truncate) {
      long end = open.logEndOffset();
      open.truncateTo(truncate.offset());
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
    } else if (step instanceof StartAt start) {
      if (open.logStartOffset() < open.logEndOffset()) {
        LOG.warn(
            "Deleting offsets {} to {} of {}: the log of its leader, broker {}, starts at {}.",
            open.logStartOffset(),
            open.logEndOffset(),
            open.name(),
            state.leader(),
            start.offset());
      }
      open.truncateFullyAndStartAt(start.offset());
      state.onStartedAt(start.offset());
    } else if (step instanceof StartBehind start) {
      return startBehind(start.history());
    } else {
      // Before the append: an empty log may start within the leader's first batch.
      open.raiseLogStart(fetched.answer().logStart());
      if (!hasRoomFor(fetched.records().remaining())) {
        awaitSpace(fetched.answer());
        return false;
      }
      AppendOutcome outcome = open.appendAsFollower(fetched.records(), state.leaderEpoch(), nowMs);
      if (outcome instanceof Refused refused) {
        LOG.warn(
            "Refetching {}: broker {} sent unusable records: {}.",
            open.name(),
            state.leader(),
            refused.message());
        return false;
      }
      open.writeStaged();
      state.onTaken(fetched.answer().highWatermark(), open.logEndOffset());
    }
    return true;
  }

  /**
   * Whether the records from this offset on may be truncated. Records below a log start always may.
   */
  private boolean mayTruncate(long offset, FollowerState.Answer answer) throws IOException {
    PartitionLog open = log.get();
    long from = Math.max(offset, Math.max(open.logStartOffset(), answer.logStart()));
    if (from >= open.logEndOffset()) {
      return true;
    }
    Cut cut =
        new Cut(
            open.view().epochOfOffset(from - 1),
            from,
            open.latestEpoch(),
            state.highWatermark(),
            answer.highWatermark());
    return log.recovery().mayTruncate(image, cut);
  }

  private boolean startBehind(TieredHistory history) throws IOException {
    PartitionLog open = log.get();
    fillGap();
    if (gapUpload != null && gapUpload.hasLastCopy()) {
      return false;
    }
    long end = open.logEndOffset();
    boolean started = false;
    handle.counter().one(ReplicaCount.BEHIND_TIER);
    try {
      // With older settings than the leader's, this log would assume that tiering is off.
      boolean isCurrent = host.settings().confirmedMs(host.nowMs()) >= 0;
      if (isCurrent && open.config().tiering().enabled() && history.localStart() > end) {
        if (hasGapToFill()) {
          log.recovery().setAside(open.localStartOffset()); // it can't be uploaded
        }
        open.restartBehind(history);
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
            : joins ? DiskSpace.Writer.CLIENT : DiskSpace.Writer.FOLLOWER;
    return bytes == 0 || handle.directory().space().admit(writer, bytes);
  }

  /** Retention and DeleteRecords need the leader's offsets to free this disk. */
  private void awaitSpace(FollowerState.Answer answer) {
    PartitionLog open = log.get();
    boolean hasNewStart = open.logStartOffset() > handle.view().log().logStartOffset();
    state.onTaken(answer.highWatermark(), open.logEndOffset());
    handle.behind = Math.max(0, answer.highWatermark() - open.logEndOffset());
    publish();
    log.saveStart();
    if (hasNewStart) {
      tellFetchers();
    }
  }
}
