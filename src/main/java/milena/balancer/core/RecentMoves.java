package milena.balancer.core;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.common.TopicIdPartition;
import milena.metadata.BalancerState;
import milena.metadata.BalancerStep.Start;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.metadata.placement.MoveGoal;

/** Remembers the last hours' moves, so that balancing undoes neither its own nor an operator's. */
final class RecentMoves {
  private static final long KEPT_MS = 6 * 3_600_000;

  private record Departure(TopicIdPartition id, int broker) {}

  private final Map<Departure, Long> balancedMs = new HashMap<>();
  private final Map<TopicIdPartition, Long> placedMs = new HashMap<>();

  /** An operator who takes replicas off a broker may be emptying it. */
  private final Map<Integer, Long> relievedMs = new HashMap<>();

  /** Null while another broker is responsible. */
  private ClusterImage before;

  void onStarted(Start move, long nowMs) {
    move.from().stream()
        .filter(id -> move.goal() != MoveGoal.REPLICATION && !move.to().contains(id))
        .forEach(id -> balancedMs.put(new Departure(move.id(), id), nowMs));
  }

  /** Only the responsible broker sees each of the balancer's moves, and so can tell the others. */
  void standBy() {
    before = null;
  }

  void observe(ClusterImage image, long nowMs) {
    if (before != null && before.topics() != image.topics()) {
      for (TopicImage topic : image.topics().values()) {
        TopicImage old = before.topic(topic.id());
        int count = old == null || old == topic ? 0 : old.partitions().size();
        for (int index = 0; index < Math.min(count, topic.partitions().size()); index++) {
          observe(image, new TopicIdPartition(topic.id(), index), nowMs);
        }
      }
    }
    before = image;
  }

  private void observe(ClusterImage image, TopicIdPartition id, long nowMs) {
    PartitionImage old = before.partition(id);
    PartitionImage now = image.partition(id);
    List<Integer> wanted = now.replicasWanted();
    BalancerState.Move own = BalancerState.of(image).moves().get(id);
    if (old.replicas().containsAll(wanted) || own != null && own.isOf(now)) {
      return;
    }
    placedMs.put(id, nowMs);
    old.replicasBefore().stream()
        .filter(broker -> !wanted.contains(broker))
        .forEach(broker -> relievedMs.put(broker, nowMs));
  }

  void expire(long nowMs) {
    List.of(balancedMs, placedMs, relievedMs)
        .forEach(each -> each.values().removeIf(ms -> nowMs - ms >= KEPT_MS));
  }

  /** Whether balancing may put this partition on the broker. */
  boolean allows(TopicIdPartition id, int broker) {
    return !balancedMs.containsKey(new Departure(id, broker))
        && !placedMs.containsKey(id)
        && !relievedMs.containsKey(broker);
  }
}
