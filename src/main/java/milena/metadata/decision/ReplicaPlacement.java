package milena.metadata.decision;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.metadata.AnnouncedLogDirs;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.PartitionImage;
import milena.metadata.TopicTotals;
import milena.metadata.placement.PlanBroker;
import milena.metadata.placement.PlanPartition;
import milena.metadata.placement.ReplicaPlanner;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Places new partitions. An even spread over the racks comes first, even if that takes a broker
 * that is down: an outage ends, but the placement stays. Next, each active broker gets its share of
 * a topic's leaders and replicas, and the rest goes to the brokers that have the fewest of all
 * topics. The same input always gives the same placement.
 */
final class ReplicaPlacement {
  private final List<Integer> active = new ArrayList<>();

  /**
   * The brokers that are fenced or shutting down, or degraded or nearly full while others aren't.
   */
  private final Set<Integer> inactive = new TreeSet<>();

  private final Map<Integer, String> racks = new HashMap<>();

  /** The totals of all topics, including the partitions placed here. */
  private final Load cluster = new Load();

  private boolean hasCordoned;

  /**
   * @param start a random number that decides between equal brokers
   */
  ReplicaPlacement(ClusterImage image, int start) {
    cluster.addAll(image.totals());
    List<Integer> avoided = new ArrayList<>();
    for (BrokerImage broker : image.brokers().values()) {
      AnnouncedLogDirs directories = new AnnouncedLogDirs(image, broker.id());
      List<Uuid> allowed = directories.uncordoned(broker.directories());
      List<Uuid> usable =
          allowed.stream()
              .filter(id -> !directories.isNearlyFull(id))
              .filter(id -> !Degradation.of(image, broker.id(), id).isInForce())
              .toList();
      if (usable.isEmpty() && !allowed.isEmpty() && broker.active()) {
        avoided.add(broker.id());
      }
      if (AnnouncedLogDirs.isCordoned(image, broker)) {
        hasCordoned = true;
      } else {
        (broker.active() ? active : inactive).add(broker.id());
        racks.put(broker.id(), broker.rack().orElse(""));
      }
    }
    if (avoided.size() < active.size()) {
      active.removeAll(avoided);
      inactive.addAll(avoided);
    }
    Collections.sort(active);
    Collections.rotate(active, Math.floorMod(start, Math.max(1, active.size())));
  }

  /**
   * The brokers of new partitions of one topic, each with the preferred leader first.
   *
   * @param present the partitions that the topic has
   */
  List<List<Integer>> place(List<PartitionImage> present, int count, int replicationFactor) {
    int known = racks.size();
    if (replicationFactor > known) {
      throw unreachable(
          replicationFactor,
          "The target replication factor of %d cannot be reached because only %d broker(s) are registered%s."
              .formatted(
                  replicationFactor,
                  known,
                  hasCordoned ? " and have a log directory that is not cordoned" : ""));
    }
    if (active.isEmpty()) {
      throw unreachable(
          replicationFactor,
          "All brokers are currently fenced" + (hasCordoned ? " or cordoned." : "."));
    }
    List<List<Integer>> placed = new TopicPlacement(present).place(count, replicationFactor);
    placed.forEach(cluster::add);
    return placed;
  }

  private static ApiException unreachable(int replicationFactor, String why) {
    return Errors.INVALID_REPLICATION_FACTOR.exception(
        "Unable to replicate the partition %d time(s): %s".formatted(replicationFactor, why));
  }

  /** Counts replicas and preferred leaders by broker. */
  private static final class Load {
    private final Map<Integer, int[]> counts = new HashMap<>();

    void addAll(TopicTotals totals) {
      totals.replicas().forEach((broker, count) -> of(broker)[0] += count);
      totals.leaders().forEach((broker, count) -> of(broker)[1] += count);
    }

    void addAll(List<PartitionImage> partitions) {
      partitions.forEach(partition -> add(partition.replicasWanted()));
    }

    void add(List<Integer> brokers) {
      brokers.forEach(broker -> of(broker)[0]++);
      of(brokers.get(0))[1]++;
    }

    int replicas(int broker) {
      return of(broker)[0];
    }

    int leaders(int broker) {
      return of(broker)[1];
    }

    private int[] of(int broker) {
      return counts.computeIfAbsent(broker, any -> new int[2]);
    }
  }

  /** Places the new partitions of one topic. */
  private final class TopicPlacement {
    private final List<Integer> usable = Stream.concat(active.stream(), inactive.stream()).toList();
    private final Comparator<Integer> activeFirst = Comparator.comparing(inactive::contains);
    private final Load before = new Load();
    private final Load added = new Load();

    /** How often a broker follows a leader, by both ids. */
    private final Map<List<Integer>, Integer> pairs = new HashMap<>();

    /** The replicas of all topics for each broker of a rack. */
    private final Map<String, Double> rackLoads = new HashMap<>();

    private final Comparator<Integer> byReplicas =
        Comparator.<Integer>comparingInt(b -> before.replicas(b) + added.replicas(b))
            .thenComparingInt(b -> cluster.replicas(b) + added.replicas(b))
            .thenComparingDouble(b -> rackLoads.get(racks.get(b)));
    private final Comparator<Integer> byLeaders =
        Comparator.<Integer>comparingInt(b -> before.leaders(b) + added.leaders(b))
            .thenComparingInt(b -> cluster.leaders(b) + added.leaders(b));

    TopicPlacement(List<PartitionImage> present) {
      before.addAll(present);
    }

    List<List<Integer>> place(int count, int factor) {
      List<List<Integer>> placed = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        placed.add(next(factor));
        added.add(placed.get(i));
      }
      return count == 1 || isEven() ? placed : evened(placed);
    }

    /**
     * Begins with a broker that is due to lead. Among equal followers it takes those that lead
     * most, which leaves the others free to lead the next partitions.
     */
    private List<Integer> next(int factor) {
      rackLoads.putAll(
          usable.stream()
              .collect(
                  Collectors.groupingBy(
                      racks::get,
                      Collectors.averagingInt(b -> cluster.replicas(b) + added.replicas(b)))));
      List<Integer> chosen = new ArrayList<>();
      chosen.add(Collections.min(active, byLeaders.thenComparing(byReplicas)));
      Comparator<Integer> asFollower =
          Comparator.<Integer>comparingInt(b -> chosen.contains(b) ? factor : inRackOf(b, chosen))
              .thenComparing(activeFirst)
              .thenComparing(byReplicas)
              .thenComparing(byLeaders.reversed())
              .thenComparingInt(b -> pairs.getOrDefault(List.of(chosen.get(0), b), 0));
      while (chosen.size() < factor) {
        chosen.add(Collections.min(usable, asFollower));
      }
      Integer leader =
          Collections.min(
              chosen, activeFirst.thenComparing(byLeaders).thenComparing(byReplicas.reversed()));
      chosen.remove(leader);
      // The first follower takes over when the leader fails, so it shouldn't always be the same.
      chosen.sort(activeFirst.thenComparingInt(b -> pairs.getOrDefault(List.of(leader, b), 0)));
      chosen.stream().limit(1).forEach(b -> pairs.merge(List.of(leader, b), 1, Integer::sum));
      chosen.add(0, leader);
      return chosen;
    }

    /** Counts the chosen brokers in this broker's rack. */
    private int inRackOf(int broker, List<Integer> chosen) {
      return (int) chosen.stream().filter(b -> racks.get(b).equals(racks.get(broker))).count();
    }

    private boolean isEven() {
      var levels =
          active.stream().mapToDouble(b -> added.replicas(b) + others(b)).summaryStatistics();
      return levels.getMax() - levels.getMin() <= 1;
    }

    /** Choosing one partition at a time can end in a corner: then some followers change places. */
    private List<List<Integer>> evened(List<List<Integer>> placed) {
      List<PlanPartition> partitions =
          placed.stream()
              .map(its -> new PlanPartition("", 0, 0, its, pinned(its), any -> true))
              .toList();
      List<PlanBroker> brokers =
          racks.keySet().stream()
              .sorted()
              .map(id -> new PlanBroker(id, racks.get(id), !inactive.contains(id), 0, 0))
              .toList();
      return new ReplicaPlanner(brokers, ReplicaPlanner.DEFAULT_MAX_DISK_PERCENT)
          .evenCounts(partitions, this::others);
    }

    /** The leader stays, and an inactive broker was chosen only because no active one could be. */
    private List<Integer> pinned(List<Integer> brokers) {
      return brokers.stream()
          .filter(b -> b.equals(brokers.get(0)) || inactive.contains(b))
          .toList();
    }

    /** The topic's earlier replicas on a broker, and as a fraction its rank in the cluster. */
    private double others(int broker) {
      int own = cluster.replicas(broker) - before.replicas(broker);
      long emptier =
          active.stream().filter(b -> cluster.replicas(b) - before.replicas(b) < own).count();
      return before.replicas(broker) + (double) emptier / active.size();
    }
  }
}
