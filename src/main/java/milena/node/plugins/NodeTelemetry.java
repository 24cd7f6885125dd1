package milena.node.plugins;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.kafka.api.telemetry.ClientMetrics;
import milena.kafka.api.telemetry.TelemetryWiring;
import milena.kafka.api.wiring.Api;
import milena.kafka.api.wiring.ApiParts;
import milena.metrics.Metrics;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporterProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up the receivers of client telemetry: the plugins in {@code metric.reporters}, and the node
 * itself if it has an HTTP port. Without a receiver, clients are not asked to push metrics.
 */
@SuppressWarnings("removal") // Plugins for Kafka before 4.2 have only the older interface.
public final class NodeTelemetry implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");
  private static final String SETTING = "metric.reporters";

  private final BrokerConfig config;
  private final Optional<ClientMetrics> shown;
  private final List<MetricsReporter> plugins = new ArrayList<>();

  /**
   * Loads the plugins. A warning names those that can't be used.
   *
   * @param isShown whether the node shows clients' metrics itself
   */
  public NodeTelemetry(BrokerConfig config, boolean isShown) {
    this.config = config;
    this.shown =
        isShown ? Optional.of(new ClientMetrics(Time.SYSTEM::hiResClockMs)) : Optional.empty();
    for (String name : config.layers().list(SETTING)) {
      if (!name.equals(JmxReporter.class.getName())) {
        try {
          add(ConfiguredPlugins.load(config, SETTING, name, MetricsReporter.class));
        } catch (StartFailure e) {
          LOG.warn("{} The node continues without it.", e.getMessage());
        }
      }
    }
  }

  private void add(MetricsReporter plugin) {
    if (plugin instanceof ClientTelemetryExporterProvider
        || plugin instanceof org.apache.kafka.server.telemetry.ClientTelemetry) {
      plugins.add(plugin);
    } else {
      LOG.warn(
          "{}: {} is not used, since reporters get only the metrics of clients. Those of the node"
              + " are at /metrics of milena.http.listener, and in JMX.",
          SETTING,
          plugin.getClass().getName());
      Utils.closeQuietly(plugin, "metrics reporter");
    }
  }

  /** Whether anything takes clients' metrics. */
  public boolean isTaken() {
    return shown.isPresent() || !plugins.isEmpty();
  }

  /** Starts the plugins and returns the APIs that feed them; none if nothing takes metrics. */
  public List<Api<?>> start(ApiParts parts, Metrics metrics) {
    if (!isTaken()) {
      return List.of();
    }
    List<ClientTelemetryExporter> receivers = new ArrayList<>();
    shown.ifPresent(
        own -> {
          receivers.add(own);
          metrics.add(own);
        });
    Map<String, String> labels =
        Map.of(
            "kafka.cluster.id", parts.images().current().clusterId().orElse(""),
            "kafka.node.id", Integer.toString(config.nodeId()));
    for (MetricsReporter plugin : plugins) {
      plugin.contextChange(new KafkaMetricsContext("kafka.server", labels));
      plugin.init(List.of());
      if (plugin instanceof ClusterResourceListener listener) {
        listener.onUpdate(new ClusterResource(labels.get("kafka.cluster.id")));
      }
      receivers.add(exporter(plugin));
    }
    return TelemetryWiring.apis(parts, receivers, Time.SYSTEM::hiResClockMs);
  }

  private static ClientTelemetryExporter exporter(MetricsReporter plugin) {
    if (plugin instanceof ClientTelemetryExporterProvider provider) {
      return provider.clientTelemetryExporter();
    }
    var receiver = ((org.apache.kafka.server.telemetry.ClientTelemetry) plugin).clientReceiver();
    return (context, payload) ->
        receiver.exportMetrics(context.authorizableRequestContext(), payload);
  }

  @Override
  public void close() {
    plugins.forEach(plugin -> Utils.closeQuietly(plugin, "metrics reporter"));
  }
}
