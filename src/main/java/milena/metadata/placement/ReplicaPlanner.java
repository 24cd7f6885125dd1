package milena.metadata.placement;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Plans where replicas and preferred leaders go. It balances leaders like replicas: a leadership is
 * a single replica that only the partition's brokers may hold, and its traffic is its size. The
 * same input always gives the same plan.
 *
 * @param maxDiskPercent a disk that is fuller gives replicas away
 */
public record ReplicaPlanner(List<PlanBroker> brokers, int maxDiskPercent) {
  public static final int DEFAULT_MAX_DISK_PERCENT = 80;

  private static final long NEGLIGIBLE_BYTES = 1 << 20;
  private static final long NEGLIGIBLE_BYTES_PER_SECOND = 10 << 10;

  /** Each trade plans all leaders again, and more partitions leave enough choice without it. */
  private static final int MAX_TRADED_PARTITIONS = 500;

  /** What a plan may change, besides placing the homeless replicas. */
  public enum Scope {
    NOTHING_ELSE,
    LEADERS,
    EVERYTHING
  }

  /**
   * A partition after the plan.
   *
   * @param goal why it changes; null if it doesn't
   */
  public record Assignment(List<Integer> brokers, MoveGoal goal) {}

  /** Returns one assignment for each partition. */
  public List<Assignment> plan(List<PlanPartition> partitions, Scope scope) {
    Set<Integer> ids = brokers.stream().map(PlanBroker::id).collect(Collectors.toSet());
    List<PlanPartition> movable =
        scope == Scope.EVERYTHING
            ? partitions
            : partitions.stream()
                .map(
                    each ->
                        each.pinnedTo(
                            each.brokers().stream()
                                .filter(id -> ids.contains(id) || each.pinned().contains(id))
                                .toList()))
                .toList();
    ReplicaLayout replicas = new ReplicaLayout(brokers, movable, NEGLIGIBLE_BYTES, null);
    Balance balance = new Balance(replicas, maxDiskPercent);
    balance.run();
    List<PlanPartition> led = scope == Scope.NOTHING_ELSE ? movable : partitions;
    ReplicaLayout leaders = leaders(led, replicas);
    for (int trades = 0;
        trades < partitions.size()
            && partitions.size() <= MAX_TRADED_PARTITIONS
            && tradeLeaders(replicas, balance, leaders);
        trades++) {
      leaders = leaders(led, replicas);
    }
    List<Assignment> plan = new ArrayList<>(partitions.size());
    for (int p = 0; p < partitions.size(); p++) {
      plan.add(
          assignment(
              partitions.get(p).brokers(),
              replicas.brokerIds(p),
              leaders.brokerIds(p).get(0),
              replicas.goalOf(p)));
    }
    return plan;
  }

  private static Assignment assignment(
      List<Integer> before, List<Integer> after, Integer leader, MoveGoal goal) {
    boolean isCopied = !before.containsAll(after);
    List<Integer> ordered = new ArrayList<>(isCopied ? after : before);
    ordered.retainAll(after);
    boolean hasNewLeader = !ordered.get(0).equals(leader) && ordered.remove(leader);
    if (hasNewLeader) {
      ordered.add(0, leader);
    }
    return new Assignment(
        List.copyOf(ordered), isCopied ? goal : hasNewLeader ? MoveGoal.LEADERS : null);
  }

  /** Chooses each partition's leader among its replicas, and changes as few as possible. */
  private ReplicaLayout leaders(List<PlanPartition> partitions, ReplicaLayout replicas) {
    List<PlanPartition> leaderships = new ArrayList<>(partitions.size());
    for (PlanPartition each : partitions) {
      List<Integer> holders = replicas.brokerIds(leaderships.size());
      int first = each.brokers().get(0);
      leaderships.add(
          new PlanPartition(
              each.topic(),
              each.bytesPerSecond(),
              0,
              List.of(holders.contains(first) ? first : Integer.MIN_VALUE),
              each.pinned(),
              any -> true));
    }
    List<PlanBroker> alike =
        brokers.stream()
            .map(each -> new PlanBroker(each.id(), null, each.receives(), 0, 0))
            .toList();
    ReplicaLayout leaders =
        new ReplicaLayout(alike, leaderships, NEGLIGIBLE_BYTES_PER_SECOND, replicas);
    new Balance(leaders, maxDiskPercent).run();
    return leaders;
  }

  /**
   * A broker leads too much if it has too many partitions with few replicas. It then trades an idle
   * one for a partition that it only follows. Returns whether any broker did.
   */
  private static boolean tradeLeaders(
      ReplicaLayout replicas, Balance balance, ReplicaLayout leaders) {
    int[] led = leaders.counts;
    List<Integer> order =
        Arrays.stream(leaders.receivers).boxed().sorted(Comparator.comparing(b -> led[b])).toList();
    for (int i = order.size() - 1; i > 0; i--) {
      int busy = order.get(i);
      for (int idle : order) {
        if (led[busy] - led[idle] >= 2
            && leaders.bytes[busy] == 0
            && balance.trade(
                busy,
                idle,
                p -> leaders.holders[p][0] == busy && replicas.weights[p] == 0,
                p ->
                    leaders.holders[p][0] != idle
                        && leaders.holders[p][0] != busy
                        && replicas.weights[p] == 0,
                MoveGoal.LEADERS)) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Makes only the numbers of replicas as even as racks and pins allow, with the fewest changes. A
   * replica that has moved keeps its place in its list.
   *
   * @param others a broker's replicas of other partitions; a fraction breaks ties
   */
  public List<List<Integer>> evenCounts(
      List<PlanPartition> partitions, IntToDoubleFunction others) {
    ReplicaLayout layout = new ReplicaLayout(brokers, partitions, NEGLIGIBLE_BYTES, null);
    CountChains chains = new CountChains(layout, any -> true, others);
    while (chains.shiftOne()) {
      // Each chain makes the counts more even or saves a copy, so this ends.
    }
    return IntStream.range(0, partitions.size()).mapToObj(layout::brokerIds).toList();
  }
}
