package milena.common.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.TimestampType;

/** Defines the topic setting that hides records from consumers for a time after their append. */
public final class DeliveryDelay {
  public static final String SETTING = "milena.delivery.delay.ms";

  /**
   * A client whose id ends with this also gets the waiting records. Unlike a tagged field, any
   * Kafka client can send it.
   */
  public static final String CLIENT_ID_SUFFIX = "-with-waiting";

  private static final long TEN_YEARS_MS = 3650 * 86_400_000L;

  static final Setting DEFINITION =
      Setting.wide(SETTING, 0L)
          .between(0, TEN_YEARS_MS)
          .internal()
          .doc(
              "How long after its append consumers see a record. A delay implies message.timestamp.type=LogAppendTime.");

  private static final List<String> RELATED =
      List.of(
          SETTING,
          TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG,
          TopicConfig.CLEANUP_POLICY_CONFIG,
          TopicConfig.RETENTION_MS_CONFIG);

  private DeliveryDelay() {}

  /** The delay of a topic with these settings of its own; 0 for none. */
  public static long msIn(Map<String, String> own) {
    String text = own.get(SETTING);
    try {
      return text == null ? 0 : (Long) DEFINITION.parse(text);
    } catch (ConfigException e) {
      return 0; // like any invalid value that is stored
    }
  }

  /**
   * Returns the retention time in effect. A broker's default may be lowered below the delay at any
   * time, and consumers still need time to read the due records. The result never falls when the
   * setting or the delay rises.
   */
  public static long retentionMs(long configuredMs, long delayMs) {
    return configuredMs < 0 ? configuredMs : Math.max(configuredMs, 2 * delayMs);
  }

  /**
   * Replaces the inherited values that a delay overrules, so that a copy can have them as its own.
   */
  public static Map<String, String> inEffect(Map<String, String> described) {
    long delayMs = msIn(described);
    Map<String, String> settings = new HashMap<>(described);
    if (delayMs > 0) {
      settings.computeIfPresent(
          TopicConfig.RETENTION_MS_CONFIG,
          (name, ms) -> Long.toString(retentionMs(Long.parseLong(ms.trim()), delayMs)));
      settings.computeIfPresent(
          TopicConfig.CLEANUP_POLICY_CONFIG,
          (name, policy) ->
              policy.contains(TopicConfig.CLEANUP_POLICY_DELETE)
                  ? TopicConfig.CLEANUP_POLICY_DELETE
                  : "");
    }
    return settings;
  }

  /**
   * Returns the first setting that contradicts the topic's delay, with the reason.
   *
   * @param before the topic's own settings before the change
   */
  static Optional<String> problem(
      String topic, Map<String, String> before, Map<String, String> own, ConfigLayers broker) {
    long delayMs = msIn(own);
    // A changed default of the brokers must not block unrelated changes.
    if (delayMs == 0
        || RELATED.stream().allMatch(name -> Objects.equals(before.get(name), own.get(name)))) {
      return Optional.empty();
    }
    if (Topic.isInternal(topic)
        || topic.equals(TierConfig.METADATA_TOPIC)
        || topic.equals(LogConfig.SCHEMAS_TOPIC)) {
      return Optional.of(SETTING + " can't be set for an internal topic.");
    }
    if (own.getOrDefault(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG, "")
        .trim()
        .equals(TimestampType.CREATE_TIME.name)) {
      return Optional.of(
          SETTING
              + " counts from the time of the append, so message.timestamp.type must be LogAppendTime or unset.");
    }
    List<?> policy = (List<?>) TopicSettings.value(TopicConfig.CLEANUP_POLICY_CONFIG, own, broker);
    if (policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
      return Optional.of(
          "A topic with "
              + SETTING
              + " can't be compacted, because a waiting record would replace a due one. Set cleanup.policy=delete.");
    }
    long retentionMs = (Long) TopicSettings.value(TopicConfig.RETENTION_MS_CONFIG, own, broker);
    if (!policy.isEmpty() && retentionMs >= 0 && retentionMs <= delayMs) {
      return Optional.of(
          "retention.ms (%s) must be larger than %s (%s). Both count from the append, and consumers need time to read the due records."
              .formatted(retentionMs, SETTING, delayMs));
    }
    return Optional.empty();
  }
}
