package milena.metadata.decision;

import milena.common.TopicIdPartition;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.RecoveryNote;

/** Says whether a follower may yet restore records that a leader from outside the ISR has lost. */
public final class LeaderVerification {
  private LeaderVerification() {}

  /** True while a follower runs, or while nothing can be committed without the absent ones. */
  public static boolean isPending(ClusterImage image, TopicIdPartition id, int leaderEpoch) {
    PartitionImage partition = image.partition(id);
    if (partition == null
        || partition.isr().size() > 1
        || RecoveryNote.of(image, id).get(RecoveryNote.Epoch.UNVERIFIED) < leaderEpoch) {
      return false;
    }
    for (int replica : partition.replicas()) {
      BrokerImage broker = image.brokers().get(replica);
      if (replica != partition.leader()
          && broker != null
          && !broker.fenced()
          && ElectionRules.isOnline(broker, partition.directoryOf(replica))) {
        return true;
      }
    }
    return !partition.elr().isEmpty();
  }
}
