package milena.broker.partition;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.broker.controller.Leaderships;
import milena.broker.partition.PartitionReplica.Tick;
import milena.common.TopicIdPartition;
import milena.metadata.Leadership;
import milena.metadata.PartitionImage;
import milena.metadata.Release;
import milena.metadata.Removals;
import milena.metadata.decision.Handovers;
import milena.replication.Handover;

/**
 * Releases a broker's leader epochs: see {@link Handover}. One actor owns this object. The lock
 * orders a release and the opening of its replica, which a hung disk may delay.
 */
public final class LeaderReleases implements Leaderships {
  private final ReplicaHost host;

  /** The most recently requested one is last. */
  private final Map<TopicIdPartition, Leadership> released = new LinkedHashMap<>();

  private boolean hasSurrendered;

  public LeaderReleases(ReplicaHost host) {
    this.host = host;
    host.registry().onEnter(this::onEnter);
  }

  /** Runs before the replica's first append. */
  private synchronized void onEnter(PartitionHandle handle) {
    Leadership earlier = released.get(handle.id());
    if (earlier != null && handle instanceof ReplicaHandle replica) {
      replica.handover.surrender(earlier.leaderEpoch());
    }
  }

  @Override
  public void release(List<Leadership> wanted) {
    wanted.forEach(this::release);
  }

  @Override
  public boolean releaseAll() {
    boolean areAllReleased = true;
    for (Leadership each : replaceable()) {
      areAllReleased &= release(each);
    }
    return areAllReleased;
  }

  @Override
  public void surrenderAll() {
    hasSurrendered = true;
    for (Leadership each : replaceable()) {
      replicaOf(each).ifPresent(replica -> replica.handover.surrender(each.leaderEpoch()));
    }
  }

  private List<Leadership> replaceable() {
    List<Leadership> all = new ArrayList<>();
    for (PartitionHandle replica : host.registry().all()) {
      PartitionImage partition = host.replication().cluster().partition(replica.id());
      if (partition != null
          && partition.leader() == host.brokerId()
          && partition.isr().size() > 1) {
        all.add(new Leadership(replica.id(), partition.leaderEpoch()));
      }
    }
    return all;
  }

  /**
   * Returns false if the leader can't be replaced yet. An unopened one has acknowledged nothing.
   */
  private synchronized boolean release(Leadership wanted) {
    Optional<ReplicaHandle> replica = replicaOf(wanted);
    if (replica.isPresent() && !replica.get().handover.release(wanted.leaderEpoch())) {
      replica.get().replica().tell(Tick.HOLD);
      return false;
    }
    released.remove(wanted.id());
    released.put(wanted.id(), wanted);
    return true;
  }

  /**
   * A broker without new metadata doesn't see epochs end, so those that were requested last must
   * not wait behind them.
   */
  @Override
  public synchronized List<Release> released() {
    released.values().removeIf(this::hasEnded);
    return released.values().stream()
        .skip(Math.max(0, released.size() - Handovers.PER_HEARTBEAT_MAX))
        .map(each -> new Release(each, successorOf(each)))
        .toList();
  }

  private int successorOf(Leadership epoch) {
    return replicaOf(epoch)
        .filter(any -> hasSurrendered)
        .flatMap(replica -> replica.handover.successor())
        .orElse(Release.ANY_SUCCESSOR);
  }

  /** A replica that isn't open may still open in that epoch, and its topic may be unknown here. */
  private boolean hasEnded(Leadership epoch) {
    PartitionHandle replica = host.registry().find(epoch.id());
    if (replica != null) {
      return replica.view().leaderEpoch() > epoch.leaderEpoch();
    }
    Removals removals = host.replication().cluster().removals();
    return removals.hasReplica(epoch.id(), host.brokerId(), epoch.leaderEpoch());
  }

  private Optional<ReplicaHandle> replicaOf(Leadership epoch) {
    return host.registry().find(epoch.id()) instanceof ReplicaHandle replica
        ? Optional.of(replica)
        : Optional.empty();
  }
}
