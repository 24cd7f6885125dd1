package milena.metadata;

import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Marks a cluster that relies on the feature levels of Kafka 4.4. The mark is stored as the
 * settings of a resource that no API reaches.
 */
public final class FinalLevels {
  private static final ConfigResource STORED =
      new ConfigResource(ConfigResource.Type.UNKNOWN, "levels-4.4");

  /**
   * Is never undone. Earlier releases would ignore address ranges and fail on the state of dead
   * letters, so this event has a version that they refuse.
   */
  public static final MetadataEvent MARK =
      new ClusterEvent.ConfigsReplaced(STORED, Map.of("final", "true"));

  private FinalLevels() {}

  public static boolean areMarked(ClusterImage image) {
    return image.configs().containsKey(STORED);
  }
}
