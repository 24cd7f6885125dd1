package milena.streams.engine;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import milena.streams.core.SinkConfig;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.metrics.stats.Avg;
import org.apache.kafka.common.metrics.stats.Max;
import org.apache.kafka.common.metrics.stats.Meter;
import org.apache.kafka.common.metrics.stats.WindowedCount;
import org.apache.kafka.common.utils.Time;

/**
 * Records a sink's metrics under the names and tags of Kafka's producer. Each batch counts as one
 * request. It is owned by the sink's actor; reporters read it on any thread.
 */
final class SinkMetrics implements AutoCloseable {
  private static final String PRODUCER = "producer-metrics";
  private static final AtomicInteger CLIENTS = new AtomicInteger();

  private final Metrics metrics;
  private final Traffic total;
  private final Map<String, Traffic> topics = new HashMap<>();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final Sensor queueTime;
  private final Sensor latency;

  /**
   * @param transactionalId null without transactions
   * @param bufferedBytes thread-safe
   */
  SinkMetrics(SinkConfig config, String transactionalId, LongSupplier bufferedBytes) {
    String clientId = clientId(config, transactionalId);
    metrics =
        new Metrics(
            new MetricConfig()
                .samples(config.getInt("metrics.num.samples"))
                .timeWindow(config.getLong("metrics.sample.window.ms"), TimeUnit.MILLISECONDS)
                .tags(Map.of("client-id", clientId)),
            config.getConfiguredInstances(
                "metric.reporters", MetricsReporter.class, Map.of("client.id", clientId)),
            Time.SYSTEM,
            new KafkaMetricsContext(
                "kafka.producer", config.originalsWithPrefix("metrics.context.")));
    total = new Traffic(PRODUCER, Map.of(), "outgoing-byte", "compression-rate-avg");
    total.records.add(name("records-per-request-avg"), new Avg());
    addAvgAndMax(total.bytes, "batch-size");
    addCount(total.bytes, "request");
    queueTime = metrics.sensor("queue-time");
    addAvgAndMax(queueTime, "record-queue-time");
    latency = metrics.sensor("latency");
    addAvgAndMax(latency, "request-latency");
    addCount(latency, "response");
    long bufferBytes = config.getLong("buffer.memory");
    gauge("requests-in-flight", inFlight::get);
    gauge("buffer-total-bytes", () -> bufferBytes);
    gauge("buffer-available-bytes", () -> Math.max(0, bufferBytes - bufferedBytes.getAsLong()));
  }

  /** With Kafka's default "producer-1", a sink would replace the MBeans of a KafkaProducer. */
  private static String clientId(SinkConfig config, String transactionalId) {
    String given = config.originalsStrings().getOrDefault("client.id", "");
    if (!given.isEmpty()) {
      return given;
    }
    return "producer-"
        + (transactionalId != null ? transactionalId : "milena-" + CLIENTS.incrementAndGet());
  }

  private MetricName name(String name) {
    return metrics.metricName(name, PRODUCER);
  }

  private void addAvgAndMax(Sensor sensor, String prefix) {
    sensor.add(name(prefix + "-avg"), new Avg());
    sensor.add(name(prefix + "-max"), new Max());
  }

  private void addCount(Sensor sensor, String prefix) {
    sensor.add(new Meter(new WindowedCount(), name(prefix + "-rate"), name(prefix + "-total")));
  }

  private void gauge(String name, LongSupplier value) {
    Measurable measurable = (config, nowMs) -> value.getAsLong();
    metrics.addMetric(name(name), measurable);
  }

  void sent(String topic, ProducerBatch batch, int sizeBytes, long nowNanos) {
    long nowMs = System.currentTimeMillis();
    inFlight.incrementAndGet();
    queueTime.record((nowNanos - batch.createdNanos()) / 1e6, nowMs);
    total.sent(batch, sizeBytes, nowMs);
    topics.computeIfAbsent(topic, this::trafficOf).sent(batch, sizeBytes, nowMs);
  }

  private Traffic trafficOf(String topic) {
    return new Traffic(
        "producer-topic-metrics", Map.of("topic", topic), "byte", "compression-rate");
  }

  /** Thread-safe. */
  void responded(long sentNanos) {
    inFlight.decrementAndGet();
    latency.record((System.nanoTime() - sentNanos) / 1e6);
  }

  void recordFailed(String topic) {
    total.errors.record();
    if (topics.containsKey(topic)) {
      topics.get(topic).errors.record();
    }
  }

  void forget(String topic) {
    Traffic idle = topics.remove(topic);
    if (idle != null) {
      Stream.of(idle.records, idle.retries, idle.errors, idle.bytes, idle.compression)
          .forEach(sensor -> metrics.removeSensor(sensor.name()));
    }
  }

  @Override
  public void close() {
    metrics.close();
  }

  /** The sensors that exist for each topic and for all together. */
  private final class Traffic {
    private final Sensor records;
    private final Sensor retries;
    private final Sensor errors;
    private final Sensor bytes;
    private final Sensor compression;

    Traffic(String group, Map<String, String> tags, String bytesName, String compressionName) {
      records = meter("record-send", group, tags);
      retries = meter("record-retry", group, tags);
      errors = meter("record-error", group, tags);
      bytes = meter(bytesName, group, tags);
      compression = metrics.sensor(compressionName + tags);
      compression.add(metrics.metricName(compressionName, group, tags), new Avg());
    }

    private Sensor meter(String prefix, String group, Map<String, String> tags) {
      Sensor sensor = metrics.sensor(prefix + tags);
      sensor.add(
          new Meter(
              metrics.metricName(prefix + "-rate", group, tags),
              metrics.metricName(prefix + "-total", group, tags)));
      return sensor;
    }

    void sent(ProducerBatch batch, int sizeBytes, long nowMs) {
      records.record(batch.recordCount(), nowMs);
      bytes.record(sizeBytes, nowMs);
      compression.record((double) sizeBytes / batch.plainBytes(), nowMs);
      if (batch.lastError() != null) {
        retries.record(batch.recordCount(), nowMs);
      }
    }
  }
}
