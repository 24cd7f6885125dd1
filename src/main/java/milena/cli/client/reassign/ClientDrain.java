package milena.cli.client.reassign;

import static milena.cli.client.Results.await;

import java.io.PrintWriter;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import milena.cli.client.CommandFailure;
import milena.cli.client.Configs;
import milena.cli.client.Topics;
import milena.common.Cordon;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.AuthorizationException;

/** Drains the brokers of a cluster that has no balancer. */
final class ClientDrain {
  private static final long POLL_MS = 500;
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Admin admin;
  private final Set<Integer> drained;
  private final Long throttle;

  /** The moves that this run has started. */
  private final Map<TopicPartition, List<Integer>> started = new HashMap<>();

  private long movingNanos = System.nanoTime();

  /**
   * @param throttle bytes per second; null for no limit
   */
  ClientDrain(Admin admin, Set<Integer> drained, Long throttle) {
    this.admin = admin;
    this.drained = drained;
    this.throttle = throttle;
  }

  void requirePossible() {
    left();
    plan();
  }

  boolean isDone() {
    return Topics.partitions(topics()).values().stream()
        .allMatch(each -> Collections.disjoint(Topics.ids(each.replicas()), drained));
  }

  /** Returns whether the brokers could be cordoned. */
  boolean run(PrintWriter progress) throws InterruptedException {
    List<Integer> up = Topics.ids(await(admin.describeCluster().nodes()));
    boolean isCordoned = drained.stream().filter(up::contains).allMatch(this::cordon);
    long reportedNanos = System.nanoTime() - REPORT_NANOS;
    start(plan());
    for (int left = left(); left > 0; left = left()) {
      if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
        reportedNanos = System.nanoTime();
        progress
            .printf(
                Locale.ROOT, "Moving partitions off the brokers %s: %,d to go.%n", drained, left)
            .flush();
      }
      Thread.sleep(POLL_MS + left);
      requireMoving();
      start(plan()); // for topics that were created meanwhile
    }
    if (throttle != null && await(admin.listPartitionReassignments().reassignments()).isEmpty()) {
      MoveThrottles.clear(admin, Topics.all(admin));
    }
    if (!started.isEmpty()) {
      // A partition for which this fails keeps a working leader.
      await(admin.electLeaders(ElectionType.PREFERRED, started.keySet()).partitions());
    }
    return isCordoned;
  }

  /** Keeps new topics off the broker. Returns false if the cluster is too old for that. */
  private boolean cordon(int broker) {
    try {
      Configs.alter(admin, Configs.broker(broker), Map.of(Cordon.SETTING, Cordon.ALL), List.of());
      return true;
    } catch (AuthorizationException e) {
      throw e;
    } catch (KafkaException e) {
      return false;
    }
  }

  /**
   * Fails when somebody has cancelled the moves. A broker that lags gets time to learn of their
   * end.
   */
  private void requireMoving() {
    if (!await(admin.listPartitionReassignments().reassignments()).isEmpty()) {
      movingNanos = System.nanoTime();
    } else if (System.nanoTime() - movingNanos > REPORT_NANOS && left() > 0) {
      throw new CommandFailure(
          "The reassignments were cancelled. Run this again, or keep a broker: milena configs unset broker ID "
              + Cordon.SETTING);
    }
  }

  /** Describes all topics, except those that are deleted meanwhile. */
  private Collection<TopicDescription> topics() {
    return Topics.existing(admin, Topics.all(admin));
  }

  /**
   * The number of partitions on the drained brokers.
   *
   * @throws CommandFailure when one of them would wait for a broker that is down
   */
  private int left() {
    List<Integer> up = Topics.ids(await(admin.describeCluster().nodes()));
    int left = 0;
    for (var each : Topics.partitions(topics()).entrySet()) {
      TopicPartitionInfo partition = each.getValue();
      List<Integer> brokers = Topics.ids(partition.replicas());
      if (!Collections.disjoint(brokers, drained)) {
        left++;
        // Without a leader, the broker itself may have the only whole copy. Brokers that are down
        // together lose their shared replicas together, or each would wait for the other.
        List<Integer> needed =
            Topics.hasLeader(partition)
                    && brokers.stream().anyMatch(id -> drained.contains(id) && !up.contains(id))
                ? started.getOrDefault(each.getKey(), List.of())
                : brokers;
        for (int id : needed) {
          if (!up.contains(id)) {
            throw new CommandFailure(
                "Broker %d is down, and %s can't move without it. Start it, and run this again."
                    .formatted(id, each.getKey()));
          }
        }
      }
    }
    return left;
  }

  /** The moves that are still to be started. */
  private ReassignmentPlan plan() {
    Map<TopicPartition, List<Integer>> now = Moves.wanted(admin, () -> topics()).replicas();
    now.replaceAll(started::getOrDefault); // a broker may still report a finished reassignment
    if (now.values().stream().allMatch(brokers -> Collections.disjoint(brokers, drained))) {
      return new ReassignmentPlan(Map.of());
    }
    Collection<Node> up = await(admin.describeCluster().nodes());
    Map<Integer, String> targets = Moves.targets(admin, up);
    targets.keySet().removeAll(drained);
    // Partitions of other brokers count for the shares, if they can stay where they are.
    now.values()
        .removeIf(its -> Collections.disjoint(its, drained) && !targets.keySet().containsAll(its));
    Map<Integer, String> down = Moves.down(admin);
    // The brokers of a rack that is permanently lost must not wait for each other.
    if (Collections.disjoint(down.keySet(), drained)
        && !new ReassignmentPlan(now).needing(down, targets).isEmpty()) {
      throw new CommandFailure(
          ("While brokers %s are down, draining %s would put too many replicas into one"
                  + " rack. Start those brokers, or drain them first.")
              .formatted(down.keySet(), drained));
    }
    LogDirs disks = LogDirs.of(admin, Topics.ids(up));
    return new ReassignmentPlan(now)
        .drained(disks.sizes(), disks.brokers(targets, now.keySet()))
        .without(now);
  }

  private void start(ReassignmentPlan plan) {
    if (throttle != null && !plan.replicas().isEmpty()) {
      Map<TopicPartition, List<Integer>> all = new HashMap<>(started);
      all.putAll(plan.replicas());
      MoveThrottles.set(
          admin,
          new ReassignmentPlan(all),
          Moves.settled(admin, () -> topics()).replicas(),
          throttle);
    }
    Moves.start(admin, plan);
    movingNanos = plan.replicas().isEmpty() ? movingNanos : System.nanoTime();
    started.putAll(plan.replicas());
  }
}
