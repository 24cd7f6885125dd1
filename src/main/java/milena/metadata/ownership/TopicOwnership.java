package milena.metadata.ownership;

import java.util.Map;
import milena.common.Outcome;
import milena.common.config.LogConfig;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/**
 * Protects the topic {@code _schemas} while Milena's schema registry owns it. The topic then keeps
 * its single partition and its records, and has no other writer.
 */
public final class TopicOwnership {

  private static final String CLEANUP_POLICY = "cleanup.policy";

  public static final Map<String, String> NEW_TOPIC_CONFIGS =
      Map.of(
          LogConfig.SCHEMAS_OWNED,
          "true",
          CLEANUP_POLICY,
          "compact",
          "unclean.leader.election.enable",
          "false");

  /** The response to a client that writes to the topic, deletes it or adds partitions. */
  public static final Outcome PROTECTED =
      Outcome.of(
          Errors.POLICY_VIOLATION,
          "The schema registry owns topic _schemas. Use its REST API, or set milena.schema.owned=false on the topic first.");

  private TopicOwnership() {}

  public static boolean isOwned(ClusterImage image, String topic) {
    return topic.equals(LogConfig.SCHEMAS_TOPIC)
        && isOwned(topic, image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
  }

  /** Checks the configs that an existing resource would have after a change. */
  public static Outcome check(
      ClusterImage image, ConfigResource resource, Map<String, String> configs) {
    TopicImage topic =
        resource.type() == ConfigResource.Type.TOPIC ? image.topic(resource.name()) : null;
    // A request that replaces all configs must not drop ownership and compaction in one step.
    return topic != null && (isOwned(image, topic.name()) || isOwned(topic.name(), configs))
        ? checkLayout(topic.partitions().size(), configs)
        : Outcome.SUCCESS;
  }

  /** Checks a new topic. */
  public static Outcome check(String topic, int partitions, Map<String, String> configs) {
    return isOwned(topic, configs) ? checkLayout(partitions, configs) : Outcome.SUCCESS;
  }

  /** Requires the topic's own cleanup policy, because a broker's default can change. */
  private static Outcome checkLayout(int partitions, Map<String, String> configs) {
    return partitions == 1 && configs.getOrDefault(CLEANUP_POLICY, "").trim().equals("compact")
        ? Outcome.SUCCESS
        : Outcome.of(
            Errors.INVALID_CONFIG,
            "With milena.schema.owned=true, topic _schemas must have one partition and cleanup.policy=compact.");
  }

  private static boolean isOwned(String topic, Map<String, String> configs) {
    return topic.equals(LogConfig.SCHEMAS_TOPIC)
        && Boolean.parseBoolean(configs.getOrDefault(LogConfig.SCHEMAS_OWNED, "").trim());
  }
}
