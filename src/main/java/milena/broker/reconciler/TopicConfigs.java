package milena.broker.reconciler;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import milena.common.config.LogConfig;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** Caches the effective settings of the topics that have replicas on this node. */
final class TopicConfigs {
  private final BiFunction<ClusterImage, String, LogConfig> effective;
  private final ConfigResource ofBroker;
  private final Map<Uuid, LogConfig> configs = new HashMap<>();

  /**
   * @param effective a topic's effective settings in an image
   */
  TopicConfigs(BiFunction<ClusterImage, String, LogConfig> effective, int brokerId) {
    this.effective = effective;
    this.ofBroker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(brokerId));
  }

  LogConfig of(ClusterImage image, Uuid topicId, String name) {
    return configs.computeIfAbsent(topicId, any -> effective.apply(image, name));
  }

  void forget(Uuid topicId) {
    configs.remove(topicId);
  }

  /** The topics whose settings have changed, and the new settings. */
  Map<TopicImage, LogConfig> changed(ClusterImage before, ClusterImage now) {
    boolean defaults =
        differs(before, now, new ConfigResource(ConfigResource.Type.BROKER, ""))
            || differs(before, now, ofBroker);
    Map<TopicImage, LogConfig> changed = new HashMap<>();
    for (Map.Entry<Uuid, LogConfig> entry : configs.entrySet()) {
      TopicImage topic = now.topic(entry.getKey());
      if (topic != null && (defaults || differs(before, now, resource(topic)))) {
        LogConfig config = effective.apply(now, topic.name());
        if (!config.equals(entry.setValue(config))) {
          changed.put(topic, config);
        }
      }
    }
    return changed;
  }

  private static ConfigResource resource(TopicImage topic) {
    return new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
  }

  private static boolean differs(ClusterImage before, ClusterImage now, ConfigResource resource) {
    return !before.config(resource).equals(now.config(resource));
  }
}
