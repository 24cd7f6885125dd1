package milena.broker.partition;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.broker.controller.Leaderships;
import milena.broker.partition.PartitionReplica.Tick;
import milena.common.TopicIdPartition;
import milena.metadata.PartitionImage;
import milena.metadata.ReleasedEpoch;
import milena.metadata.decision.Handovers;
import milena.replication.Handover;

/** Releases the {@link Handover}s of a broker's leaders. One actor owns this object. */
public final class LeaderReleases implements Leaderships {
  private final ReplicaHost host;

  /** The most recently requested one is last. */
  private final Map<TopicIdPartition, ReleasedEpoch> released = new LinkedHashMap<>();

  public LeaderReleases(ReplicaHost host) {
    this.host = host;
  }

  @Override
  public void release(List<TopicIdPartition> partitions) {
    partitions.forEach(this::release);
  }

  @Override
  public boolean releaseAll() {
    boolean areAllReleased = true;
    for (PartitionHandle replica : host.registry().all()) {
      PartitionImage partition = host.replication().cluster().partition(replica.id());
      if (partition != null && partition.isr().size() > 1) {
        areAllReleased &= release(replica.id());
      }
    }
    return areAllReleased;
  }

  /** Returns false if this broker leads the partition, and can't be replaced yet. */
  private boolean release(TopicIdPartition id) {
    if (!(host.registry().find(id) instanceof ReplicaHandle replica) || !leads(replica)) {
      return true;
    }
    Handover handover = replica.handover;
    if (!handover.release()) {
      replica.replica().tell(Tick.HOLD);
      return false;
    }
    released.remove(id);
    released.put(id, new ReleasedEpoch(id, handover.leaderEpoch()));
    return true;
  }

  /** A leader whose log is closed after an error continues in its epoch. */
  private static boolean leads(ReplicaHandle replica) {
    return replica.handover != null
        && replica.handover.leaderEpoch() == replica.view().leaderEpoch();
  }

  /**
   * A broker without new metadata doesn't see epochs end, so those that were requested last must
   * not wait behind them.
   */
  @Override
  public List<ReleasedEpoch> released() {
    released.values().removeIf(this::hasEnded);
    return released.values().stream()
        .skip(Math.max(0, released.size() - Handovers.PER_HEARTBEAT_MAX))
        .toList();
  }

  private boolean hasEnded(ReleasedEpoch epoch) {
    PartitionHandle replica = host.registry().find(epoch.id());
    return replica == null || replica.view().leaderEpoch() != epoch.leaderEpoch();
  }
}
