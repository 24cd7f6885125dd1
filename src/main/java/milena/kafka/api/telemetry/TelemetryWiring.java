package milena.kafka.api.telemetry;

import java.util.List;
import java.util.function.LongSupplier;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.wiring.Api;
import milena.kafka.api.wiring.ApiParts;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;

/** Wires the APIs for clients' metrics. Each client asks only about its own. */
public final class TelemetryWiring {

  private TelemetryWiring() {}

  /**
   * @param receivers get the metrics, on threads that may block
   * @param nowMs monotonic time
   */
  public static List<Api<?>> apis(
      ApiParts parts, List<ClientTelemetryExporter> receivers, LongSupplier nowMs) {
    int maxBytes = parts.config().network().requests().telemetryMaxBytes();
    PushingClients clients = new PushingClients(parts.images(), maxBytes);
    return List.of(
        Api.forAll(
            ApiSpec.GET_TELEMETRY_SUBSCRIPTIONS,
            new GetTelemetrySubscriptionsHandler(clients, maxBytes, nowMs)),
        Api.forAll(
            ApiSpec.PUSH_TELEMETRY,
            new PushTelemetryHandler(clients, receivers, maxBytes, nowMs, parts.blocking())));
  }
}
