package milena.metadata.recovery;

import java.util.Collections;
import java.util.OptionalInt;
import java.util.Set;
import milena.metadata.PartitionImage;

/**
 * The controller's state of one partition. A <i>candidate</i> is a member of the ISR or the ELR, or
 * the last known leader.
 */
public sealed interface RecoveryState {
  /** The replicas that have lost records since the partition last had a leader. */
  default Set<Integer> incomplete() {
    return Set.of();
  }

  /**
   * The replica that had all committed records until a power loss, usually the last leader. Kafka
   * would elect it, so a log that includes its records may lead without waiting for all others.
   */
  default OptionalInt baseline() {
    return OptionalInt.empty();
  }

  /** Whether a partition with this leader and these candidates can be in this state. */
  boolean fits(PartitionImage partition);

  /** The partition has a leader. */
  record Serving() implements RecoveryState {
    @Override
    public boolean fits(PartitionImage partition) {
      return partition.hasLeader();
    }
  }

  /**
   * The partition has a leader, and replicas have found damaged batches. They keep their roles
   * until another one has scanned its whole log: an earlier scan may be days old, and one accident
   * may have damaged several replicas.
   *
   * @param isLeaderScanned whether the leader has passed such a scan just before this leader epoch,
   *     so that a replica outside the ISR may drop its damaged records and fetch them again
   */
  record Repairing(Set<Integer> damaged, boolean isLeaderScanned) implements RecoveryState {
    public Repairing {
      damaged = Set.copyOf(damaged);
      require(isLeaderScanned || !damaged.isEmpty(), "nothing to repair");
    }

    static RecoveryState of(Set<Integer> damaged, boolean isLeaderScanned) {
      return isLeaderScanned || !damaged.isEmpty()
          ? new Repairing(damaged, isLeaderScanned)
          : new Serving();
    }

    @Override
    public boolean fits(PartitionImage partition) {
      return partition.hasLeader();
    }
  }

  /** No candidate that may lead is running. One leads as soon as it returns with its records. */
  record AwaitingCandidate(Set<Integer> incomplete, OptionalInt baseline) implements RecoveryState {
    public AwaitingCandidate {
      incomplete = Set.copyOf(incomplete);
    }

    @Override
    public boolean fits(PartitionImage partition) {
      return !partition.hasLeader() && !partition.awaitsLogEnds();
    }
  }

  /** No candidate is left, so all replicas report their log ends. */
  sealed interface Comparison extends RecoveryState {
    LogEnds ends();

    Comparison with(LogEnds changed);

    static Comparison of(LogEnds ends, OptionalInt baseline) {
      return baseline.isPresent()
          ? new AfterPowerLoss(ends, baseline.getAsInt(), Set.of())
          : new Comparing(ends);
    }

    @Override
    default Set<Integer> incomplete() {
      return ends().incomplete();
    }

    @Override
    default boolean fits(PartitionImage partition) {
      return partition.awaitsLogEnds();
    }
  }

  /** Any replica may have records that all others lack, so each must report. */
  record Comparing(LogEnds ends) implements Comparison {
    @Override
    public Comparison with(LogEnds changed) {
      return new Comparing(changed);
    }
  }

  /**
   * An unclean election has given up the stopped replicas, and awaits the reports of the others.
   */
  record ComparingRunning(LogEnds ends) implements Comparison {
    @Override
    public Comparison with(LogEnds changed) {
      return new ComparingRunning(changed);
    }
  }

  /**
   * The candidates have lost only what they had not fsynced, or a follower has claimed more than
   * its leader had. The baseline must report, and the others get a limited time.
   *
   * @param awaited stopped replicas that may have committed records which the others have lost
   */
  record AfterPowerLoss(LogEnds ends, int baselineBroker, Set<Integer> awaited)
      implements Comparison {
    /** Machines that lost power together take different times to boot. */
    public static final int INTERVALS_FOR_STOPPED_BROKER = 3;

    /** A registered broker may still be recovering its logs. An awaited one gets as long. */
    public static final int INTERVALS_FOR_RUNNING_BROKER = 100;

    public AfterPowerLoss {
      awaited = Set.copyOf(awaited);
    }

    @Override
    public OptionalInt baseline() {
      return OptionalInt.of(baselineBroker);
    }

    @Override
    public Comparison with(LogEnds changed) {
      return new AfterPowerLoss(changed, baselineBroker, awaited);
    }
  }

  /**
   * The topic was undeleted. The running replicas suffice if one of them is a kept one.
   *
   * @param kept the replicas that had all committed records at the deletion, and have lost none
   */
  record Undeleted(LogEnds ends, Set<Integer> kept) implements Comparison {
    public Undeleted {
      kept = Set.copyOf(kept);
      require(!kept.isEmpty() && Collections.disjoint(kept, ends.incomplete()), "no kept log");
    }

    public static Comparison of(LogEnds ends, Set<Integer> kept) {
      Set<Integer> complete = BrokerSets.minus(kept, ends.incomplete());
      return complete.isEmpty() ? new Comparing(ends) : new Undeleted(ends, complete);
    }

    @Override
    public Comparison with(LogEnds changed) {
      return of(changed, kept);
    }
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException("Impossible recovery state: " + otherwise);
    }
  }
}
