package milena.metadata.election;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import milena.metadata.PartitionImage;
import milena.metadata.PartitionImage.Reassignment;
import org.apache.kafka.common.Uuid;

/**
 * Computes the replicas of a partition during a reassignment. The wanted replicas come first, in
 * their order; those to be removed stay behind them until the reassignment ends:
 *
 * <pre>
 *   [1, 2] --to(3, 2)--> [3, 2, 1], adding 3, removing 1 --ended--> [3, 2]
 *                             |
 *                             +--cancelled--> [2, 1]
 * </pre>
 */
public record ReplicaPlan(
    List<Integer> replicas, List<Uuid> directories, Reassignment reassignment) {

  public ReplicaPlan {
    replicas = List.copyOf(replicas);
    directories = List.copyOf(directories);
  }

  public static ReplicaPlan of(PartitionImage partition) {
    return new ReplicaPlan(partition.replicas(), partition.directories(), partition.reassignment());
  }

  /**
   * Plans a move to these brokers. A replica that an earlier plan added and this one doesn't want
   * is removed at once unless it may have needed data.
   *
   * @param newDirectories chooses log directories for new replicas
   */
  public static ReplicaPlan to(
      PartitionImage partition, List<Integer> wanted, IntFunction<Uuid> newDirectories) {
    List<Integer> before = partition.replicasBefore();
    List<Integer> replicas = new ArrayList<>(wanted);
    for (int broker : partition.replicas()) {
      boolean needed =
          before.contains(broker) || holds(partition, broker) || partition.awaitsLogEnds();
      if (!wanted.contains(broker) && needed) {
        replicas.add(broker);
      }
    }
    List<Uuid> directories = new ArrayList<>(replicas.size());
    for (int broker : replicas) {
      Uuid present = partition.directoryOf(broker);
      directories.add(present == null ? newDirectories.apply(broker) : present);
    }
    return new ReplicaPlan(
        replicas,
        directories,
        new Reassignment(without(replicas, before), without(replicas, wanted)));
  }

  /**
   * Whether the broker may have all committed records: it is in sync or eligible or, if no replica
   * is, it was the last leader.
   */
  public static boolean holds(PartitionImage partition, int broker) {
    boolean noneDoes = partition.isr().isEmpty() && partition.elr().isEmpty();
    return noneDoes
        ? broker == partition.lastKnownLeader()
        : partition.isr().contains(broker) || partition.elr().contains(broker);
  }

  /** The plan after the reassignment. */
  ReplicaPlan ended() {
    return reduced(reassignment.removing());
  }

  /** The plan after cancelling the reassignment. */
  public ReplicaPlan cancelled() {
    return reduced(reassignment.adding());
  }

  private ReplicaPlan reduced(List<Integer> leaving) {
    if (!reassignment.isUnderWay()) {
      return this;
    }
    List<Integer> rest = without(replicas, leaving);
    return new ReplicaPlan(
        rest,
        rest.stream().map(broker -> directories.get(replicas.indexOf(broker))).toList(),
        Reassignment.NONE);
  }

  private static List<Integer> without(List<Integer> brokers, List<Integer> some) {
    return brokers.stream().filter(broker -> !some.contains(broker)).toList();
  }
}
