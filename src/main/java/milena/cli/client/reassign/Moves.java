package milena.cli.client.reassign;

import static milena.cli.client.Results.await;
import static milena.cli.client.Results.ifAllowed;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import milena.cli.client.BrokerChecks;
import milena.cli.client.Topics;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;

/** Looks up replica assignments, and starts and cancels partition reassignments. */
final class Moves {
  /** Controllers reject requests that change more than 10,000 partitions. */
  private static final int PARTITIONS_PER_REQUEST = 2_000;

  private Moves() {}

  /** The replicas of these topics, as they will be when the moves in progress have ended. */
  static ReassignmentPlan wanted(Admin admin, Supplier<Collection<TopicDescription>> topics) {
    return replicas(admin, topics, PartitionReassignment::removingReplicas);
  }

  /** The replicas of these topics, as they were before the moves in progress began. */
  static ReassignmentPlan settled(Admin admin, Supplier<Collection<TopicDescription>> topics) {
    return replicas(admin, topics, PartitionReassignment::addingReplicas);
  }

  private static ReassignmentPlan replicas(
      Admin admin,
      Supplier<Collection<TopicDescription>> topics,
      Function<PartitionReassignment, List<Integer>> without) {
    // List the reassignments first, so that one that finishes meanwhile isn't missed.
    Map<TopicPartition, PartitionReassignment> moving =
        ifAllowed(admin.listPartitionReassignments().reassignments());
    Map<TopicPartition, List<Integer>> replicas = new HashMap<>();
    for (var partition : Topics.partitions(topics.get()).entrySet()) {
      PartitionReassignment move = moving.get(partition.getKey());
      replicas.put(
          partition.getKey(),
          move == null
              ? Topics.ids(partition.getValue().replicas())
              : move.replicas().stream().filter(id -> !without.apply(move).contains(id)).toList());
    }
    return new ReassignmentPlan(replicas);
  }

  /** The brokers that may get new replicas, with their racks. */
  static Map<Integer, String> targets(Admin admin, Collection<Node> up) {
    Map<Integer, String> racks = new TreeMap<>();
    up.forEach(node -> racks.put(node.id(), node.rack()));
    ifAllowed(admin.describeLogDirs(List.copyOf(racks.keySet())).allDescriptions())
        .forEach(
            (broker, directories) -> {
              if (directories.values().stream()
                  .allMatch(each -> each.isCordoned() || each.error() != null)) {
                racks.remove(broker);
              }
            });
    return racks;
  }

  /** The registered brokers that are down, with their racks. */
  static Map<Integer, String> down(Admin admin) {
    Map<Integer, String> racks = new TreeMap<>();
    BrokerChecks.byId(admin).values().stream()
        .filter(Node::isFenced)
        .forEach(node -> racks.put(node.id(), node.rack()));
    return racks;
  }

  /** Begins to move partitions to these brokers. */
  static void start(Admin admin, ReassignmentPlan plan) {
    alter(
        admin,
        plan.replicas().keySet(),
        p -> Optional.of(new NewPartitionReassignment(plan.replicas().get(p))));
  }

  static void cancel(Admin admin, Collection<TopicPartition> partitions) {
    alter(admin, partitions, any -> Optional.empty());
  }

  private static void alter(
      Admin admin,
      Collection<TopicPartition> partitions,
      Function<TopicPartition, Optional<NewPartitionReassignment>> target) {
    List<TopicPartition> all = new ArrayList<>(partitions);
    for (int first = 0; first < all.size(); first += PARTITIONS_PER_REQUEST) {
      Map<TopicPartition, Optional<NewPartitionReassignment>> some = new HashMap<>();
      all.subList(first, Math.min(all.size(), first + PARTITIONS_PER_REQUEST))
          .forEach(partition -> some.put(partition, target.apply(partition)));
      for (KafkaFuture<Void> result : admin.alterPartitionReassignments(some).values().values()) {
        try {
          await(result);
        } catch (NoReassignmentInProgressException e) {
          // It has finished just before its cancellation.
        }
      }
    }
  }
}
