package milena.mirror.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Samples;
import org.apache.kafka.common.TopicPartition;

/** Exposes the partitions of one source that a broker leads, by topic. Thread-safe. */
public final class MirrorMetrics {
  public static final Family OFFSETS_AGE =
      Family.own(
          Kind.GAUGE,
          "milena_mirror_positions_age_seconds",
          "Time since all committed offsets of a source were copied; on the broker that copies them.",
          "source");
  private static final Family LAG_RECORDS =
      byTopic(
          Kind.GAUGE,
          "lag_records",
          "Offsets by which a mirror is behind its source's last known end.");
  private static final Family LAG_SECONDS =
      byTopic(Kind.GAUGE, "lag_seconds", "Time since a mirror last had all records of its source.");
  private static final Family STOPPED =
      byTopic(
          Kind.GAUGE, "stopped_partitions", "Mirrored partitions that have stopped permanently.");
  private static final Family BYTES =
      byTopic(Kind.COUNTER, "bytes_total", "Bytes copied from a source.");
  private static final Family SKIPPED =
      byTopic(
          Kind.COUNTER,
          "skipped_offsets_total",
          "Offsets that a source deleted before they were copied.");

  private final String source;
  private final Counter bytes = new Counter(MirrorStatus::copiedBytes);
  private final Counter skipped = new Counter(MirrorStatus::skippedOffsets);

  public MirrorMetrics(String source) {
    this.source = source;
  }

  private static Family byTopic(Kind kind, String name, String help) {
    return Family.own(kind, "milena_mirror_" + name, help, "source", "topic");
  }

  /** The status is read under the lock, so that concurrent scrapes count in order. */
  public synchronized void read(
      Samples samples, Supplier<Map<TopicPartition, MirrorStatus>> status, long nowMs) {
    Map<TopicPartition, MirrorStatus> led = status.get();
    bytes.advance(led).forEach((topic, total) -> samples.add(BYTES, total, source, topic));
    skipped.advance(led).forEach((topic, total) -> samples.add(SKIPPED, total, source, topic));
    Map<String, List<MirrorStatus>> topics = new HashMap<>();
    led.forEach(
        (at, each) -> topics.computeIfAbsent(at.topic(), name -> new ArrayList<>()).add(each));
    topics.forEach(
        (topic, all) -> {
          long lagRecords = all.stream().mapToLong(MirrorStatus::lagRecords).sum();
          long caughtUpMs = all.stream().mapToLong(MirrorStatus::caughtUpMs).min().orElseThrow();
          long stopped =
              all.stream().filter(each -> each.state() == MirrorStatus.State.STOPPED).count();
          samples.add(LAG_RECORDS, lagRecords, source, topic);
          samples.add(LAG_SECONDS, Math.max(0, nowMs - caughtUpMs) / 1000.0, source, topic);
          samples.add(STOPPED, stopped, source, topic);
        });
  }

  /** Sums a count by topic. The sum must not fall when one of the partitions changes its leader. */
  private static final class Counter {
    private final ToLongFunction<MirrorStatus> count;
    private final Map<TopicPartition, Long> counted = new HashMap<>();
    private Map<String, Long> totals = Map.of();

    Counter(ToLongFunction<MirrorStatus> count) {
      this.count = count;
    }

    Map<String, Long> advance(Map<TopicPartition, MirrorStatus> led) {
      counted.keySet().retainAll(led.keySet());
      Map<String, Long> next = new HashMap<>();
      led.forEach(
          (at, status) -> {
            long now = count.applyAsLong(status);
            Long before = counted.put(at, now);
            next.putIfAbsent(at.topic(), totals.getOrDefault(at.topic(), 0L));
            next.merge(at.topic(), before == null || before > now ? now : now - before, Long::sum);
          });
      totals = next;
      return next;
    }
  }
}
