package milena.cli.client.reassign;

import static milena.cli.client.Results.await;
import static milena.cli.client.Results.ifAllowed;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import milena.cli.client.Configs;
import milena.cli.client.Topics;
import milena.common.Amounts;
import milena.common.config.ThrottleConfig;
import milena.common.config.ThrottledReplicas;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Sets and clears the replication throttles (KIP-73) on the brokers and topics of a reassignment.
 */
final class MoveThrottles {

  private static final List<String> TOPIC_SETTINGS =
      List.of(ThrottledReplicas.LEADERS, ThrottledReplicas.FOLLOWERS);

  private MoveThrottles() {}

  /**
   * Limits how fast the sources are read and the targets written, as Kafka's reassignment tool
   * does.
   */
  static void set(
      Admin admin,
      ReassignmentPlan plan,
      Map<TopicPartition, List<Integer>> before,
      long bytesPerSecond) {
    Set<Integer> brokers = new TreeSet<>();
    Map<String, TreeSet<String>> sources = new TreeMap<>();
    Map<String, TreeSet<String>> targets = new TreeMap<>();
    plan.replicas()
        .forEach(
            (partition, after) -> {
              List<Integer> now = before.getOrDefault(partition, List.of());
              brokers.addAll(now);
              brokers.addAll(after);
              add(sources, partition, now);
              add(targets, partition, after.stream().filter(b -> !now.contains(b)).toList());
            });
    // Only a running broker can change its own settings.
    brokers.retainAll(Topics.ids(await(admin.describeCluster().nodes())));
    for (int broker : brokers) {
      Configs.alter(
          admin,
          Configs.broker(broker),
          ThrottleConfig.RATES.stream().collect(Collectors.toMap(n -> n, n -> "" + bytesPerSecond)),
          List.of());
    }
    for (String topic : sources.keySet()) {
      Configs.alter(
          admin,
          Configs.topic(topic),
          Map.of(
              TOPIC_SETTINGS.get(0), String.join(",", sources.get(topic)),
              TOPIC_SETTINGS.get(1), String.join(",", targets.get(topic))),
          List.of());
    }
  }

  private static void add(
      Map<String, TreeSet<String>> replicas, TopicPartition partition, List<Integer> brokers) {
    TreeSet<String> ofTopic = replicas.computeIfAbsent(partition.topic(), t -> new TreeSet<>());
    brokers.forEach(broker -> ofTopic.add(partition.partition() + ":" + broker));
  }

  /** The throttled topics, as far as the user may see their settings. */
  private static Map<String, ThrottledReplicas> topics(Admin admin) {
    Map<String, ThrottledReplicas> throttled = new TreeMap<>();
    ifAllowed(admin.describeConfigs(Topics.all(admin).stream().map(Configs::topic).toList()).all())
        .forEach(
            (topic, config) -> {
              Map<String, String> settings = new HashMap<>();
              TOPIC_SETTINGS.stream()
                  .map(config::get)
                  .filter(entry -> entry != null && entry.value() != null)
                  .forEach(entry -> settings.put(entry.name(), entry.value()));
              throttled.put(topic.name(), ThrottledReplicas.ofAnyBroker(settings));
            });
    throttled.values().removeIf(ThrottledReplicas::isEmpty);
    return throttled;
  }

  /** Removes the throttles that limit none of these partitions, and returns the other topics. */
  static Set<String> clearUnused(Admin admin, Set<TopicPartition> moving) {
    Map<String, ThrottledReplicas> throttled = topics(admin);
    Set<String> inUse = new TreeSet<>();
    for (TopicPartition each : moving) {
      if (throttled.containsKey(each.topic())
          && throttled.get(each.topic()).contains(each.partition())) {
        inUse.add(each.topic());
      }
    }
    Set<String> unused = new TreeSet<>(throttled.keySet());
    unused.removeAll(inUse);
    if (inUse.isEmpty()) {
      clear(admin, unused);
    } else {
      unused.forEach(topic -> clear(admin, Configs.topic(topic), TOPIC_SETTINGS));
    }
    return inUse;
  }

  /** Removes the throttle from all brokers and these topics. */
  static void clear(Admin admin, Collection<String> topics) {
    for (Node node : await(admin.describeCluster().nodes())) {
      clear(admin, Configs.broker(node.id()), ThrottleConfig.RATES);
    }
    for (String topic : topics) {
      clear(admin, Configs.topic(topic), TOPIC_SETTINGS);
    }
  }

  /** A warning if topics are throttled. */
  static Optional<String> leftover(Admin admin) {
    return Optional.of(topics(admin).keySet())
        .filter(throttled -> !throttled.isEmpty())
        .map(
            throttled ->
                "The replication of %s is still throttled. Remove that with 'milena reassign status --clear-throttle'."
                    .formatted(Amounts.firstOf(throttled)));
  }

  private static void clear(Admin admin, ConfigResource resource, List<String> names) {
    Set<String> set =
        new TreeSet<>(Configs.overridden(admin, List.of(resource)).get(resource).keySet());
    set.retainAll(names);
    if (!set.isEmpty()) {
      Configs.alter(admin, resource, Map.of(), set);
    }
  }
}
