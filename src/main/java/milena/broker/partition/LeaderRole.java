package milena.broker.partition;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import milena.broker.logging.DecisionLog;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.broker.partition.PartitionReplica.DeleteRecords;
import milena.broker.partition.PartitionReplica.FollowerFetched;
import milena.broker.partition.PartitionReplica.InSyncResponded;
import milena.broker.partition.PartitionReplica.SkipGap;
import milena.broker.partition.PartitionReplica.StoreResponded;
import milena.common.OffsetAndEpoch;
import milena.common.config.LogConfig;
import milena.log.PartitionLog;
import milena.log.disk.DiskSpace;
import milena.log.producer.AppendOutcome;
import milena.log.producer.AppendOutcome.Appended;
import milena.log.producer.AppendOutcome.Duplicate;
import milena.log.producer.AppendOutcome.Rejected;
import milena.log.segment.MissingKeyException;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.PartitionImage;
import milena.metadata.ownership.TopicOwnership;
import milena.metrics.ReplicaCount;
import milena.metrics.ReplicaCounter;
import milena.record.AppendOrigin;
import milena.record.BatchValidator;
import milena.record.BatchValidator.InvalidRecord;
import milena.replication.FollowerPosition;
import milena.replication.Handover;
import milena.replication.InSyncProposal;
import milena.replication.LeaderState;
import milena.replication.ReplicaMembership;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the leader role of a replica for one leader epoch. Appends take three steps, each for
 * all appends that have reached it:
 *
 * <ol>
 *   <li>{@link #append} validates, encrypts and stages them;
 *   <li>{@link #write} writes the staged ones; where {@code flush.messages} asks for a flush, they
 *       count as written only after it;
 *   <li>{@link #publish} shows them to readers, and then responds: acks=1 when they are written,
 *       acks=all when the high watermark has passed them, or at the deadline.
 * </ol>
 *
 * <p>The replica's actor owns this object. After an {@link IOException} the log's state is unknown:
 * {@link #resign} and close it.
 */
final class LeaderRole extends ReplicaRole {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderRole.class);

  /** Writes at once when this much is staged. */
  private static final long WRITE_AT_BYTES = 4 << 20;

  /**
   * The calls from a leader to its {@link LeaderTier}. The defaults are for a topic without
   * tiering.
   */
  interface Tier {
    Tier NONE = new Tier() {};

    default boolean holdsPartition() {
      return false;
    }

    default boolean hasRestartedLog() {
      return false;
    }

    default boolean hasFoundLoss() {
      return false;
    }

    default void onReconfigured() {}

    default void onFollowerFetched() {}

    default void onTick() throws IOException {}

    default void onResponded(StoreResponded responded) throws IOException {}

    default void step() throws IOException {}

    default void skipGap(SkipGap skip) {
      skip.response().complete(Errors.OFFSET_OUT_OF_RANGE);
    }

    default void resign() {}
  }

  private final ReplicaCounter counter;
  private final LeaderState state;
  private final Handover handover;
  private final PendingAppends pending;
  private final RecordDeletions deletions;
  private long stagedBytes;

  /** Does nothing unless the node has remote storage, and the topic has or had records there. */
  private Tier tier = Tier.NONE;

  /** Null unless the topic is or was a mirror. */
  private LeaderMirror mirror;

  /** The end of the records that are flushed as far as the topic's settings require. */
  private long safeEnd;

  /**
   * Begins a leader epoch at the log's end, or continues it after the log was closed and opened
   * again.
   */
  LeaderRole(ReplicaRole before, PartitionImage image) throws IOException {
    super(before, image);
    PartitionLog open = log.get();
    int epoch = image.leaderEpoch();
    open.truncateTo(open.logEndOffset()); // drops trailing epochs that have no records
    open.beginEpoch(epoch);
    long end = open.logEndOffset();
    if (before.highWatermark() < end) {
      log.saveBegunEpoch();
    }

    handle.publisher.electedNanos(handle.replica().nanoTime());
    this.safeEnd = log.needsFlush() ? open.durableEnd() : end;
    this.state =
        new LeaderState(
            host.brokerId(),
            new FollowersInImage(this),
            epoch,
            members(),
            limits(),
            end,
            safeEnd,
            before.highWatermark(),
            host.nowMs(),
            lastLed);
    this.lastLed = state;
    this.counter = handle.counter();
    this.handover = handle.handover;
    handover.begin(host.brokerId(), epoch, end, state.inSync().maximal());
    this.pending = new PendingAppends(() -> log.get().logStartOffset(), state::hasEnoughInSync);
    this.deletions = new RecordDeletions(log, state);
    showOutOfSync();
    if (safeEnd < end) {
      log.makeDurable();
    }
  }

  private ReplicaMembership members() {
    return new ReplicaMembership(
        image.partitionEpoch(),
        image.replicas(),
        image.reassignment().adding().size(),
        image.isr(),
        !image.elr().isEmpty());
  }

  private LeaderState.Limits limits() {
    return new LeaderState.Limits(
        log.get().config().minInSyncReplicas(), host.replication().lagMaxMs());
  }

  @Override
  long highWatermark() {
    return isOutdated() ? log.get().logEndOffset() : state.highWatermark();
  }

  @Override
  boolean isOutdated() {
    return tier.hasRestartedLog();
  }

  @Override
  boolean hasFoundLoss() {
    return tier.hasFoundLoss();
  }

  /** Returns false while the leader finds out whether remote storage has more than its log. */
  private boolean serves() {
    return !tier.holdsPartition();
  }

  @Override
  boolean continueIn(PartitionImage decided) {
    if (decided.leader() != host.brokerId() || decided.leaderEpoch() != state.leaderEpoch()) {
      return false;
    }
    logIsrChange(decided);
    image = decided;
    showOutOfSync();
    int change = image.isr().size() - state.inSync().committed().size();
    state.onDecided(members(), host.nowMs());
    updateHandover();
    if (change != 0) {
      counter.one(change < 0 ? ReplicaCount.ISR_SHRINKS : ReplicaCount.ISR_EXPANDS);
    }
    return true;
  }

  private void showOutOfSync() {
    handle.publisher.outOfSync(
        image.replicas().stream().filter(id -> !image.isr().contains(id)).toList());
  }

  private void logIsrChange(PartitionImage decided) {
    if (decided.isr().equals(image.isr())) {
      return;
    }
    List<String> causes = new ArrayList<>();
    for (int broker : image.isr()) {
      if (!decided.isr().contains(broker)) {
        causes.add("broker " + broker + " " + whyOutOfSync(broker, decided));
      }
    }
    DecisionLog.ISR_CHANGES.log(
        "{} the ISR of {} from {} to {}{}.",
        causes.isEmpty() ? "Changed" : "Shrank",
        handle.name(),
        image.isr(),
        decided.isr(),
        causes.isEmpty() ? "" : ": " + String.join("; ", causes));
  }

  private String whyOutOfSync(int broker, PartitionImage decided) {
    if (!decided.replicas().contains(broker)) {
      return "is no longer a replica";
    }
    ClusterImage cluster = host.replication().cluster();
    BrokerImage registered = cluster.brokers().get(broker);
    if (registered == null || !registered.active()) {
      return "is shutting down or was fenced";
    }
    if (Degradation.affects(cluster, broker)) {
      return "is degraded";
    }
    return followers().stream()
            .filter(each -> each.broker() == broker)
            .findAny()
            .map(each -> "is at offset " + each.end() + " of " + log.get().logEndOffset())
            .orElse("is out of sync")
        + " (it lost records, or lagged for replica.lag.time.max.ms="
        + host.replication().lagMaxMs()
        + ")";
  }

  @Override
  void onReconfigured() throws IOException {
    state.onLimits(limits(), host.nowMs());
    LogConfig.Tiering tiering = log.get().config().tiering();
    boolean usesTier = tiering.enabled() || tiering.deletesOnDisable();
    if (tier == Tier.NONE && usesTier && host.tier().isPresent()) {
      tier = new LeaderTier(this, state, host.tier().get());
    }
    if (log.get().config().mirror().isEmpty()) {
      mirror = null;
    } else if (mirror == null) {
      mirror = new LeaderMirror(this, state, pending);
    }
    tier.onReconfigured();
    if (log.needsFlush()) {
      log.makeDurable(); // or an idle partition would withhold its topic's fsync promise
    }
    publish(); // searches by time take their limit from the view
  }

  @Override
  ReplicaRole resign(Errors error) {
    ReplicaRole none = super.resign(error);
    handle.publisher.outOfSync(List.of());
    if (log.isOpen() && handover.acknowledgedEnd() > state.highWatermark()) {
      log.recovery()
          .onReplacedEarly(new OffsetAndEpoch(handover.acknowledgedEnd(), state.leaderEpoch()));
    }
    pending.forEachStaged(this::noteTransientRejection);
    pending.resign(error);
    deletions.resign(error);
    tier.resign();
    return none;
  }

  @Override
  void append(Append append) throws IOException {
    if (append.acks() == 1 && host.settings().hasLapsed(host.nowMs())) {
      hold(); // after a pause, it takes a moment to learn of a successor
    }
    stageOrReject(append.acks() == 1 && needsFollowers() ? append.withAcksAll() : append);
    if (stagedBytes >= WRITE_AT_BYTES || append.origin() instanceof AppendOrigin.Mirror) {
      write();
    } else if (pending.hasStaged()) {
      timers.write();
    }
  }

  /**
   * Without new metadata, only the followers' fetches show that this replica still leads. A move
   * replaces it without any failure, and must not cost the records that only it has.
   */
  private boolean needsFollowers() {
    return host.settings().isMetadataStalled()
        || image.reassignment().removing().contains(host.brokerId()) && state.hasEnoughInSync();
  }

  /**
   * An unexpected error fails only this append as long as the log is unchanged. Otherwise any
   * sender could restart the replica, and take it offline by repeating its request.
   */
  private void stageOrReject(Append append) throws IOException {
    long changesBefore = log.get().changeCount();
    try {
      stage(append, host.nowMs());
    } catch (MissingKeyException e) {
      reject(append, Errors.KAFKA_STORAGE_ERROR, e.getMessage());
    } catch (IOException e) {
      reject(append, Errors.KAFKA_STORAGE_ERROR, null);
      throw e;
    } catch (RuntimeException | Error e) {
      reject(append, Errors.UNKNOWN_SERVER_ERROR, null);
      if (log.get().changeCount() != changesBefore) {
        throw e;
      }
      LOG.error("Rejected an append to {} after an unexpected error.", handle, e);
    }
  }

  /** Rejecting the append or adding it to the pending ones must be the last step of each path. */
  private void stage(Append append, long nowMs) throws IOException {
    counter.one(ReplicaCount.PRODUCED);
    if (!serves()) {
      reject(append, Errors.NOT_LEADER_OR_FOLLOWER, null);
      return;
    }
    if (append.acks() < -1 || append.acks() > 1) {
      reject(append, Errors.INVALID_REQUIRED_ACKS, null);
      return;
    }
    if (append.requiredLeaderEpoch() >= 0 && append.requiredLeaderEpoch() != state.leaderEpoch()) {
      reject(
          append,
          append.requiredLeaderEpoch() < state.leaderEpoch()
              ? Errors.FENCED_LEADER_EPOCH
              : Errors.UNKNOWN_LEADER_EPOCH,
          null);
      return;
    }
    if (!handle.directory().space().admit(writerOf(append), append.records().remaining())) {
      reject(
          append,
          Errors.KAFKA_STORAGE_ERROR,
          "The disk of broker " + host.brokerId() + " is full.");
      return;
    }
    if (mirror != null && mirror.takes(append, nowMs)) {
      return;
    }
    if (append.origin() instanceof AppendOrigin.Mirror) {
      reject(append, Errors.FENCED_LEADER_EPOCH, "the topic is not a mirror");
      return;
    }
    if (append.origin() instanceof AppendOrigin.Client && isOwnedByRegistry()) {
      reject(append, TopicOwnership.PROTECTED.toError(), TopicOwnership.PROTECTED.message());
      return;
    }
    if (append.acks() < 0 && !state.hasEnoughInSync()) {
      reject(append, Errors.NOT_ENOUGH_REPLICAS, null);
      return;
    }
    BatchValidator.Outcome valid =
        host.validators()
            .get()
            .validate(append.records(), log.get().config(), append.origin(), nowMs);
    if (!valid.isValid()) {
      if (valid.flaw() != null) {
        counter.one(countOf(valid.flaw()));
      }
      reject(append, valid.error(), valid.message(), valid.invalidRecords());
      return;
    }
    ByteBuffer records = log.get().toStored(valid.records());
    if (records.remaining() > log.get().config().segments().bytes()) {
      reject(append, Errors.RECORD_LIST_TOO_LARGE, null);
      return;
    }
    if (mayHaveOvertaken(records, append.origin())) {
      reject(append, Errors.NOT_LEADER_OR_FOLLOWER, "An earlier batch may still arrive");
      return;
    }
    AppendOutcome outcome = log.get().append(records, state.leaderEpoch(), append.origin(), nowMs);
    if (outcome instanceof Appended appended) {
      stagedBytes += records.remaining();
      counter.add(ReplicaCount.BYTES_IN, records.remaining());
      counter.add(ReplicaCount.MESSAGES_IN, valid.recordCount());
      pending.staged(
          append, appended.baseOffset(), appended.lastOffset() + 1, valid.appendTimeMs());
    } else if (outcome instanceof Duplicate duplicate) {
      boolean stamped =
          log.get().config().batches().timestampType() == TimestampType.LOG_APPEND_TIME;
      pending.staged(
          append,
          duplicate.baseOffset(),
          duplicate.lastOffset() + 1,
          stamped ? duplicate.timestampMs() : -1);
    } else if (outcome instanceof Rejected rejected) {
      reject(append, errorOf(rejected, nowMs), rejected.message());
    }
  }

  private boolean mayHaveOvertaken(ByteBuffer records, AppendOrigin origin) {
    return origin instanceof AppendOrigin.Client
        && host.registry()
            .rejectedFirstBatches()
            .hasProducerOf(handle.id(), handle.name().topic(), records, handle.replica().nanoTime())
        && log.get().acceptsWithoutStart(records, origin);
  }

  /**
   * The missing batches may be at a successor. After a gap, a producer bumps its epoch, so the
   * successor would not recognize its retries.
   */
  private Errors errorOf(Rejected rejected, long nowMs) {
    return rejected.error() == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER
            && !host.settings().isCurrent(nowMs)
        ? Errors.NOT_LEADER_OR_FOLLOWER
        : rejected.error();
  }

  private static DiskSpace.Writer writerOf(Append append) {
    AppendOrigin origin = append.origin();
    return origin instanceof AppendOrigin.Client || origin instanceof AppendOrigin.Mirror
        ? DiskSpace.Writer.CLIENT
        : DiskSpace.Writer.COORDINATOR;
  }

  private boolean isOwnedByRegistry() {
    return TopicOwnership.isOwned(host.settings().current().image(), log.get().name().topic());
  }

  private static ReplicaCount countOf(BatchValidator.Flaw flaw) {
    return switch (flaw) {
      case VERSION -> ReplicaCount.INVALID_VERSION;
      case OFFSETS_OR_SEQUENCE -> ReplicaCount.INVALID_OFFSETS;
      case MISSING_KEY -> ReplicaCount.MISSING_KEY;
    };
  }

  @Override
  void write() throws IOException {
    if (!pending.hasStaged()) {
      return;
    }
    log.get().writeStaged();
    stagedBytes = 0;
    pending.written();
    onLogEnd();
    log.flushWhenDue();
  }

  @Override
  void onForced() throws IOException {
    onLogEnd();
    if (log.needsFlush()) {
      log.makeDurable();
    }
  }

  /** More records were written or flushed. */
  private void onLogEnd() {
    safeEnd =
        log.needsFlush() ? Math.max(safeEnd, log.get().durableEnd()) : log.get().writtenEndOffset();
    state.onOwnLog(log.get().writtenEndOffset(), safeEnd, host.nowMs());
    publish();
  }

  /** Publishes first and responds then, so that a client can read what was acknowledged. */
  @Override
  void publish() {
    if (mirror != null) {
      mirror.followLogStart();
    }
    boolean awaited = pending.awaitFollowers() || !deletions.isEmpty() || handle.isAwaited();
    handle.publish(image, log, state.highWatermark(), serves(), awaited);
    acknowledge();
    deletions.response();
    scheduleExpiry();
    showChecks();
  }

  private void acknowledge() {
    long wantedEnd = Math.min(safeEnd, pending.leaderOnlyEnd());
    // A leader from outside the ISR may have inherited a high watermark past its own fsync.
    long committedEnd = Math.min(safeEnd, state.highWatermark());
    pending.acknowledge(
        handover.acknowledge(wantedEnd, state.replicatedEnd(host.nowMs())), committedEnd);
  }

  @Override
  void hold() {
    handover.hold(handle.replica().nanoTime());
    scheduleExpiry();
  }

  @Override
  void expire() {
    long nowNanos = handle.replica().nanoTime();
    handover.expire(nowNanos);
    acknowledge();
    pending.expire(nowNanos);
    deletions.expire(nowNanos);
    scheduleExpiry();
  }

  private void scheduleExpiry() {
    long atNanos = Math.min(deletions.earliestDeadlineNanos(), pending.earliestDeadlineNanos());
    timers.expire(Math.min(atNanos, handover.deadlineNanos()), handle.replica().nanoTime());
  }

  @Override
  void onFollowerFetched(FollowerFetched fetched) {
    if (fetched.leaderEpoch() == state.leaderEpoch()) {
      int follower = fetched.follower();
      if (image.replicas().contains(follower)) {
        // For consumers that look for a replica in their rack.
        handle.followerStartsAt(follower, fetched.logStart());
      }
      boolean moved =
          state.onFollowerFetched(
              follower, fetched.brokerEpoch(), agreedEnd(fetched), host.nowMs());
      state.onFollowerLogStart(follower, fetched.brokerEpoch(), fetched.logStart());
      tier.onFollowerFetched();
      if (moved) {
        publish();
      }
    }
    propose();
  }

  /**
   * No leader epoch shows whether a follower's records below the log start offset were ever
   * committed. It must delete them before it joins the ISR, or it might serve them as the leader.
   */
  private long agreedEnd(FollowerFetched fetched) {
    boolean isUncompared =
        fetched.offset() <= handle.view().log().logStartOffset()
            && !image.isr().contains(fetched.follower());
    return isUncompared ? Math.min(fetched.offset(), fetched.logStart()) : fetched.offset();
  }

  @Override
  void propose() {
    Optional<InSyncProposal> proposal = state.propose(host.nowMs());
    if (!state.hasEnoughInSync()) {
      acknowledge(); // the high watermark stands still, and doesn't show what the ISR has
    }
    if (proposal.isPresent() && updateHandover()) {
      host.replication().propose(handle.id(), proposal.get(), handle.replica());
    }
    if (state.onTime(host.nowMs())) {
      publish(); // the high watermark no longer waits for a follower
    }
    deletions.response();
    showChecks();
  }

  /** Returns false if a release forbids the ISR that is pending. */
  private boolean updateHandover() {
    return handover.onInSync(state.inSync().maximal(), state.replicatedEnd(host.nowMs()));
  }

  /** A deletion waits for each live follower, and no message says that a broker has been fenced. */
  private void showChecks() {
    handle.publisher.needsChecks(!state.isQuiet() || !deletions.isEmpty());
  }

  @Override
  void onInSyncResponded(InSyncResponded responded) {
    if (responded.leaderEpoch() == state.leaderEpoch()) {
      if (responded.error() == Errors.NONE) {
        state.onAccepted(responded.partitionEpoch());
      } else {
        state.onRejected(responded.partitionEpoch(), responded.error(), host.nowMs());
        counter.one(ReplicaCount.ISR_FAILED);
      }
    }
    propose();
  }

  @Override
  List<FollowerPosition> followers() {
    return state.followers(host.nowMs());
  }

  @Override
  long replicatedTo() {
    return state.replicatedTo();
  }

  @Override
  void deleteRecords(DeleteRecords delete) throws IOException {
    write();
    deletions.begin(delete);
    publish();
    log.saveStart();
  }

  @Override
  void skipGap(SkipGap skip) {
    tier.skipGap(skip);
  }

  @Override
  void onStartSaved() throws IOException {
    deletions.response();
    tier.step();
  }

  @Override
  void onTierTick() throws IOException {
    tier.onTick();
  }

  @Override
  void onStoreResponded(StoreResponded responded) throws IOException {
    tier.onResponded(responded);
  }

  void reject(Append append, Errors error, String message) {
    reject(append, error, message, List.of());
  }

  private void reject(
      Append append, Errors error, String message, List<InvalidRecord> recordErrors) {
    counter.rejected(error, append.records().remaining());
    if (error.exception() instanceof RetriableException) {
      noteTransientRejection(append);
    }
    if (error != Errors.NOT_LEADER_OR_FOLLOWER) {
      DecisionLog.REJECTED_RECORDS.log(
          "Rejected records for {} with {}: {}",
          handle,
          error,
          message == null ? error.message() : message);
    }
    append.reject(
        new AppendResult(error, message, -1, -1, log.get().logStartOffset(), recordErrors));
  }
}
