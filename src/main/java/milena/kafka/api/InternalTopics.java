package milena.kafka.api;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.config.BrokerConfig;
import milena.metadata.NewTopic;
import org.apache.kafka.common.internals.Topic;

/** Defines the internal topics and their settings. */
public final class InternalTopics {
  private InternalTopics() {}

  /** The internal topic of this name, if there is one. */
  public static Optional<NewTopic> find(String name, BrokerConfig config) {
    return switch (name) {
      case Topic.GROUP_METADATA_TOPIC_NAME -> Optional.of(offsets(config));
      case Topic.TRANSACTION_STATE_TOPIC_NAME -> Optional.of(transactions(config));
      case Topic.SHARE_GROUP_STATE_TOPIC_NAME -> Optional.of(shareState(config));
      default -> Optional.empty();
    };
  }

  /** The topic with consumer groups and their committed offsets. */
  public static NewTopic offsets(BrokerConfig config) {
    return topic(
        Topic.GROUP_METADATA_TOPIC_NAME,
        config.offsetsTopic(),
        Map.of("cleanup.policy", "compact", "compression.type", "producer"));
  }

  /** The topic with the state of transactions. */
  public static NewTopic transactions(BrokerConfig config) {
    return topic(
        Topic.TRANSACTION_STATE_TOPIC_NAME,
        config.transactions().topic(),
        Map.of(
            "cleanup.policy", "compact",
            "compression.type", "uncompressed",
            "unclean.leader.election.enable", "false"));
  }

  /**
   * The topic with the state of share groups. A record there changes the state that those before it
   * describe, so they are deleted only when the share coordinator says so.
   */
  public static NewTopic shareState(BrokerConfig config) {
    return topic(
        Topic.SHARE_GROUP_STATE_TOPIC_NAME,
        config.shareState().topic(),
        Map.of(
            "cleanup.policy", "delete",
            "compression.type", "producer",
            "retention.ms", "-1"));
  }

  private static NewTopic topic(
      String name, BrokerConfig.InternalTopic settings, Map<String, String> fixed) {
    Map<String, String> configs = new HashMap<>(fixed);
    configs.put("segment.bytes", Integer.toString(settings.segmentBytes()));
    settings
        .minInSyncReplicas()
        .ifPresent(min -> configs.put("min.insync.replicas", Integer.toString(min)));
    return new NewTopic(
        name, settings.partitions(), settings.replicationFactor(), List.of(), configs);
  }
}
