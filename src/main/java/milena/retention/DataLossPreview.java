package milena.retention;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import milena.retention.CleanupChange.Cleanup;
import milena.retention.TopicSurvey.Effective;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;

/** Describes the stored records that new settings would delete, in sentences for the user. */
public final class DataLossPreview {
  /** A preview ends with the topic that exceeds this number of effects. */
  private static final int EFFECTS_MAX = 5;

  private final TopicSurvey survey;
  private final long nowMs;

  /** Null until they are needed. */
  private Map<String, Effective> brokerSettings;

  public DataLossPreview(TopicSurvey survey, long nowMs) {
    this.survey = survey;
    this.nowMs = nowMs;
  }

  /**
   * Returns nothing if no stored record would be lost, or the cluster will reject the change.
   *
   * @param isVisible whether the user may learn about this topic
   */
  public List<String> of(CleanupChange change, Predicate<String> isVisible) {
    if (!change.matters()) {
      return List.of();
    }
    List<String> effects = new ArrayList<>();
    boolean hasMore = false;
    Collection<String> topics =
        change.isOfTopic() ? List.of(change.resource().name()) : survey.topics();
    for (var topic : settingsOf(topics).entrySet()) {
      Cleanup before = CleanupChange.before(topic.getValue());
      Cleanup after;
      try {
        after = change.after(topic.getValue(), this::brokerSettings);
      } catch (NumberFormatException invalid) {
        return List.of();
      }
      if (after.keepsLessThan(before)) {
        List<String> losses = of(topic.getKey(), before, after);
        if (isVisible.test(topic.getKey())) {
          effects.addAll(losses);
        } else {
          hasMore |= !losses.isEmpty();
        }
      }
      if (effects.size() > EFFECTS_MAX) {
        hasMore = true;
        break;
      }
    }
    if (hasMore) {
      effects.add("Topics that are not listed here may lose records.");
    }
    return effects;
  }

  /** The settings of these topics, sorted by topic. */
  public Map<String, Map<String, Effective>> settingsOf(Collection<String> topics) {
    return new TreeMap<>(
        survey.settings(
            topics.stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList()));
  }

  /** The settings of one broker; none if the user may not see them. */
  public Map<String, Effective> brokerSettings() {
    if (brokerSettings == null) {
      String id = Integer.toString(survey.anyBroker());
      brokerSettings =
          survey
              .settings(List.of(new ConfigResource(ConfigResource.Type.BROKER, id)))
              .getOrDefault(id, Map.of());
    }
    return brokerSettings;
  }

  /** What one topic loses. A loss that can't be ruled out counts. */
  public List<String> of(String topic, Cleanup before, Cleanup after) {
    try {
      return survey.records(topic) == 0 ? List.of() : losses(topic, before, after);
    } catch (KafkaException e) {
      return List.of("The change may delete records of " + topic + ", which can't be counted now.");
    }
  }

  private List<String> losses(String topic, Cleanup before, Cleanup after) {
    List<String> effects = new ArrayList<>();
    long expiring =
        after.retentionMs() < before.retentionMs()
            ? survey.recordsBefore(topic, Math.max(0, nowMs - after.retentionMs()))
            : 0;
    if (expiring > 0) {
      effects.add(
          "With retention.ms=%s, up to %s records of %s expire at once."
              .formatted(after.retentionMs(), expiring, topic));
    }
    long remoteOnly = before.isTiered() ? survey.remoteOnlyRecords(topic) : 0;
    if (after.retentionBytes() < before.retentionBytes()
        && (remoteOnly > 0 || survey.largestPartitionBytes(topic) > after.retentionBytes())) {
      effects.add(
          "With retention.bytes=%s, the oldest records of %s may be deleted at once."
              .formatted(after.retentionBytes(), topic));
    }
    if (after.compacts() && !before.compacts()) {
      effects.add(
          "Compaction keeps only the latest record of each key in %s, and none without a key."
              .formatted(topic));
    }
    if (!after.isTiered() && remoteOnly > 0) {
      effects.add(
          "Without tiering, up to %s records of %s that only remote storage has are deleted."
              .formatted(remoteOnly, topic));
    }
    return effects;
  }
}
