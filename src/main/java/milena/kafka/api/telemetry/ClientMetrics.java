package milena.kafka.api.telemetry;

import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.Samples;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.telemetry.ClientTelemetryContext;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryPayload;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;

/** Exposes the latest values of selected metrics that clients have pushed. Thread-safe. */
public final class ClientMetrics implements ClientTelemetryExporter, Metrics.Source {
  /** Beyond it, the values of the client that was silent for longest are dropped. */
  private static final int MOST = 1000;

  /** A client expires after this many missed pushes. */
  private static final int MISSED = 3;

  private static final int MAX_ID_LENGTH = 100;

  private static final String PREFIX = "org.apache.kafka.";

  /** The keys are metric names without the common prefix. */
  private static final Map<String, Family> KEPT = new TreeMap<>();

  static {
    keep("producer.request.latency.avg", "Average request latency of a producer, in ms.");
    keep("producer.record.queue.time.avg", "Average time that records wait in a producer, in ms.");
    keep(
        "producer.produce.throttle.time.avg",
        "Average time that quotas throttle a producer, in ms.");
    keep("producer.record.send.rate", "Records per second that a producer sends.");
    keep("producer.record.error.rate", "Records per second that a producer fails to send.");
    keep("consumer.poll.idle.ratio.avg", "Fraction of time that a consumer waits in poll().");
    keep("consumer.fetch.manager.fetch.latency.avg", "Average fetch latency of a consumer, in ms.");
    keep(
        "consumer.fetch.manager.records.consumed.rate",
        "Records per second that a consumer reads.");
    keep(
        "consumer.fetch.manager.records.lag.max",
        "Largest lag among a consumer's partitions, in records.");
    keep("consumer.coordinator.commit.latency.avg", "Average commit latency of a consumer, in ms.");
    keep(
        "consumer.coordinator.rebalance.latency.avg",
        "Average rebalance latency of a consumer, in ms.");
    keep("consumer.coordinator.assigned.partitions", "Partitions assigned to a consumer.");
  }

  private static void keep(String name, String help) {
    KEPT.put(
        name,
        Family.own(
            Kind.GAUGE,
            "kafka_" + name.replace('.', '_'),
            help,
            "client_id",
            "client_instance_id"));
  }

  private final LongSupplier nowMs;

  /** The clients are ordered by their last push. */
  private final Map<Uuid, Client> clients = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * A client's last values.
   *
   * @param values by name, such as {@code producer.request.latency.avg}; of a metric with parts,
   *     such as partitions, the largest
   */
  record Client(
      Uuid instanceId,
      String clientId,
      long pushedMs,
      int intervalMs,
      Map<String, Double> values) {}

  public ClientMetrics(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  /** The clients that still push. */
  synchronized List<Client> current() {
    clients
        .values()
        .removeIf(each -> nowMs.getAsLong() - each.pushedMs() > MISSED * (long) each.intervalMs());
    return List.copyOf(clients.values());
  }

  @Override
  public void read(Samples samples) {
    for (Client client : current()) {
      client
          .values()
          .forEach(
              (name, value) ->
                  samples.add(
                      KEPT.get(name), value, client.clientId(), client.instanceId().toString()));
    }
  }

  private static MetricsData parsed(ClientTelemetryPayload payload) {
    try {
      return MetricsData.parseFrom(payload.data());
    } catch (IOException e) {
      throw new KafkaException("The metrics can't be parsed.", e);
    }
  }

  @Override
  public void exportMetrics(ClientTelemetryContext context, ClientTelemetryPayload payload) {
    Map<String, Double> values = values(parsed(payload));
    synchronized (this) {
      if (payload.isTerminating()) {
        clients.remove(payload.clientInstanceId());
        return;
      }
      clients.put(
          payload.clientInstanceId(),
          new Client(
              payload.clientInstanceId(),
              shortened(context.authorizableRequestContext().clientId()),
              nowMs.getAsLong(),
              context.pushIntervalMs(),
              values));
      Iterator<Client> eldest = clients.values().iterator();
      while (clients.size() > MOST) {
        eldest.next();
        eldest.remove();
      }
    }
  }

  /** Clients choose their ids, which stand in each of their series. */
  private static String shortened(String clientId) {
    String id = Objects.requireNonNullElse(clientId, "");
    return id.substring(0, Math.min(id.length(), MAX_ID_LENGTH));
  }

  private static Map<String, Double> values(MetricsData data) {
    Map<String, Double> values = new TreeMap<>();
    data.getResourceMetricsList().stream()
        .flatMap(resource -> resource.getScopeMetricsList().stream())
        .flatMap(scope -> scope.getMetricsList().stream())
        .filter(metric -> metric.getName().startsWith(PREFIX))
        .forEach(metric -> keep(metric, values));
    return values;
  }

  private static void keep(Metric metric, Map<String, Double> values) {
    String name = metric.getName().substring(PREFIX.length());
    if (KEPT.containsKey(name)) {
      for (NumberDataPoint point : metric.getGauge().getDataPointsList()) {
        double value = point.hasAsInt() ? point.getAsInt() : point.getAsDouble();
        if (!Double.isNaN(value)) {
          values.merge(name, value, Math::max);
        }
      }
    }
  }
}
