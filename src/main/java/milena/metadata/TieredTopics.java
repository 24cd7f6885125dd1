package milena.metadata;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.config.LogConfig;
import milena.common.config.TierConfig;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** Reads and changes the metadata of tiered storage. */
public final class TieredTopics {

  private static final String SEAL = "seal";

  private TieredTopics() {}

  /** The name of the empty object that only the cluster's store has; empty before its first use. */
  public static Optional<String> seal(ClusterImage image) {
    return Optional.ofNullable(HiddenConfig.REMOTE_STORAGE.in(image).get(SEAL));
  }

  /** The events that make this the {@link #seal}; none if there is one. */
  public static List<MetadataEvent> sealedWith(ClusterImage image, String seal) {
    Map<String, String> known = new HashMap<>(HiddenConfig.REMOTE_STORAGE.in(image));
    return known.putIfAbsent(SEAL, seal) == null
        ? List.of(HiddenConfig.REMOTE_STORAGE.replacedBy(known))
        : List.of();
  }

  /** How often the topic's tiering was turned off. A replica sees by it that it missed that. */
  public static int tierEpoch(ClusterImage image, Uuid topicId) {
    return HiddenConfig.TIER_EPOCHS.in(image).getOrDefault(topicId, 0);
  }

  /** The event that raises a topic's {@link #tierEpoch}, if these settings turn its tiering off. */
  public static Optional<MetadataEvent> nextTierEpoch(
      ClusterImage image, ConfigResource resource, Map<String, String> settings) {
    if (!isTiered(resource, image.config(resource)) || isTiered(resource, settings)) {
      return Optional.empty();
    }
    Uuid topicId = image.topic(resource.name()).id();
    Map<Uuid, Integer> epochs = new HashMap<>(HiddenConfig.TIER_EPOCHS.in(image));
    epochs.keySet().removeIf(id -> image.topic(id) == null);
    epochs.merge(topicId, 1, Integer::sum);
    return Optional.of(HiddenConfig.TIER_EPOCHS.replacedBy(epochs));
  }

  public static boolean isTiered(ClusterImage image, String topic) {
    return LogConfig.Tiering.isOn(
        image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
  }

  /** The first tiered topic by name. It looks at all topics that have settings. */
  public static Optional<String> first(ClusterImage image) {
    return image.configs().keySet().stream()
        .filter(resource -> isTiered(resource, image.config(resource)))
        .map(ConfigResource::name)
        .min(String::compareTo);
  }

  /** The image with tiering off for all topics. Their other settings stay. */
  public static ClusterImage switchedOff(ClusterImage image) {
    ClusterImage off = image;
    for (ConfigResource resource : image.configs().keySet()) {
      if (isTiered(resource, image.config(resource))) {
        Map<String, String> settings = new HashMap<>(image.config(resource));
        settings.remove(LogConfig.Tiering.ENABLE);
        off = off.apply(new ClusterEvent.ConfigsReplaced(resource, settings));
      }
    }
    return off;
  }

  /** Tells the operator of a node that has no store why it needs one; empty if it needs none. */
  public static Optional<String> needOfStore(ClusterImage image, int nodeId) {
    return first(image)
        .map(
            topic ->
                ("The topic %s uses tiered storage, and node %d has none. Start the node with "
                        + "the cluster's %s, or its plugins; 'milena dev' takes --tiered.")
                    .formatted(topic, nodeId, TierConfig.STORE));
  }

  static boolean isTiered(ConfigResource resource, Map<String, String> settings) {
    return resource.type() == ConfigResource.Type.TOPIC && LogConfig.Tiering.isOn(settings);
  }
}
