package milena.metadata;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.config.LogConfig;
import milena.common.config.TierConfig;
import org.apache.kafka.common.config.ConfigResource;

/**
 * What the metadata says about tiered storage. Earlier releases would take a tiered log's part on
 * disk for all of it, so the settings of such a topic have a version that they refuse.
 */
public final class TieredTopics {
  /** What the cluster knows of its store. No API reaches it, and earlier releases can read it. */
  public static final ConfigResource STORE =
      new ConfigResource(ConfigResource.Type.UNKNOWN, "store");

  private static final String SEAL = "seal";

  private TieredTopics() {}

  /** The name of the empty object that only the cluster's store has; empty before its first use. */
  public static Optional<String> seal(ClusterImage image) {
    return Optional.ofNullable(image.config(STORE).get(SEAL));
  }

  /** The events that make this the {@link #seal}; none if there is one. */
  public static List<MetadataEvent> sealedWith(ClusterImage image, String seal) {
    Map<String, String> known = new HashMap<>(image.config(STORE));
    return known.putIfAbsent(SEAL, seal) == null
        ? List.of(new ClusterEvent.ConfigsReplaced(STORE, known))
        : List.of();
  }

  /** Whether the event gives a topic settings with tiering on. */
  public static boolean isOfOne(MetadataEvent event) {
    return event instanceof ClusterEvent.ConfigsReplaced replaced
        && isTiered(replaced.resource(), replaced.settings());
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
                ("The topic %s uses tiered storage, and node %d has none. Start the node with the"
                        + " cluster's %s, or its plug-ins; 'milena dev' takes --tiered.")
                    .formatted(topic, nodeId, TierConfig.STORE));
  }

  private static boolean isTiered(ConfigResource resource, Map<String, String> settings) {
    return resource.type() == ConfigResource.Type.TOPIC && LogConfig.Tiering.isOn(settings);
  }
}
