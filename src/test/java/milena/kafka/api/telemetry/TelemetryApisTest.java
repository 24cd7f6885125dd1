package milena.kafka.api.telemetry;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.kafka.api.ImageBox;
import milena.kafka.api.RequestContext;
import milena.kafka.api.RequestContexts;
import milena.metadata.ClusterEvent;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.telemetry.internals.ClientTelemetryUtils;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Gauge;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Clients push the metrics of their subscriptions, as often as these say, by Kafka's rules. */
public class TelemetryApisTest extends JUnitSuite {
  private static final int INTERVAL_MS = 1000;
  private static final int MAX_BYTES = 10_000;

  private final ImageBox images = new ImageBox();
  private final List<String> received = new ArrayList<>();
  private long nowMs = 1_000_000;
  private final ClientMetrics shown = new ClientMetrics(() -> nowMs);
  private final PushTelemetryHandler push;
  private final GetTelemetrySubscriptionsHandler get;

  public TelemetryApisTest() {
    PushingClients clients = new PushingClients(images, MAX_BYTES);
    get = new GetTelemetrySubscriptionsHandler(clients, MAX_BYTES, () -> nowMs);
    push =
        new PushTelemetryHandler(
            clients,
            List.of(
                shown,
                (context, payload) ->
                    received.add(context.pushIntervalMs() + " " + payload.contentType())),
            MAX_BYTES,
            () -> nowMs,
            Runnable::run);
  }

  private void subscribe(String name, String... settings) {
    Map<String, String> all = new HashMap<>();
    for (String setting : settings) {
      all.put(
          setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
    }
    images.apply(
        new ClusterEvent.ConfigsReplaced(
            new ConfigResource(ConfigResource.Type.CLIENT_METRICS, name), all));
  }

  private GetTelemetrySubscriptionsResponseData ask(Uuid instance) {
    RequestContext context = RequestContexts.of(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, 0);
    context.connection().clientSoftware("apache-kafka-java", "4.3.1");
    var request = new GetTelemetrySubscriptionsRequestData().setClientInstanceId(instance);
    return get.handle(context, request).toCompletableFuture().join();
  }

  private Errors push(PushTelemetryRequestData request) {
    RequestContext context = RequestContexts.of(ApiKeys.PUSH_TELEMETRY, 0);
    context.connection().clientSoftware("apache-kafka-java", "4.3.1");
    return Errors.forCode(push.handle(context, request).toCompletableFuture().join().errorCode());
  }

  private static PushTelemetryRequestData metrics(GetTelemetrySubscriptionsResponseData response) {
    return new PushTelemetryRequestData()
        .setClientInstanceId(response.clientInstanceId())
        .setSubscriptionId(response.subscriptionId())
        .setCompressionType(CompressionType.ZSTD.id)
        .setMetrics(packed("org.apache.kafka.producer.request.latency.avg", 1.5));
  }

  private static ByteBuffer packed(String name, double value) {
    Metric metric =
        Metric.newBuilder()
            .setName(name)
            .setGauge(
                Gauge.newBuilder().addDataPoints(NumberDataPoint.newBuilder().setAsDouble(value)))
            .build();
    MetricsData data =
        MetricsData.newBuilder()
            .addResourceMetrics(
                ResourceMetrics.newBuilder()
                    .addScopeMetrics(ScopeMetrics.newBuilder().addMetrics(metric)))
            .build();
    try {
      return ClientTelemetryUtils.compress(data, CompressionType.ZSTD);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  public void clientsGetTheUnionOfTheSubscriptionsThatMatchThem() {
    subscribe("one", "metrics=b.,a.", "interval.ms=5000", "match=client_id=test-.*");
    subscribe("two", "metrics=c.", "interval.ms=2000", "match=client_software_name=.*java");
    subscribe("other", "metrics=*", "interval.ms=100", "match=client_source_port=1");
    var response = ask(Uuid.ZERO_UUID);
    assertEquals(List.of("a.", "b.", "c."), response.requestedMetrics());
    assertEquals(2000, response.pushIntervalMs());
    assertEquals(MAX_BYTES, response.telemetryMaxBytes());
    assertEquals(
        List.of((byte) 4, (byte) 3, (byte) 1, (byte) 2), response.acceptedCompressionTypes());
    assertNotEquals(Uuid.ZERO_UUID, response.clientInstanceId());
    subscribe("all", "metrics=*");
    var changed = ask(response.clientInstanceId());
    assertEquals("a change is told at once", List.of("*"), changed.requestedMetrics());
    assertNotEquals(response.subscriptionId(), changed.subscriptionId());
  }

  @Test
  public void withoutASubscriptionNothingIsAsked() {
    var response = ask(Uuid.ZERO_UUID);
    assertEquals(List.of(), response.requestedMetrics());
    assertEquals(300_000, response.pushIntervalMs());
  }

  @Test
  public void metricsReachThoseWhoTakeThem() {
    subscribe("all", "metrics=*", "interval.ms=" + INTERVAL_MS);
    var response = ask(Uuid.ZERO_UUID);
    assertEquals(Errors.NONE, push(metrics(response)));
    assertEquals(List.of(INTERVAL_MS + " OTLP"), received);
    ClientMetrics.Client client = shown.current().get(0);
    assertEquals("test-client", client.clientId());
    assertEquals(Map.of("producer.request.latency.avg", 1.5), client.values());
    nowMs += 4 * INTERVAL_MS;
    assertEquals("a client that no longer pushes is gone", List.of(), shown.current());
  }

  @Test
  public void rejectsWhatComesTooEarly() {
    subscribe("all", "metrics=*", "interval.ms=" + INTERVAL_MS);
    var response = ask(Uuid.ZERO_UUID);
    assertEquals(Errors.NONE, push(metrics(response)));
    nowMs += INTERVAL_MS - 1;
    assertEquals(Errors.THROTTLING_QUOTA_EXCEEDED, push(metrics(response)));
    assertEquals(
        Errors.THROTTLING_QUOTA_EXCEEDED.code(), ask(response.clientInstanceId()).errorCode());
    nowMs += 1;
    assertEquals(Errors.NONE, push(metrics(response)));
    assertEquals("the last push may", Errors.NONE, push(metrics(response).setTerminating(true)));
    nowMs += INTERVAL_MS;
    assertEquals("nothing comes after it", Errors.INVALID_REQUEST, push(metrics(response)));
  }

  @Test
  public void rejectsMetricsThatItCannotUse() {
    subscribe("all", "metrics=*", "interval.ms=" + INTERVAL_MS);
    var response = ask(Uuid.ZERO_UUID);
    assertEquals(Errors.UNKNOWN_SUBSCRIPTION_ID, push(metrics(response).setSubscriptionId(1)));
    assertEquals("it asks again at once", 0, ask(response.clientInstanceId()).errorCode());
    assertEquals(
        Errors.UNSUPPORTED_COMPRESSION_TYPE, push(metrics(response).setCompressionType((byte) 9)));
    assertEquals(0, ask(response.clientInstanceId()).errorCode());
    ByteBuffer large = ByteBuffer.allocate(MAX_BYTES + 1);
    assertEquals(Errors.TELEMETRY_TOO_LARGE, push(metrics(response).setMetrics(large)));
    nowMs += INTERVAL_MS;
    ByteBuffer bomb = packed("x".repeat(MAX_BYTES), 1);
    assertEquals(
        "unpacked, too", Errors.TELEMETRY_TOO_LARGE, push(metrics(response).setMetrics(bomb)));
    nowMs += INTERVAL_MS;
    ByteBuffer damaged = ByteBuffer.allocate(10);
    assertEquals(Errors.INVALID_RECORD, push(metrics(response).setMetrics(damaged)));
    assertEquals(
        Errors.INVALID_REQUEST, push(metrics(response).setClientInstanceId(Uuid.ZERO_UUID)));
    assertEquals(List.of(), received);
  }
}
