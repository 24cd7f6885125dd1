package milena.lag;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import milena.client.BrokerClient;
import milena.metadata.ImageSource;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/**
 * Exposes the lag of the groups that this node coordinates, under the names of Prometheus' Kafka
 * exporter. Lag is computed only while the metrics are being scraped, so the first scrape has none.
 */
public final class LagMetrics implements Metrics.Source {

  private static final Family OFFSET =
      group("current_offset", "The offset that a consumer group has committed.");
  private static final Family LAG =
      group("lag", "Lag of a consumer group in a partition, in records.");
  private static final Family SECONDS =
      group(
          "lag_seconds", "Age of the next record that a consumer group will read; 0 without lag.");

  private static final Family OFFSET_SUM =
      group("current_offset_sum", "Sum of a group's committed offsets in a topic.");
  private static final Family LAG_SUM =
      group("lag_sum", "Total lag of a group in a topic, in records.");
  private static final Family MEMBERS = group("members", "Number of members of a group.");

  private static final Family BROKER =
      Family.own(
          Kind.GAUGE, "kafka_broker_info", "Always 1; the labels identify this broker.", "id");

  private static final long INTERVAL_SECONDS = 15;

  /** Scrapes that are further apart than this get no lag metrics. */
  private static final long UNREAD_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final LagSurvey survey;
  private final int nodeId;
  private final ScheduledExecutorService timer;

  /** Null while the metrics are not being scraped. */
  private List<GroupLag> groups;

  private volatile Map<String, Integer> members = Map.of();
  private long readNanos;

  /** When the last survey ended. */
  private long takenMs;

  /**
   * @param brokers reaches all brokers, this one included
   */
  public LagMetrics(
      int nodeId, BrokerClient brokers, ImageSource images, ScheduledExecutorService timer) {
    this.survey = new LagSurvey(nodeId, brokers, images, System::currentTimeMillis);
    this.nodeId = nodeId;
    this.timer = timer;
  }

  private static Family group(String name, String help) {
    return Family.own(
        Kind.GAUGE, "kafka_consumergroup_" + name, help, "consumergroup", "topic", "partition");
  }

  @Override
  public void read(Samples samples) {
    if (!samples.shows(LAG)) {
      return;
    }
    samples.add(BROKER, 1, Integer.toString(nodeId));
    List<GroupLag> now;
    long nowMs;
    synchronized (this) {
      readNanos = System.nanoTime();
      if (groups == null) {
        groups = List.of();
        timer.execute(this::takeNext);
      }
      now = groups;
      nowMs = takenMs;
    }
    members.forEach((group, count) -> samples.add(MEMBERS, count, group));
    for (GroupLag lag : now) {
      lag.partitions().stream()
          .filter(each -> each.records() != null)
          .collect(
              Collectors.groupingBy(each -> each.name().topic(), TreeMap::new, Collectors.toList()))
          .forEach((topic, its) -> addTopic(samples, lag.group().name(), topic, its, nowMs));
    }
  }

  private static void addTopic(
      Samples samples, String group, String topic, List<PartitionLag> partitions, long nowMs) {
    samples.add(OFFSET_SUM, sum(partitions, PartitionLag::position), group, topic);
    samples.add(LAG_SUM, sum(partitions, PartitionLag::records), group, topic);
    if (samples.wantsSumsOf(topic)) {
      add(samples, partitions, nowMs, group, topic);
    }
    if (samples.wantsPartitionsOf(topic)) {
      for (PartitionLag each : partitions) {
        add(samples, List.of(each), nowMs, group, topic, Integer.toString(each.name().partition()));
      }
    }
  }

  /** Adds the sums of some partitions, and the largest age that is known. */
  private static void add(
      Samples samples, List<PartitionLag> partitions, long nowMs, String... labels) {
    samples.add(OFFSET, sum(partitions, PartitionLag::position), labels);
    samples.add(LAG, sum(partitions, PartitionLag::records), labels);
    partitions.stream()
        .map(each -> each.behindMs(nowMs))
        .filter(Objects::nonNull)
        .max(Long::compare)
        .ifPresent(ageMs -> samples.add(SECONDS, ageMs / 1000.0, labels));
  }

  private static long sum(List<PartitionLag> partitions, ToLongFunction<PartitionLag> number) {
    return partitions.stream().mapToLong(number).sum();
  }

  private void takeNext() {
    survey
        .countMembers()
        .thenAccept(counted -> members = counted)
        .thenCompose(counted -> survey.take())
        .whenComplete(
            (taken, failure) -> {
              synchronized (this) {
                if (System.nanoTime() - readNanos > UNREAD_NANOS) {
                  groups = null;
                  members = Map.of();
                  return;
                }
                if (failure == null) {
                  groups = taken;
                  takenMs = System.currentTimeMillis();
                }
                timer.schedule(this::takeNext, INTERVAL_SECONDS, TimeUnit.SECONDS);
              }
            });
  }
}
