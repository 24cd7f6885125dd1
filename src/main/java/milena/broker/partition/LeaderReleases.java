package milena.broker.partition;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.broker.controller.Leaderships;
import milena.broker.partition.PartitionReplica.Tick;
import milena.common.TopicIdPartition;
import milena.metadata.Leadership;
import milena.metadata.PartitionImage;
import milena.metadata.decision.Handovers;
import milena.replication.Handover;

/** Releases a broker's leader epochs: see {@link Handover}. One actor owns this object. */
public final class LeaderReleases implements Leaderships {
  private final ReplicaHost host;

  /** The most recently requested one is last. */
  private final Map<TopicIdPartition, Leadership> released = new LinkedHashMap<>();

  public LeaderReleases(ReplicaHost host) {
    this.host = host;
  }

  @Override
  public void release(List<Leadership> wanted) {
    wanted.forEach(this::release);
  }

  @Override
  public boolean releaseAll() {
    boolean areAllReleased = true;
    for (PartitionHandle replica : host.registry().all()) {
      PartitionImage partition = host.replication().cluster().partition(replica.id());
      if (partition != null
          && partition.leader() == host.brokerId()
          && partition.isr().size() > 1) {
        areAllReleased &= release(new Leadership(replica.id(), partition.leaderEpoch()));
      }
    }
    return areAllReleased;
  }

  /** Returns false if the leader can't be replaced yet. */
  private boolean release(Leadership wanted) {
    if (!(host.registry().find(wanted.id()) instanceof ReplicaHandle replica)) {
      return true;
    } else if (!replica.handover.release(wanted.leaderEpoch())) {
      replica.replica().tell(Tick.HOLD);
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
  public List<Leadership> released() {
    released.values().removeIf(this::hasEnded);
    return released.values().stream()
        .skip(Math.max(0, released.size() - Handovers.PER_HEARTBEAT_MAX))
        .toList();
  }

  private boolean hasEnded(Leadership epoch) {
    PartitionHandle replica = host.registry().find(epoch.id());
    return replica == null || replica.view().leaderEpoch() > epoch.leaderEpoch();
  }
}
