package milena.balancer.core;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import milena.common.TopicIdPartition;
import milena.common.config.ThrottleConfig;
import milena.common.config.ThrottledReplicas;
import milena.metadata.BalancerState;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.config.ConfigResource;

/** Finds the replication throttles (KIP-73) that slow down other work than they were set for. */
public final class OperatorThrottles {
  private OperatorThrottles() {}

  /**
   * The topics that list throttled replicas, although none of those moves. Whoever throttles all
   * replicas of a topic means it to last.
   */
  public static Set<String> forgotten(ClusterImage image) {
    Set<String> names = new TreeSet<>();
    BalancerState state = BalancerState.of(image);
    image
        .configs()
        .forEach(
            (resource, settings) -> {
              boolean isTopic = resource.type() == ConfigResource.Type.TOPIC;
              TopicImage topic = isTopic ? image.topic(resource.name()) : null;
              if (topic != null && !state.throttled().containsKey(topic.id())) {
                Set<Integer> listed = ThrottledReplicas.ofAnyBroker(settings).partitions();
                if (!listed.isEmpty()
                    && listed.stream().noneMatch(index -> isMoving(topic.partition(index)))) {
                  names.add(topic.name());
                }
              }
            });
    return names.isEmpty() || hasRate(image) ? names : Set.of();
  }

  private static boolean isMoving(PartitionImage partition) {
    return partition != null && partition.reassignment().isUnderWay();
  }

  /** The topics whose throttles limit a running move of the balancer. */
  static Set<String> limitingMoves(ClusterImage image) {
    Set<String> names = new TreeSet<>();
    for (TopicIdPartition id : BalancerState.of(image).unfinishedIn(image).moves().keySet()) {
      String name = image.topic(id.topicId()).name();
      PartitionImage partition = image.partition(id);
      Map<String, String> settings =
          image.config(new ConfigResource(ConfigResource.Type.TOPIC, name));
      if (isListed(settings, ThrottledReplicas.LEADERS, List.of(partition.leader()), id)
          || isListed(settings, ThrottledReplicas.FOLLOWERS, MoveQueue.copying(partition), id)) {
        names.add(name);
      }
    }
    return names.isEmpty() || hasRate(image) ? names : Set.of();
  }

  private static boolean isListed(
      Map<String, String> settings, String side, List<Integer> brokers, TopicIdPartition id) {
    return brokers.stream()
        .anyMatch(broker -> ThrottledReplicas.of(settings, side, broker).contains(id.partition()));
  }

  private static boolean hasRate(ClusterImage image) {
    return image.configs().values().stream()
        .anyMatch(settings -> !Collections.disjoint(settings.keySet(), ThrottleConfig.RATES));
  }
}
