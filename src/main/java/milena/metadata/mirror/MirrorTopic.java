package milena.metadata.mirror;

import java.util.Map;
import java.util.Optional;
import milena.common.config.MirrorConfig;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Holds the metadata of a topic that is or was a mirror.
 *
 * @param settings the topic's own settings
 */
public record MirrorTopic(TopicImage topic, MirrorConfig config, Map<String, String> settings) {
  /** Empty if the topic doesn't exist, or never was a mirror. */
  public static Optional<MirrorTopic> find(ClusterImage image, String name) {
    Map<String, String> settings =
        image.config(new ConfigResource(ConfigResource.Type.TOPIC, name));
    return MirrorConfig.in(settings)
        .map(config -> new MirrorTopic(image.topic(name), config, settings));
  }

  public String name() {
    return topic.name();
  }
}
