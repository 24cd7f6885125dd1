package milena.balancer.core;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import milena.common.Amounts;
import milena.common.TopicIdPartition;
import milena.common.config.BalancerConfig;
import milena.metadata.BalancerState;
import milena.metadata.BalancerStep.Start;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.Degradation.Cause;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import milena.metadata.placement.BrokerTotals;
import milena.metadata.placement.MoveGoal;
import milena.metadata.placement.PlanBroker;
import milena.metadata.placement.PlanPartition;
import milena.metadata.placement.Racks;
import milena.metadata.placement.ReplicaPlanner;
import milena.metadata.placement.ReplicaPlanner.Assignment;
import milena.metadata.placement.ReplicaPlanner.Scope;

/** Makes one plan: it decides which partitions may move, and whether the result is worth it. */
final class MovePlanning {
  /** Balancing begins only if it changes some broker's load by this part of the average. */
  private static final double THRESHOLD = 0.1;

  private static final long LEAST_BYTES = 64 << 20;
  private static final long LEAST_BYTES_PER_SECOND = 1 << 20;
  private static final long LEAST_COUNT = 2;

  /**
   * @param obstacles the goals that the moves don't reach, and why
   */
  record Plan(List<Start> moves, List<String> obstacles) {}

  private final ClusterImage image;
  private final Situation situation;
  private final ClusterUsage usage;
  private final RecentMoves recent;
  private final Map<Integer, String> racks;
  private final List<TopicIdPartition> ids = new ArrayList<>();
  private final List<PlanPartition> partitions = new ArrayList<>();
  private final Map<Integer, Integer> replicaCounts;

  /** The names of the partitions that should move but can't, by the reason. */
  private final Map<String, List<String>> blocked = new TreeMap<>();

  /** By broker: the largest partition that fits into the directory that it would choose. */
  private final Map<Integer, Double> rooms = new HashMap<>();

  private final Set<Integer> tooFull = new HashSet<>();
  private final BitSet mustMove = new BitSet();

  MovePlanning(ClusterImage image, Situation situation, ClusterUsage usage, RecentMoves recent) {
    this.image = image;
    this.situation = situation;
    this.usage = usage;
    this.recent = recent;
    this.racks = Racks.completed(Situation.racksOf(image, image.brokers().keySet()));
    this.replicaCounts = new HashMap<>(image.totals().replicas());
    for (int id : situation.active()) {
      DiskReport disks = usage.of(id);
      rooms.put(id, disks.roomBytes());
      if (disks.usedBytes() > situation.config().maxDiskPercent() / 100.0 * disks.capacityBytes()) {
        tooFull.add(id);
      }
    }
    for (String name : new TreeSet<>(image.topicIds().keySet())) {
      TopicImage topic = image.topic(name);
      for (int index = 0; index < topic.partitions().size(); index++) {
        add(topic, new TopicIdPartition(topic.id(), index));
      }
    }
  }

  private void add(TopicImage topic, TopicIdPartition id) {
    PartitionImage partition = image.partition(id);
    List<Integer> wanted = partition.replicasWanted();
    int factor = situation.factors().getOrDefault(topic.id(), wanted.size());
    boolean isRequested =
        factor != wanted.size() || wanted.stream().anyMatch(situation.draining()::contains);
    boolean isNeeded = isRequested || wanted.stream().anyMatch(situation.leaving()::contains);
    String obstacle = obstacle(topic.name(), id, partition, isRequested);
    List<Integer> brokers = obstacle.isEmpty() ? withFactor(partition, factor) : wanted;
    if (obstacle.isEmpty() && awaitsBroker(brokers)) {
      obstacle = "another of their brokers is down. Start it, or drain it too";
      brokers = wanted;
    }
    if (isNeeded && !obstacle.isEmpty()) {
      block(id, obstacle);
    }
    mustMove.set(ids.size(), isNeeded && obstacle.isEmpty());
    List<Integer> behind = wanted.stream().filter(each -> !partition.isr().contains(each)).toList();
    IntFunction<Degradation> replicas = Degradation.ofReplicas(image, partition);
    // A full disk is degraded, and stays so until replicas have left it.
    boolean isSettled =
        !partition.reassignment().isUnderWay()
            && behind.stream().allMatch(each -> replicas.apply(each).cause() == Cause.DISK_FULL);
    List<Integer> pinned = brokers;
    if (obstacle.isEmpty() && isNeeded) {
      pinned = brokers.stream().filter(this::stays).toList();
    } else if (obstacle.isEmpty() && isSettled) {
      pinned =
          behind.isEmpty()
              ? List.of()
              : brokers.stream().filter(partition.isr()::contains).toList();
    }
    boolean isUrgent = isNeeded || !Collections.disjoint(wanted, tooFull);
    long bytes = usage.bytes(id);
    ids.add(id);
    partitions.add(
        new PlanPartition(
            topic.name(),
            bytes,
            usage.bytesPerSecond(id),
            brokers,
            pinned,
            broker ->
                partition.replicas().contains(broker)
                    || (isUrgent || recent.allows(id, broker))
                        && bytes < rooms.getOrDefault(broker, 0.0)));
  }

  private boolean stays(int broker) {
    return situation.active().contains(broker) && !situation.leaving().contains(broker);
  }

  private String obstacle(
      String topic, TopicIdPartition id, PartitionImage partition, boolean isRequested) {
    if (!BalancerState.of(image).owns(id, partition)) {
      return "they are being reassigned manually";
    } else if (!partition.hasLeader()) {
      return "they have no leader, or their replicas disagree. Start their brokers. To give their records up, delete"
          + " the topic, or start a reassignment of them, elect a leader uncleanly, and start it again";
    }
    return !isRequested && situation.config().excludes(topic)
        ? "they are in " + BalancerConfig.EXCLUDED_TOPICS
        : "";
  }

  /**
   * A reassignment can't end while a broker that stays is down. But draining a dead broker also
   * gives up the others that are down, or two dead ones would wait for each other.
   */
  private boolean awaitsBroker(List<Integer> brokers) {
    List<Integer> down =
        brokers.stream()
            .filter(id -> id != PlanPartition.NO_BROKER && !situation.active().contains(id))
            .toList();
    return !situation.leaving().containsAll(down)
        && down.stream().noneMatch(situation.draining()::contains);
  }

  private List<Integer> withFactor(PartitionImage partition, int factor) {
    List<Integer> brokers = new ArrayList<>(partition.replicasWanted());
    while (brokers.size() < factor) {
      brokers.add(PlanPartition.NO_BROKER);
    }
    while (brokers.size() > factor) {
      Integer surplus =
          Collections.max(
              brokers,
              Comparator.<Integer, Boolean>comparing(
                      id -> !stays(id) || !partition.isr().contains(id))
                  .thenComparing(
                      id ->
                          brokers.stream()
                              .filter(other -> Objects.equals(racks.get(other), racks.get(id)))
                              .count())
                  .thenComparing(id -> !id.equals(brokers.get(0)))
                  .thenComparing(id -> replicaCounts.getOrDefault(id, 0)));
      brokers.remove(surplus);
      replicaCounts.merge(surplus, -1, Integer::sum);
    }
    return brokers;
  }

  private void block(TopicIdPartition id, String reason) {
    blocked
        .computeIfAbsent(reason, any -> new ArrayList<>())
        .add(image.topic(id.topicId()).name() + "-" + id.partition());
  }

  /**
   * @param balances whether to serve all goals, and not only replication
   * @param continues whether balancing has begun, and so needs no threshold
   */
  Plan plan(boolean balances, boolean continues) {
    if (!balances && mustMove.isEmpty()) {
      return new Plan(List.of(), obstacles());
    }
    List<PlanBroker> brokers =
        situation.active().stream()
            .filter(this::stays)
            .sorted()
            .map(
                id ->
                    new PlanBroker(
                        id,
                        racks.get(id),
                        situation.receivers().contains(id),
                        usage.of(id).capacityBytes(),
                        usage.of(id).otherBytes()))
            .toList();
    ReplicaPlanner planner = new ReplicaPlanner(brokers, situation.config().maxDiskPercent());
    List<Assignment> plan =
        planner.plan(partitions, balances ? Scope.EVERYTHING : Scope.NOTHING_ELSE);
    if (balances && !continues && !isWorthCopying(plan)) {
      plan = planner.plan(partitions, Scope.LEADERS);
      plan = isWorthLeading(plan) ? plan : planner.plan(partitions, Scope.NOTHING_ELSE);
    }
    List<Start> moves = moves(plan);
    if (balances) {
      blockPoorSpreads(plan);
    }
    List<String> obstacles = obstacles();
    MissingKeys missing = situation.missingKeys();
    if (!missing.brokers().isEmpty()) {
      obstacles.add(
          0,
          "Brokers %s get no replicas, because they lack the encryption keys %s. Update their key files."
              .formatted(Amounts.firstOf(missing.brokers()), Amounts.firstOf(missing.names())));
    }
    if (balances) {
      obstacles.addAll(fullDisks(brokers, plan));
    }
    return new Plan(moves, obstacles);
  }

  private List<Start> moves(List<Assignment> plan) {
    List<Start> moves = new ArrayList<>();
    for (int p = 0; p < plan.size(); p++) {
      List<Integer> from = image.partition(ids.get(p)).replicasWanted();
      List<Integer> to = plan.get(p).brokers();
      if (!to.equals(from)) {
        moves.add(
            new Start(
                ids.get(p), from, to, mustMove.get(p) ? MoveGoal.REPLICATION : plan.get(p).goal()));
      }
      if (mustMove.get(p)
          && (to.size() < partitions.get(p).brokers().size()
              || !to.stream().allMatch(this::stays))) {
        block(ids.get(p), "no other broker is up, uncordoned and has room");
      }
    }
    // The partitions with the fewest intact copies come first.
    moves.sort(
        Comparator.comparing(Start::goal)
            .thenComparing(each -> image.partition(each.id()).isr().size()));
    return moves;
  }

  private void blockPoorSpreads(List<Assignment> plan) {
    Racks usable = new Racks(Situation.racksOf(image, situation.receivers()));
    for (int p = 0; p < plan.size(); p++) {
      if (partitions.get(p).pinned().isEmpty() && usable.isPoorSpread(plan.get(p).brokers())) {
        block(
            ids.get(p),
            "the other racks have no room, or an operator has moved them, or replicas of those racks, in the last six hours");
      }
    }
  }

  private List<String> obstacles() {
    List<String> obstacles = new ArrayList<>();
    blocked.forEach(
        (reason, names) ->
            obstacles.add(
                "Replicas of %s can't be placed: %s.".formatted(Amounts.firstOf(names), reason)));
    return obstacles;
  }

  private List<String> fullDisks(List<PlanBroker> brokers, List<Assignment> plan) {
    Map<Integer, BrokerTotals> after = BrokerTotals.of(partitions, p -> plan.get(p).brokers());
    int percent = situation.config().maxDiskPercent();
    List<Integer> full =
        brokers.stream()
            .filter(
                each ->
                    each.receives()
                        && each.otherBytes()
                                + after.getOrDefault(each.id(), BrokerTotals.NONE).bytes()
                            > percent / 100.0 * each.capacityBytes())
            .map(PlanBroker::id)
            .toList();
    return full.isEmpty()
        ? List.of()
        : List.of(
            "The disks of brokers %s stay above %d%%: no move can relieve them enough. Add a broker or disk space."
                .formatted(Amounts.firstOf(full), percent));
  }

  private boolean isWorthCopying(List<Assignment> plan) {
    boolean isUrgent =
        plan.stream()
            .map(Assignment::goal)
            .anyMatch(
                goal -> goal == MoveGoal.RACKS || goal == MoveGoal.DISK || goal == MoveGoal.TOPIC);
    return isUrgent
        || changes(plan, BrokerTotals::bytes, LEAST_BYTES)
        || changes(plan, BrokerTotals::replicas, LEAST_COUNT);
  }

  private boolean isWorthLeading(List<Assignment> plan) {
    return changes(plan, BrokerTotals::bytesPerSecond, LEAST_BYTES_PER_SECOND)
        || changes(plan, BrokerTotals::leaders, LEAST_COUNT);
  }

  private boolean changes(List<Assignment> plan, ToLongFunction<BrokerTotals> load, long least) {
    Map<Integer, BrokerTotals> before =
        BrokerTotals.of(partitions, p -> partitions.get(p).brokers());
    Map<Integer, BrokerTotals> after = BrokerTotals.of(partitions, p -> plan.get(p).brokers());
    double enough =
        Math.max(least, THRESHOLD * after.values().stream().mapToLong(load).average().orElse(0));
    return situation.receivers().stream()
        .anyMatch(
            id ->
                (after.containsKey(id) && !before.containsKey(id))
                    || Math.abs(
                            load.applyAsLong(after.getOrDefault(id, BrokerTotals.NONE))
                                - load.applyAsLong(before.getOrDefault(id, BrokerTotals.NONE)))
                        >= enough);
  }
}
