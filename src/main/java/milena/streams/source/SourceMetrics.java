package milena.streams.source;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import milena.streams.ConsumerSettings;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.metrics.stats.Avg;
import org.apache.kafka.common.metrics.stats.CumulativeCount;
import org.apache.kafka.common.metrics.stats.Max;
import org.apache.kafka.common.metrics.stats.Meter;
import org.apache.kafka.common.metrics.stats.Rate;
import org.apache.kafka.common.metrics.stats.WindowedCount;
import org.apache.kafka.common.utils.Time;

/** Records a source's metrics under the names and tags of Kafka's consumer. It is thread-safe. */
public final class SourceMetrics implements AutoCloseable {
  private static final String FETCHES = "consumer-fetch-manager-metrics";
  private static final String GROUP = "consumer-coordinator-metrics";

  private final Metrics metrics;
  private final Map<TopicPartition, DoubleSupplier> lags = new ConcurrentHashMap<>();
  private final LongAdder records = new LongAdder();
  private final Sensor recordRate;
  private final Sensor fetches;
  private final Sensor commits;
  private final Sensor rebalances;

  SourceMetrics(ConsumerSettings<?, ?> settings, List<MetricsReporter> reporters) {
    MetricConfig config =
        new MetricConfig()
            .timeWindow(settings.number("metrics.sample.window.ms"), TimeUnit.MILLISECONDS)
            .tags(Map.of("client-id", settings.property("client.id")));
    if (settings.getProperty("metrics.num.samples") != null) {
      config.samples(settings.number("metrics.num.samples"));
    }
    metrics =
        new Metrics(config, reporters, Time.SYSTEM, new KafkaMetricsContext("kafka.consumer"));
    gauge(metrics.metricName("records-consumed-total", FETCHES), records::sum);
    gauge(metrics.metricName("records-lag-max", FETCHES), this::largestLag);
    gauge(metrics.metricName("assigned-partitions", GROUP), lags::size);
    recordRate = metrics.sensor("records");
    recordRate.add(metrics.metricName("records-consumed-rate", FETCHES), new Rate());
    fetches = counter("fetch", FETCHES);
    fetches.add(
        new Meter(
            metrics.metricName("bytes-consumed-rate", FETCHES),
            metrics.metricName("bytes-consumed-total", FETCHES)));
    commits = counter("commit", GROUP);
    commits.add(metrics.metricName("commit-latency-avg", GROUP), new Avg());
    commits.add(metrics.metricName("commit-latency-max", GROUP), new Max());
    rebalances = metrics.sensor("rebalance");
    rebalances.add(metrics.metricName("rebalance-total", GROUP), new CumulativeCount());
  }

  private Sensor counter(String name, String group) {
    Sensor sensor = metrics.sensor(name);
    sensor.add(
        new Meter(
            new WindowedCount(),
            metrics.metricName(name + "-rate", group),
            metrics.metricName(name + "-total", group)));
    return sensor;
  }

  private void gauge(MetricName name, DoubleSupplier value) {
    Measurable measurable = (config, nowMs) -> value.getAsDouble();
    metrics.addMetric(name, measurable);
  }

  private double largestLag() {
    return lags.values().stream()
        .mapToDouble(DoubleSupplier::getAsDouble)
        .filter(lag -> !Double.isNaN(lag))
        .max()
        .orElse(Double.NaN);
  }

  /**
   * @param lag in records; NaN while it is unknown
   */
  public void assigned(TopicPartition partition, DoubleSupplier lag) {
    lags.put(partition, lag);
    gauge(lagName(partition), lag);
  }

  public void revoked(TopicPartition partition) {
    lags.remove(partition);
    metrics.removeMetric(lagName(partition));
  }

  private MetricName lagName(TopicPartition partition) {
    Map<String, String> tags = new LinkedHashMap<>();
    tags.put("topic", partition.topic());
    tags.put("partition", Integer.toString(partition.partition()));
    return metrics.metricName("records-lag", FETCHES, tags);
  }

  public void fetched(int bytes) {
    fetches.record(bytes);
  }

  public void recordConsumed() {
    records.increment();
  }

  /** Updates the rate, which takes a lock and reads the clock, once for many records. */
  public void chunkConsumed(int count) {
    recordRate.record(count);
  }

  public void committed(long latencyMs) {
    commits.record(latencyMs);
  }

  public void rebalanced() {
    rebalances.record();
  }

  /** The metrics that exist now; their values stay current. */
  public Map<MetricName, Metric> all() {
    return new HashMap<>(metrics.metrics());
  }

  @Override
  public void close() {
    metrics.close();
  }
}
