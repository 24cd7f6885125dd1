package milena.kafka.api.telemetry;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import milena.common.config.ClientMetricsConfig;
import milena.common.config.ClientMetricsConfig.Attribute;
import org.apache.kafka.common.Uuid;

/**
 * Merges all client metrics subscriptions that match one client.
 *
 * @param id changes with the content, and is the same on all brokers
 * @param metrics the prefixes of the metrics' names
 */
record MetricsSubscription(int id, List<String> metrics, int intervalMs) {

  static MetricsSubscription of(
      Uuid instanceId, Map<Attribute, String> client, Collection<ClientMetricsConfig> all) {
    TreeSet<String> metrics = new TreeSet<>();
    int intervalMs = ClientMetricsConfig.DEFAULT_INTERVAL_MS;
    for (ClientMetricsConfig each : all) {
      if (each.matches(client)) {
        metrics.addAll(each.metrics());
        intervalMs = Math.min(intervalMs, each.intervalMs());
      }
    }
    List<String> requested =
        metrics.contains(ClientMetricsConfig.ALL)
            ? List.of(ClientMetricsConfig.ALL)
            : List.copyOf(metrics);
    int id = (31 * requested.hashCode() + intervalMs) ^ instanceId.hashCode();
    return new MetricsSubscription(id, requested, intervalMs);
  }
}
