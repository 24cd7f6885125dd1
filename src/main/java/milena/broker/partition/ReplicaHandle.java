package milena.broker.partition;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.FollowerFetched;
import milena.common.TopicIdPartition;
import milena.log.LogView;
import milena.log.PartitionLog;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.decision.ElectionRules;
import milena.metadata.recovery.RecoveryCodec;
import milena.metrics.ReplicaCounter;
import milena.replication.Handover;
import milena.tiering.core.FollowersAwaitingListing;
import milena.tiering.core.SegmentChain;
import milena.tiering.core.TierResult;
import milena.tiering.core.TieredPartition;
import milena.tiering.runtime.StoreCall;
import milena.tiering.runtime.cache.TierCache;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a replica's actor with other threads. The actor publishes one immutable {@link
 * ReplicaStatus}. Other threads change only the watchers, the {@link #notes} and the {@link
 * #handover}.
 */
final class ReplicaHandle implements PartitionHandle {
  /**
   * Once new records pass a waiting consumer's position, only an epoch check can keep it from
   * skipping them. So it resets after a short wait, as it does at once with Kafka.
   */
  private static final long VERIFICATION_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaHandle.class);

  private final TopicIdPartition id;
  private final ReplicaRuntime replica;
  private final ReplicaHost host;

  /** Set by the first decision, before other threads can find the replica. */
  private ReplicaCounter counter;

  // Only for the replica's actor.

  final StatusPublisher publisher = new StatusPublisher();

  /** The remote segments that the next views show. */
  SegmentChain stored = SegmentChain.UNLISTED;

  /**
   * A deletion in remote storage that has outlasted its role, or null. The next role waits for it:
   * within one leader epoch, a new upload has the name of the old one.
   */
  StoreCall lateDeletion;

  // Changed by other threads.

  private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet(1);
  final ReplicaNotes notes;
  final Handover handover = new Handover();

  ReplicaHandle(TopicIdPartition id, ReplicaRuntime replica, ReplicaHost host) {
    this.id = id;
    this.replica = replica;
    this.host = host;
    this.notes = new ReplicaNotes(replica.nanoTime());
  }

  ReplicaStatus status() {
    return publisher.current();
  }

  /** Takes the name and the directory from the controller's first decision. */
  void begin(BecomeReplica first) {
    PartitionImage image = first.image();
    counter = host.counters().enter(first.topicName());
    publisher.directory(first.directory());
    publisher.view(
        new PartitionView(
            id,
            new TopicPartition(first.topicName(), id.partition()),
            false,
            image.leader(),
            image.leaderEpoch(),
            image.partitionEpoch(),
            0,
            0,
            LogView.unopened(),
            SegmentChain.UNLISTED,
            false,
            false,
            DueOffset.NO_DELAY));
  }

  /** Registers the replica, so that requests find it. */
  void enter() {
    host.registry().enter(this);
  }

  TopicPartition name() {
    return view().name();
  }

  /** The partition as remote storage names it. */
  TieredPartition tiered() {
    return new TieredPartition(name().topic(), id.topicId(), id.partition());
  }

  /** Passes the result of a call to remote storage on to the replica. Any thread. */
  void respond(StoreCall ended, TierResult result) {
    replica.tell(new PartitionReplica.StoreResponded(ended, result));
  }

  @Override
  public boolean isOffline() {
    PartitionView view = view();
    return view != null && view.offline();
  }

  @Override
  public TopicIdPartition id() {
    return id;
  }

  @Override
  public ReplicaRuntime replica() {
    return replica;
  }

  @Override
  public boolean hasBacklog() {
    PartitionView view = view();
    return view.leading() && handover.hasBacklog(view.leaderEpoch());
  }

  @Override
  public void onFollowerFetched(FollowerFetched fetched) {
    handover.onFollowerFetched(fetched.leaderEpoch(), fetched.follower(), fetched.offset());
    replica.tell(fetched);
  }

  @Override
  public PartitionView view() {
    return status().view();
  }

  @Override
  public ReplicaCounter counter() {
    return counter;
  }

  @Override
  public ReplicaDirectory directory() {
    return status().directory();
  }

  @Override
  public boolean mayHaveSuccessor() {
    return view().leading() && host.settings().hasLapsed(host.nowMs());
  }

  @Override
  public boolean mayLackCommitted() {
    ReplicaStatus status = status();
    // After a clean shutdown, the checkpoints would have revealed a lost tail.
    if (status.directory().cleanStopEpoch().isPresent()
        || replica.nanoTime() - status.electedNanos() >= VERIFICATION_TIMEOUT_NANOS) {
      return false;
    }
    ClusterImage cluster = host.replication().cluster();
    PartitionImage partition = cluster.partition(id());
    if (partition != null && !partition.isr().contains(host.brokerId())) {
      return true; // a follower has taken over, and clients may not know that yet
    }
    PartitionView now = status.view();
    boolean hasCommitted = now.log().epochOfOffset(now.highWatermark() - 1) == now.leaderEpoch();
    return !hasCommitted
        && partition != null
        && RecoveryCodec.read(cluster, id())
            .awaitsVerification(
                now.leaderEpoch(), broker -> ElectionRules.canLead(cluster, partition, broker));
  }

  @Override
  public boolean awaitsFollowers() {
    ReplicaStatus status = status();
    if (status.needsChecks()) {
      return true;
    }
    for (int follower : status.outOfSync()) {
      BrokerImage broker = host.replication().cluster().brokers().get(follower);
      if (broker != null && !broker.fenced()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean isCompacted() {
    return status().compactedBy() != null;
  }

  @Override
  public boolean shouldLogReadError() {
    return notes.shouldLogReadError(replica.nanoTime());
  }

  @Override
  public void suspectDamage() {
    notes.suspectsDamage.set(true);
  }

  @Override
  public boolean takeScanRequest() {
    return notes.suspectsDamage.getAndSet(false) || status().mustScan();
  }

  @Override
  public boolean isDeletedAt(int follower, long offset) {
    return offset < status().laterStarts().getOrDefault(follower, -1L);
  }

  @Override
  public boolean listsFirstFor(int follower) {
    FollowersAwaitingListing waits = status().listingWaits();
    boolean mustWait = waits != null && waits.mustWait(follower, host.nowMs());
    if (mustWait) {
      replica.tell(PartitionReplica.Tick.TIER);
    }
    return mustWait;
  }

  @Override
  public long listedEndFor(int follower) {
    FollowersAwaitingListing waits = status().listingWaits();
    return waits != null && waits.isListedFor(follower) ? view().stored().tieredEnd() : -1;
  }

  /** A follower has reported its log start. */
  void followerStartsAt(int follower, long logStart) {
    Map<Integer, Long> laterStarts = status().laterStarts();
    boolean isLater = logStart > view().log().logStartOffset();
    if (isLater
        ? laterStarts.getOrDefault(follower, -1L) != logStart
        : laterStarts.containsKey(follower)) {
      Map<Integer, Long> starts = new HashMap<>(laterStarts);
      starts.compute(follower, (same, before) -> isLater ? logStart : null);
      publisher.laterStarts(Map.copyOf(starts));
    }
  }

  void moved(ReplicaDirectory to) {
    publisher.directory(to);
  }

  @Override
  public Optional<TierCache> cache() {
    return host.registry().cache();
  }

  @Override
  public void loaded() {
    watchers.forEach(Watcher::loaded);
  }

  @Override
  public void watch(Watcher watcher) {
    watchers.add(watcher);
  }

  @Override
  public void unwatch(Watcher watcher) {
    watchers.remove(watcher);
  }

  /**
   * Publishes a view of the open log.
   *
   * @param awaited whether a client waits for the followers
   */
  void publish(
      PartitionImage image, ReplicaLog open, long highWatermark, boolean leading, boolean awaited) {
    PartitionLog log = open.get();
    publish(
        new PartitionView(
            id,
            log.name(),
            leading,
            image.leader(),
            image.leaderEpoch(),
            image.partitionEpoch(),
            highWatermark,
            log.lastStableOffset(highWatermark),
            log.view(),
            stored,
            awaited,
            false,
            open.due(highWatermark)));
  }

  private void publish(PartitionView published) {
    publisher.view(published);
    if (!watchers.isEmpty()) {
      for (Watcher watcher : watchers) {
        try {
          watcher.published(published);
        } catch (RuntimeException e) {
          LOG.error("A watcher of {} failed.", id, e);
        }
      }
    }
  }

  /** Whether a reader has all committed records and waits for more. */
  boolean isAwaited() {
    for (Watcher watcher : watchers) {
      if (watcher.awaitsCommits()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Republishes the last view, without leadership. An {@code offline} replica is also registered,
   * so that requests get the right error.
   */
  void stepDown(boolean offline) {
    publish(view().stepDown(offline));
    if (offline) {
      enter();
    }
  }

  /** Unregisters the replica and tells its watchers. */
  void leave() {
    if (view() == null) {
      return;
    }
    host.registry().leave(this);
    host.counters().leave(name().topic());
    for (Watcher watcher : watchers) {
      try {
        watcher.stopped();
      } catch (RuntimeException e) {
        LOG.error("A watcher of {} failed.", id, e);
      }
    }
    watchers.clear();
  }

  /** The name in log lines; before the first decision, the id. */
  @Override
  public String toString() {
    return String.valueOf(view() == null ? id : name());
  }
}
