package milena.retention;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    Map<String, Map<String, Effective>> brokers;
    try {
      brokers = brokerSettings();
    } catch (KafkaException e) {
      return List.of("The change may delete records: a broker's settings can't be read now.");
    }
    brokers.keySet().removeIf(id -> !change.reaches(id));
    // A user who may not see the brokers still gets one broker's defaults with each topic.
    Set<Map<String, Effective>> defaults =
        brokers.isEmpty() ? Set.of(Map.of()) : new LinkedHashSet<>(brokers.values());
    List<String> effects = new ArrayList<>();
    boolean hasMore = false;
    Collection<String> topics =
        change.isOfTopic() ? List.of(change.resource().name()) : survey.topics();
    for (var topic : settingsOf(topics).entrySet()) {
      List<String> losses;
      try {
        losses = of(change, topic.getKey(), topic.getValue(), defaults);
      } catch (NumberFormatException invalid) {
        return List.of();
      }
      if (isVisible.test(topic.getKey())) {
        effects.addAll(losses);
      } else {
        hasMore |= !losses.isEmpty();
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

  /** Any broker may lead the topic, now or later, so the defaults of each count. */
  private List<String> of(
      CleanupChange change,
      String topic,
      Map<String, Effective> settings,
      Set<Map<String, Effective>> defaults) {
    record Transition(Cleanup before, Cleanup after) {}
    return defaults.stream()
        .map(
            broker -> {
              Map<String, Effective> there = CleanupChange.onBroker(settings, broker);
              return new Transition(CleanupChange.before(there), change.after(there, broker));
            })
        .distinct()
        .filter(each -> each.after().keepsLessThan(each.before()))
        .flatMap(each -> of(topic, each.before(), each.after()).stream())
        .distinct()
        .toList();
  }

  /** The settings of these topics, sorted by topic. */
  public Map<String, Map<String, Effective>> settingsOf(Collection<String> topics) {
    return new TreeMap<>(
        survey.settings(
            topics.stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList()));
  }

  /** The settings of the running brokers by id; none if the user may not see them. */
  public Map<String, Map<String, Effective>> brokerSettings() {
    return new TreeMap<>(
        survey.settings(
            survey.brokers().stream()
                .map(id -> new ConfigResource(ConfigResource.Type.BROKER, id.toString()))
                .toList()));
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
