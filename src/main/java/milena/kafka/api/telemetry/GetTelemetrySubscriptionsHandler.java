package milena.kafka.api.telemetry;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.record.NativeCodecs;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Handles GetTelemetrySubscriptions, which tells a client which metrics to push, and how often
 * (KIP-714).
 */
record GetTelemetrySubscriptionsHandler(PushingClients clients, int maxBytes, LongSupplier nowMs)
    implements ApiHandler<GetTelemetrySubscriptionsRequestData> {
  /** The codecs that clients may use, the preferred one first. */
  private static final List<CompressionType> CODECS =
      List.of(
          CompressionType.ZSTD, CompressionType.LZ4, CompressionType.GZIP, CompressionType.SNAPPY);

  @Override
  public CompletionStage<GetTelemetrySubscriptionsResponseData> handle(
      RequestContext context, GetTelemetrySubscriptionsRequestData request) {
    boolean isNew = request.clientInstanceId().equals(Uuid.ZERO_UUID);
    Uuid instanceId = isNew ? Uuid.randomUuid() : request.clientInstanceId();
    long now = nowMs.getAsLong();
    PushingClient client = clients.find(instanceId, context, now);
    Errors error = client.ask(now);
    return CompletableFuture.completedFuture(
        error == Errors.NONE
            ? response(instanceId, client.subscription())
            : new GetTelemetrySubscriptionsResponseData().setErrorCode(error.code()));
  }

  private GetTelemetrySubscriptionsResponseData response(
      Uuid instanceId, MetricsSubscription subscription) {
    return new GetTelemetrySubscriptionsResponseData()
        .setClientInstanceId(instanceId)
        .setSubscriptionId(subscription.id())
        .setRequestedMetrics(subscription.metrics())
        .setAcceptedCompressionTypes(
            CODECS.stream()
                .filter(codec -> NativeCodecs.failureOf(codec).isEmpty())
                .map(codec -> codec.id)
                .toList())
        .setPushIntervalMs(subscription.intervalMs())
        .setTelemetryMaxBytes(maxBytes)
        .setDeltaTemporality(true);
  }
}
