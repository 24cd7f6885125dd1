package milena.balancer.core;

import static org.apache.kafka.common.config.TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.common.config.BalancerConfig;
import milena.metadata.BalancerStep;
import milena.metadata.BalancerStep.Start;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.metadata.ConfigChange.Kind;
import milena.metadata.ConfigChange.Op;
import milena.metadata.TopicImage;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Finds the internal topics whose {@code min.insync.replicas} is below their broker setting. A
 * value from the topic's creation looks the same as one that an operator has chosen. So it is
 * raised only together with the replication factor, and otherwise reported.
 */
public final class InternalMinimums {
  private InternalMinimums() {}

  /** The raises that go before this step. One applies to a partition when that has its replicas. */
  public static List<ConfigChange> raisedBy(
      BalancerStep step, ClusterImage image, BalancerConfig config) {
    Map<String, ConfigChange> changes = new TreeMap<>();
    for (Start start : step.starts()) {
      String name = image.topic(start.id().topicId()).name();
      int wanted = config.internalMinInSync().getOrDefault(name, 0);
      if (start.to().size() > Math.max(start.from().size(), wanted)
          && isBelow(image, name, wanted)) {
        Op raise = new Op(MIN_IN_SYNC_REPLICAS_CONFIG, Kind.SET, Integer.toString(wanted));
        changes.put(name, new ConfigChange(resource(name), false, List.of(raise)));
      }
    }
    return List.copyOf(changes.values());
  }

  /** Names the topics that have enough replicas, but were not raised. */
  static List<String> obstacles(ClusterImage image, BalancerConfig config) {
    List<String> obstacles = new ArrayList<>();
    new TreeMap<>(config.internalMinInSync())
        .forEach(
            (name, wanted) -> {
              TopicImage topic = image.topic(name);
              if (config.isEnabled()
                  && !config.excludes(name)
                  && topic != null
                  && isBelow(image, name, wanted)
                  && topic.partitions().stream()
                      .allMatch(each -> each.replicasWanted().size() > wanted)) {
                obstacles.add(
                    "%2$s of %1$s is below the broker's setting for that topic. Lower that setting, or run 'milena configs set topic %1$s %2$s=%3$d'."
                        .formatted(name, MIN_IN_SYNC_REPLICAS_CONFIG, wanted));
              }
            });
    return obstacles;
  }

  private static boolean isBelow(ClusterImage image, String topic, int wanted) {
    String now = image.config(resource(topic)).get(MIN_IN_SYNC_REPLICAS_CONFIG);
    return now != null && Integer.parseInt(now.trim()) < wanted;
  }

  private static ConfigResource resource(String topic) {
    return new ConfigResource(ConfigResource.Type.TOPIC, topic);
  }
}
