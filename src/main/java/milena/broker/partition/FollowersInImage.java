package milena.broker.partition;

import java.util.Set;
import java.util.function.IntFunction;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.PartitionImage;
import milena.replication.FollowerBrokers;

/** Tells a leader what the node's newest image says about its followers. */
final class FollowersInImage implements FollowerBrokers {
  private final ReplicaRole leader;

  /** The leader asks after each fetch, so the usual answer is kept until its inputs change. */
  private boolean isAnyDegraded;

  private Object checkedDegradations;
  private PartitionImage checkedPartition;

  FollowersInImage(ReplicaRole leader) {
    this.leader = leader;
  }

  private ClusterImage cluster() {
    return leader.host.replication().cluster();
  }

  @Override
  public boolean isAlive(int broker) {
    BrokerImage image = cluster().brokers().get(broker);
    return image != null && !image.fenced();
  }

  @Override
  public boolean mayJoin(int broker, long brokerEpoch) {
    BrokerImage image = cluster().brokers().get(broker);
    return image != null && image.active() && image.epoch() == brokerEpoch;
  }

  @Override
  public boolean isExcluded(int broker, Set<Integer> inSync) {
    ClusterImage cluster = cluster();
    if (cluster.degradations() != checkedDegradations || leader.image != checkedPartition) {
      checkedDegradations = cluster.degradations();
      checkedPartition = leader.image;
      isAnyDegraded =
          leader.image.replicas().stream().anyMatch(id -> Degradation.affects(cluster, id));
    }
    return isAnyDegraded
        && !onlyDegradedDelayReassignment(cluster, inSync)
        && Degradation.excludes(
            broker,
            inSync,
            leader.log.get().config().minInSyncReplicas(),
            Degradation.ofReplicas(cluster, leader.image),
            cluster::rackOf);
  }

  /** A reassignment ends only when all its replicas are in sync, so these may join briefly. */
  private boolean onlyDegradedDelayReassignment(ClusterImage cluster, Set<Integer> inSync) {
    IntFunction<Degradation> replicas = Degradation.ofReplicas(cluster, leader.image);
    return leader.image.reassignment().isUnderWay()
        && leader.image.replicasWanted().stream()
            .allMatch(id -> inSync.contains(id) || replicas.apply(id).isInForce());
  }
}
