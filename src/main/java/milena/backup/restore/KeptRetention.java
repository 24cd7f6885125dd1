package milena.backup.restore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import milena.common.Amounts;
import milena.common.config.BrokerConfig;
import milena.common.config.ConfigLayers;
import milena.common.config.LogConfig;
import milena.log.RetentionDefaults;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Keeps the new node's configuration file from deleting restored records that the old cluster would
 * have kept, and reports the records that expire anyway.
 */
final class KeptRetention {
  /**
   * @param newestMs its largest timestamp; -1 if there is none
   */
  record Segment(long sizeInBytes, long newestMs) {}

  private final RetentionDefaults before;
  private final ConfigLayers broker;
  private final boolean keepsExpired;
  private final long nowMs;
  private final Map<Map<String, String>, List<String>> topicsByOverrides = new LinkedHashMap<>();
  private final List<String> expiring = new ArrayList<>();
  private final List<String> compactedByNewDefaults = new ArrayList<>();

  /**
   * @param image has the cluster-wide dynamic defaults
   * @param keepsExpired whether topics with expired records get unlimited retention
   */
  KeptRetention(
      RetentionDefaults before,
      BrokerConfig node,
      ClusterImage image,
      boolean keepsExpired,
      long nowMs) {
    this.before = before;
    this.broker =
        node.layers()
            .with(image.config(new ConfigResource(ConfigResource.Type.BROKER, "")), Map.of());
    this.keepsExpired = keepsExpired;
    this.nowMs = nowMs;
  }

  /** A deleted topic's own settings after the restore. */
  Map<String, String> settingsOfDeleted(Map<String, String> own) {
    Map<String, String> settings = new HashMap<>(own);
    settings.putAll(before.overrides(own, broker));
    return settings;
  }

  /**
   * A topic's own settings after the restore.
   *
   * @param partitions the segments of each, oldest first
   */
  Map<String, String> settings(
      String topic, Map<String, String> own, List<List<Segment>> partitions) {
    long bytes = partitions.stream().mapToLong(KeptRetention::sizeInBytes).sum();
    if (bytes == 0 && isUnknown()) {
      return own; // nothing is at risk that would justify a guess
    }
    Map<String, String> overrides = before.overrides(own, broker);
    if (!overrides.isEmpty()) {
      topicsByOverrides.computeIfAbsent(overrides, any -> new ArrayList<>()).add(topic);
    }
    Map<String, String> settings = new HashMap<>(own);
    settings.putAll(overrides);
    LogConfig config = LogConfig.of(settings, broker);
    if (isUnknown() && config.compaction().enabled()) {
      compactedByNewDefaults.add(topic);
    }
    LogConfig.Retention limits = config.retention();
    long expired = partitions.stream().mapToLong(each -> expiredBytes(each, limits)).sum();
    if (expired > 0) {
      String amount =
          "%s of the %s of topic %s are past its retention (retention.ms=%d, retention.bytes=%d)"
              .formatted(
                  Amounts.bytes(expired), Amounts.bytes(bytes), topic, limits.ms(), limits.bytes());
      if (keepsExpired) {
        settings.put(TopicConfig.RETENTION_MS_CONFIG, "-1");
        settings.put(TopicConfig.RETENTION_BYTES_CONFIG, "-1");
        expiring.add(amount + ". Both settings are now -1, so nothing expires.");
      } else {
        expiring.add(
            "Warning: "
                + amount
                + " and will expire when the node starts. To keep them, empty the log directories"
                + " and repeat the restore with --keep-expired.");
      }
    }
    return settings;
  }

  private boolean isUnknown() {
    return before.equals(RetentionDefaults.UNKNOWN);
  }

  private static long sizeInBytes(List<Segment> partition) {
    return partition.stream().mapToLong(Segment::sizeInBytes).sum();
  }

  private long expiredBytes(List<Segment> partition, LogConfig.Retention limits) {
    long excess = sizeInBytes(partition) - limits.bytes();
    long expired = 0;
    for (Segment segment : partition) {
      boolean isOld =
          limits.ms() >= 0 && segment.newestMs() >= 0 && nowMs - segment.newestMs() > limits.ms();
      boolean isExcess = limits.bytes() >= 0 && excess - expired >= segment.sizeInBytes();
      if (!limits.enabled() || !isOld && !isExcess) {
        break;
      }
      expired += segment.sizeInBytes();
    }
    return expired;
  }

  /** For the operator, after the last topic. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    String reason =
        isUnknown()
            ? "Warning: The old brokers' retention settings were not recorded. So that nothing"
                + " expires by mistake, these topics now have %s: %s. Set their real retention with"
                + " 'milena configs set topic'."
            : "This node's settings would delete more than the old brokers' did, so these topics"
                + " now have %s: %s.";
    topicsByOverrides.forEach(
        (overrides, topics) ->
            lines.add(reason.formatted(text(overrides), String.join(", ", topics))));
    if (!compactedByNewDefaults.isEmpty()) {
      lines.add(
          "Warning: The old brokers' log.cleaner settings were not recorded. This node's will apply"
              + " to the compaction of these topics: %s."
                  .formatted(String.join(", ", compactedByNewDefaults)));
    }
    lines.addAll(expiring);
    if (expiring.isEmpty()) {
      lines.add("No restored record is past its topic's retention now.");
    }
    return lines;
  }

  private static String text(Map<String, String> settings) {
    return settings.entrySet().stream().map(Object::toString).collect(Collectors.joining(" and "));
  }
}
