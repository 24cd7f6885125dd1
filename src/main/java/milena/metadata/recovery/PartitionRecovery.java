package milena.metadata.recovery;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntPredicate;
import milena.metadata.PartitionImage;
import milena.metadata.recovery.RecoveryState.AwaitingCandidate;
import milena.metadata.recovery.RecoveryState.Comparison;
import milena.metadata.recovery.RecoveryState.Repairing;
import milena.metadata.recovery.RecoveryState.Serving;

/**
 * Holds a partition with its recovery state, and with the values that outlive a state.
 *
 * @param givenUp replicas whose brokers {@code milena recover} has given up, until those register
 */
public record PartitionRecovery(
    PartitionImage partition, RecoveryState state, PastLosses losses, Set<Integer> givenUp) {

  public PartitionRecovery {
    if (!state.fits(partition)) {
      throw new IllegalArgumentException(partition + " can't be " + state);
    }
    givenUp = Set.copyOf(givenUp);
  }

  /** A partition of which nothing else is known. */
  public static PartitionRecovery of(PartitionImage partition, PastLosses losses) {
    RecoveryState state = fitted(new Serving(), partition);
    return new PartitionRecovery(partition, state, losses, Set.of());
  }

  public PartitionRecovery with(RecoveryState changed) {
    return new PartitionRecovery(partition, changed, losses, givenUp);
  }

  public PartitionRecovery givingUp(List<Integer> brokers) {
    return new PartitionRecovery(partition, state, losses, Set.copyOf(brokers));
  }

  /** The state that follows from gaining or losing the leader, or from losing all candidates. */
  static RecoveryState fitted(RecoveryState state, PartitionImage partition) {
    if (state.fits(partition)) {
      return state;
    } else if (partition.hasLeader()) {
      return new Serving();
    }
    Set<Integer> incomplete = state.incomplete();
    OptionalInt baseline = state.baseline();
    return partition.awaitsLogEnds()
        ? Comparison.of(new LogEnds(incomplete, Map.of()), baseline)
        : new AwaitingCandidate(incomplete, baseline);
  }

  /**
   * Whether a follower may yet restore records that the leader of this epoch has lost: while one
   * runs, or while nothing can be committed without the absent ones.
   */
  public boolean awaitsVerification(int leaderEpoch, IntPredicate isRunning) {
    return partition.isr().size() <= 1
        && losses.unverifiedEpoch() >= leaderEpoch
        && (!partition.elr().isEmpty()
            || partition.replicas().stream()
                .anyMatch(broker -> broker != partition.leader() && isRunning.test(broker)));
  }

  /** The in-sync replicas that have reported damaged batches, in ascending order. */
  List<Integer> damaged() {
    return state instanceof Repairing repairing
        ? repairing.damaged().stream().filter(partition.isr()::contains).sorted().toList()
        : List.of();
  }

  /** Whether this result of the replica's scan would change something. */
  boolean awaits(ReplicaReport.Scan scan, int broker) {
    if (!partition.hasLeader() || !partition.isr().contains(broker)) {
      return false;
    }
    List<Integer> damaged = damaged();
    return scan == ReplicaReport.Scan.DAMAGED
        ? partition.replicas().size() > 1 && !damaged.contains(broker)
        : damaged.contains(broker)
            || damaged.contains(partition.leader())
            || !damaged.isEmpty() && partition.leader() == broker && areAllInSync();
  }

  boolean areAllInSync() {
    return partition.isr().containsAll(partition.replicas());
  }
}
