package milena.replication;

import java.util.List;

/**
 * Holds a partition's replicas and ISR, as the controller has decided them.
 *
 * @param partitionEpoch grows with each such decision
 * @param hasEligible whether a replica outside the ISR may be elected (ELR)
 */
public record ReplicaMembership(
    int partitionEpoch, List<Integer> replicas, List<Integer> inSync, boolean hasEligible) {
  public ReplicaMembership {
    replicas = List.copyOf(replicas);
    inSync = List.copyOf(inSync);
  }
}
