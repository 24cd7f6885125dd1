package milena.it.protocol;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotEquals;

import java.util.Map;
import milena.testing.WireClient;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The {@link WireExamples} of clients that push metrics. */
final class WireTelemetryExamples {
  private WireTelemetryExamples() {}

  static Map<ApiKeys, WireExamples.Example> all() {
    return Map.of(
        ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
        WireTelemetryExamples::subscription,
        ApiKeys.PUSH_TELEMETRY,
        (client, version) -> {
          var subscription = subscription(client, version);
          var push =
              new PushTelemetryRequestData()
                  .setClientInstanceId(subscription.clientInstanceId())
                  .setSubscriptionId(subscription.subscriptionId());
          return client.call(PushTelemetryResponseData.class, push, version);
        });
  }

  private static GetTelemetrySubscriptionsResponseData subscription(WireClient client, int version)
      throws Exception {
    var response =
        client.call(
            GetTelemetrySubscriptionsResponseData.class,
            new GetTelemetrySubscriptionsRequestData(),
            version);
    assertNotEquals(Uuid.ZERO_UUID, response.clientInstanceId());
    assertEquals(300_000, response.pushIntervalMs());
    return response;
  }
}
