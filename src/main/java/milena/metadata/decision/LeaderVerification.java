package milena.metadata.decision;

import milena.common.TopicIdPartition;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.RecoveryNote;

/** Says whether a follower may yet restore records that a leader from outside the ISR has lost. */
public enum LeaderVerification {
  NONE,
  /** A running follower is about to compare its log. */
  IMMINENT,
  /** The other complete replicas are down, and nothing is committed without them. */
  DELAYED;

  public static LeaderVerification of(ClusterImage image, TopicIdPartition id, int leaderEpoch) {
    PartitionImage partition = image.partition(id);
    if (partition == null
        || partition.isr().size() > 1
        || RecoveryNote.of(image, id).get(RecoveryNote.Epoch.UNVERIFIED) < leaderEpoch) {
      return NONE;
    }
    for (int replica : partition.replicas()) {
      BrokerImage broker = image.brokers().get(replica);
      if (replica != partition.leader()
          && broker != null
          && !broker.fenced()
          && ElectionRules.isOnline(broker, partition.directoryOf(replica))) {
        return IMMINENT;
      }
    }
    return partition.elr().isEmpty() ? NONE : DELAYED;
  }
}
