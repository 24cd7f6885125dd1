package milena.metadata.ownership;

import java.util.Map;
import milena.common.Outcome;
import milena.common.config.TierConfig;
import milena.metadata.ClusterImage;
import milena.metadata.TieredTopics;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/** Protects the topic in which Kafka's metadata plugin lists the remote segments. */
public final class RemoteMetadataTopic {
  public static final Outcome PROTECTED =
      Outcome.of(
          Errors.POLICY_VIOLATION,
          "The remote segments of tiered topics can't be found without all records of "
              + TierConfig.METADATA_TOPIC
              + ". Disable their tiering first.");

  private RemoteMetadataTopic() {}

  /** Milena's own remote storage, which has a seal, needs no such topic. */
  public static boolean isNeeded(ClusterImage image, String topic) {
    return topic.equals(TierConfig.METADATA_TOPIC)
        && TieredTopics.seal(image).isEmpty()
        && TieredTopics.first(image).isPresent();
  }

  /** Rejects new configs that limit the topic's retention. */
  public static Outcome check(
      ClusterImage image, ConfigResource resource, Map<String, String> configs) {
    boolean limitsRetention =
        resource.type() == ConfigResource.Type.TOPIC
            && isNeeded(image, resource.name())
            && isUnlimited(image.config(resource))
            && !isUnlimited(configs);
    return limitsRetention ? PROTECTED : Outcome.SUCCESS;
  }

  private static boolean isUnlimited(Map<String, String> configs) {
    return configs.getOrDefault("retention.ms", "").strip().equals("-1")
        && configs.getOrDefault("retention.bytes", "-1").strip().equals("-1");
  }
}
