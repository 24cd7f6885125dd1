package milena.schemas.api;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metrics.Family;
import milena.metrics.Metrics;
import milena.metrics.Samples;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the records that failed schema validation on this broker, by topic. Thread-safe. */
public final class ValidationFailures implements Metrics.Source {

  private static final Logger LOG = LoggerFactory.getLogger(ValidationFailures.class);
  private static final long LOG_INTERVAL_MS = 60_000;

  private static final Family INVALID_RECORDS =
      Family.own(
          Family.Kind.COUNTER,
          "milena_schema_invalid_records_total",
          "Records that failed schema validation, whether they were rejected or only counted.",
          "topic");

  /** A topic's failures since this broker started. */
  public record Tally(long records, String lastReason, long lastTimeMs) {}

  private final ImageSource images;
  private final Map<Uuid, Tally> byTopicId = new HashMap<>();
  private final Map<Uuid, Long> loggedAtMs = new HashMap<>();

  public ValidationFailures(ImageSource images) {
    this.images = images;
  }

  public synchronized Optional<Tally> of(String topic) {
    return Optional.ofNullable(images.current().topic(topic))
        .map(found -> byTopicId.get(found.id()));
  }

  synchronized void add(String topic, int records, String reason, boolean isRejected) {
    ClusterImage image = images.current();
    if (image.topic(topic) == null) {
      return;
    }
    Uuid id = image.topic(topic).id();
    long nowMs = System.currentTimeMillis();
    long total = records + of(topic).map(Tally::records).orElse(0L);
    if (byTopicId.put(id, new Tally(total, reason, nowMs)) == null) {
      forgetDeletedTopics(image);
    }
    if (nowMs - loggedAtMs.getOrDefault(id, 0L) >= LOG_INTERVAL_MS) {
      loggedAtMs.put(id, nowMs);
      LOG.warn(
          "{} records that failed schema validation for topic {} ({} so far). {}",
          isRejected ? "Rejecting" : "Storing",
          topic,
          total,
          reason);
    }
  }

  @Override
  public synchronized void read(Samples samples) {
    ClusterImage image = images.current();
    forgetDeletedTopics(image);
    byTopicId.forEach(
        (id, tally) -> samples.add(INVALID_RECORDS, tally.records(), image.topic(id).name()));
  }

  private void forgetDeletedTopics(ClusterImage image) {
    byTopicId.keySet().removeIf(id -> image.topic(id) == null);
    loggedAtMs.keySet().retainAll(byTopicId.keySet());
  }
}
