package milena.replication;

import java.util.List;

/**
 * Holds a partition's replicas and ISR, as the controller has decided them.
 *
 * @param partitionEpoch grows with each such decision
 * @param added how many of the replicas a reassignment is adding
 * @param hasEligible whether a replica outside the ISR may be elected (ELR)
 */
public record ReplicaMembership(
    int partitionEpoch,
    List<Integer> replicas,
    int added,
    List<Integer> inSync,
    boolean hasEligible) {
  public ReplicaMembership {
    replicas = List.copyOf(replicas);
    inSync = List.copyOf(inSync);
  }
}
