package milena.http.console;

import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;

/** Ranks the health of a partition, from worst to best. */
enum PartitionHealth {
  /** Nobody can write or read. */
  NO_LEADER,
  /** Producers with acks=all are rejected. */
  TOO_FEW_IN_SYNC,
  /** All works, but a copy is missing. */
  BEHIND,
  FINE;

  static PartitionHealth of(ClusterAccess cluster, TopicImage topic, PartitionImage partition) {
    if (!partition.hasLeader()) {
      return NO_LEADER;
    }
    long missing =
        partition.replicas().stream()
            .filter(replica -> !partition.isr().contains(replica))
            .filter(replica -> !partition.reassignment().adding().contains(replica))
            .count();
    if (missing > 0
        && partition.isr().size()
            < partition.requiredInSync(cluster.settingsOf(topic.name()).minInSyncReplicas())) {
      return TOO_FEW_IN_SYNC;
    }
    return missing > 0 ? BEHIND : FINE;
  }
}
