package milena.node.recovery;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.common.config.BrokerConfig;
import milena.common.config.LogConfig;
import milena.kafka.api.InternalTopics;
import milena.metadata.AnnouncedKeys;
import milena.metadata.ClusterImage;
import milena.metadata.NewTopic;
import milena.node.recovery.Inventory.Replica;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;

/**
 * Chooses topic configs with which no record is deleted, and no encrypted topic continues in
 * plaintext.
 *
 * @param base the metadata that the cluster continues with
 * @param remoteTopics the topics with objects in remote storage
 * @param hasKeys whether any node has a key file
 */
record RecoveredConfigs(
    ClusterImage base,
    Set<Uuid> remoteTopics,
    boolean hasKeys,
    BrokerConfig node,
    RecoveryReport report) {
  private static final String POLICY = TopicConfig.CLEANUP_POLICY_CONFIG;
  private static final Map<String, String> UNLIMITED =
      Map.of(TopicConfig.RETENTION_MS_CONFIG, "-1", TopicConfig.RETENTION_BYTES_CONFIG, "-1");

  Map<String, String> of(FoundTopic topic) {
    Map<String, String> configs = new HashMap<>(topic.source().config(topic.resource()));
    Optional<Map<String, String>> builtIn =
        topic.name().equals(LogConfig.SCHEMAS_TOPIC)
            ? Optional.of(Map.of(POLICY, TopicConfig.CLEANUP_POLICY_COMPACT))
            : InternalTopics.find(topic.name(), node).map(NewTopic::configs);
    if (builtIn.isEmpty()) {
      keepRecords(topic, configs);
      keepTiering(topic, configs);
    } else if (topic.known().isEmpty()) {
      configs.putAll(builtIn.get());
      report.add("Internal topics recovered from their directories", topic.name());
    }
    keepEncryption(topic, configs);
    return configs;
  }

  private void keepRecords(FoundTopic topic, Map<String, String> configs) {
    if (topic.known().isEmpty()) {
      configs.put(POLICY, TopicConfig.CLEANUP_POLICY_DELETE);
      configs.putAll(UNLIMITED);
      report.add(
          "Topics recovered from their directories, with unlimited retention and no compaction. Their configs are unknown, and lost brokers may have had more partitions",
          "%s (partitions: %d)".formatted(topic.name(), topic.directories().lastKey() + 1));
      if (topic.replicas().anyMatch(Replica::compacted)) {
        report.add(
            "These topics were compacted at some time. Set cleanup.policy again", topic.name());
      }
    } else if (base.topic(topic.id()) == null) {
      configs.putAll(UNLIMITED);
      report.add(
          "Topics recovered with the configs of another copy of the metadata, but with unlimited retention",
          topic.name());
    }
  }

  /** The remote objects of a topic without tiering would be deleted. */
  private void keepTiering(FoundTopic topic, Map<String, String> configs) {
    boolean hasRemoteRecords =
        remoteTopics.contains(topic.id()) || topic.replicas().anyMatch(Replica::tiered);
    if (hasRemoteRecords && !LogConfig.Tiering.isOn(configs)) {
      configs.put(LogConfig.Tiering.ENABLE, "true");
      configs.put(POLICY, TopicConfig.CLEANUP_POLICY_DELETE);
      configs.putAll(UNLIMITED);
      report.add(
          "These topics have remote records, so they are tiered, with unlimited retention. Set local.retention.ms again",
          topic.name());
    }
  }

  private void keepEncryption(FoundTopic topic, Map<String, String> configs) {
    String configured = configs.get(LogConfig.ENCRYPTION_KEY);
    if (configured != null
        ? !configured.isBlank()
        : !Topic.isInternal(topic.name()) && hasDefaultKey(topic)) {
      return;
    }
    Optional<String> key =
        topic
            .replicas()
            .filter(each -> each.key() != null)
            .max(
                Comparator.comparing((Replica each) -> !isMissing(each.key()))
                    .thenComparing(FoundTopic.BY_END))
            .map(Replica::key);
    if (key.isPresent()) {
      configs.put(LogConfig.ENCRYPTION_KEY, key.get());
      report.add(
          isMissing(key.get())
              ? "Warning: No key file has the key of these topics. Their clients wait until you restore the key and set milena.encryption.key"
              : "These topics stay encrypted, with the key of their newest records",
          "%s (%s)".formatted(topic.name(), key.get()));
    } else if (hasKeys && topic.known().isEmpty() && !Topic.isInternal(topic.name())) {
      report.add(
          "Warning: These topics have no encrypted records on disk, so they get no key of their own. If they need one, set milena.encryption.key before producers start",
          topic.name());
    }
  }

  /** Whether the topic is known to use a default key that the cluster still has. */
  private boolean hasDefaultKey(FoundTopic topic) {
    String ofCluster =
        base.config(new ConfigResource(ConfigResource.Type.BROKER, ""))
            .get(LogConfig.ENCRYPTION_KEY);
    return !topic.known().isEmpty()
        && (ofCluster != null
            ? !ofCluster.isBlank()
            : base.brokers().keySet().stream()
                .anyMatch(
                    id ->
                        !AnnouncedKeys.of(base, id)
                            .getOrDefault(AnnouncedKeys.DEFAULT, "")
                            .isBlank()));
  }

  private static boolean isMissing(String key) {
    return key.startsWith(NodeFiles.MISSING_KEY);
  }
}
