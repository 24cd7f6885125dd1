package milena.balancer.core;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import milena.common.Amounts;
import milena.common.TopicIdPartition;
import milena.common.config.BalancerConfig;
import milena.metadata.AnnouncedLogDirs;
import milena.metadata.BalancerState;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.Rollback;
import milena.metadata.TopicImage;
import milena.metadata.placement.Racks;
import org.apache.kafka.common.Uuid;

/**
 * Says what the balancer may do now. While it stays the same, a plan remains valid.
 *
 * @param receivers the brokers that may get replicas
 * @param withoutRoom those of them that can take no copy
 * @param missingKeys the brokers that get none until they have these keys
 * @param leaving the brokers whose replicas must move: drained ones, and lost ones
 * @param mayBalance whether other replicas may move too
 * @param hold why it does less than it would; empty if nothing holds it back
 */
record Situation(
    BalancerConfig config,
    Set<Integer> active,
    Set<Integer> receivers,
    Set<Integer> withoutRoom,
    MissingKeys missingKeys,
    Set<Integer> leaving,
    Set<Integer> draining,
    Map<Uuid, Integer> factors,
    boolean mayBalance,
    String hold) {
  /** Brokers that start or stop more often than this are in a rolling restart. */
  private static final long SETTLE_MS = 30_000;

  static long settleMs(BalancerConfig config) {
    return Math.min(SETTLE_MS, config.brokerDownMs());
  }

  /**
   * @param isDryRun whether to pretend that it is enabled and not paused, and that all is settled
   */
  static Situation of(
      ClusterImage image,
      BalancerConfig config,
      BrokerWatch watch,
      ClusterUsage usage,
      long nowMs,
      boolean isDryRun) {
    BalancerState state = BalancerState.of(image);
    Set<Integer> receivers = new TreeSet<>(watch.active());
    MissingKeys missingKeys = MissingKeys.of(image, watch.active());
    receivers.removeAll(missingKeys.brokers());
    receivers.removeIf(
        id ->
            usage.of(id).capacityBytes() == 0
                || isAvoided(Degradation.worstOf(image, id))
                || AnnouncedLogDirs.isCordoned(image, image.brokers().get(id)));
    Set<Integer> withoutRoom =
        receivers.stream().filter(id -> usage.of(id).roomBytes() <= 0).collect(Collectors.toSet());
    if (Rollback.isPending(image) || (state.isPaused() && !isDryRun)) {
      String hold =
          Rollback.isPending(image)
              ? "The metadata may have been rolled back; see 'milena cluster health'."
              : "It is paused; run 'milena balancer resume'.";
      return new Situation(
          config,
          watch.active(),
          receivers,
          withoutRoom,
          missingKeys,
          Set.of(),
          Set.of(),
          Map.of(),
          false,
          hold);
    }
    Set<Integer> leaving = new TreeSet<>(state.draining());
    Set<Integer> down = watch.downSince(nowMs);
    down.removeIf(
        id ->
            image.totals().replicas().getOrDefault(id, 0) == 0 || !image.brokers().containsKey(id));
    boolean isAutomatic = config.isEnabled() || isDryRun;
    String hold =
        isAutomatic
            ? whyNotAutomatic(config, watch, down, isDryRun ? Long.MAX_VALUE / 2 : nowMs)
            : "";
    if (isAutomatic && hold.isEmpty()) {
      leaving.addAll(watch.downSince(nowMs - config.brokerDownMs()));
      down.removeAll(leaving);
      hold = whyNotBalancing(image, config, watch, usage, down);
    }
    boolean mayBalance = isAutomatic && hold.isEmpty();
    Map<Uuid, Integer> factors = new HashMap<>(state.factors());
    if (mayBalance) {
      raisedFactors(image, config, receivers.size()).forEach(factors::putIfAbsent);
    }
    return new Situation(
        config,
        watch.active(),
        receivers,
        withoutRoom,
        missingKeys,
        leaving,
        state.draining(),
        factors,
        mayBalance,
        hold);
  }

  /** A broker without a rack has the value null. */
  static Map<Integer, String> racksOf(ClusterImage image, Set<Integer> brokers) {
    Map<Integer, String> racks = new HashMap<>();
    brokers.forEach(id -> racks.put(id, image.brokers().get(id).rack().orElse(null)));
    return racks;
  }

  /** The internal topics that were created for a smaller cluster. */
  private static Map<Uuid, Integer> raisedFactors(
      ClusterImage image, BalancerConfig config, int brokers) {
    Map<Uuid, Integer> raised = new HashMap<>();
    config
        .internalFactors()
        .forEach(
            (name, factor) -> {
              TopicImage topic = image.topic(name);
              if (topic != null
                  && factor <= brokers
                  && !config.excludes(name)
                  && topic.partitions().stream()
                      .allMatch(each -> each.replicasWanted().size() <= factor)) {
                raised.put(topic.id(), factor);
              }
            });
    return raised;
  }

  private static String whyNotAutomatic(
      BalancerConfig config, BrokerWatch watch, Set<Integer> down, long nowMs) {
    if (down.size() >= watch.active().size()) {
      return "At least half of the brokers are down: %s. If they are lost, drain them."
          .formatted(Amounts.firstOf(down));
    } else if (nowMs - watch.changedMs() < settleMs(config)) {
      return "A broker has just started or stopped.";
    }
    return "";
  }

  /** A broker with a full disk must take part, so that replicas move off it. */
  private static boolean isAvoided(Degradation degradation) {
    return degradation.isInForce() && degradation.cause() != Degradation.Cause.DISK_FULL;
  }

  private static String whyNotBalancing(
      ClusterImage image,
      BalancerConfig config,
      BrokerWatch watch,
      ClusterUsage usage,
      Set<Integer> down) {
    if (!down.isEmpty()) {
      return "Brokers are down, and count as lost after %s: %s."
          .formatted(Amounts.time(config.brokerDownMs()), Amounts.firstOf(down));
    } else if (!usage.reporters().containsAll(watch.active())) {
      return "Not all brokers have reported their disks.";
    }
    List<Integer> withoutRack = Racks.lacking(racksOf(image, watch.active()));
    if (!withoutRack.isEmpty()) {
      return "Only some brokers have a rack. Set broker.rack on %s too."
          .formatted(Amounts.firstOf(withoutRack));
    }
    BalancerState state = BalancerState.of(image);
    for (TopicImage topic : image.topics().values()) {
      for (int index = 0; index < topic.partitions().size(); index++) {
        if (!state.owns(new TopicIdPartition(topic.id(), index), topic.partition(index))) {
          return "A manual reassignment of %s-%d is in progress.".formatted(topic.name(), index);
        }
      }
    }
    return "";
  }
}
