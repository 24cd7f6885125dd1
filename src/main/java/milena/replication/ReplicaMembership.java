package milena.replication;

import java.util.List;

/**
 * Holds a partition's replicas and ISR, as the controller has decided them.
 *
 * @param partitionEpoch grows with each such decision
 */
public record ReplicaMembership(int partitionEpoch, List<Integer> replicas, List<Integer> inSync) {
  public ReplicaMembership {
    replicas = List.copyOf(replicas);
    inSync = List.copyOf(inSync);
  }
}
