package milena.kafka.api.telemetry;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import milena.broker.logging.RateLimitedLog;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TelemetryTooLargeException;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.PushTelemetryResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.telemetry.internals.ClientTelemetryUtils;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.telemetry.ClientTelemetryContext;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryPayload;
import org.slf4j.LoggerFactory;

/**
 * Handles PushTelemetry, which passes a client's metrics to the exporters (KIP-714).
 *
 * @param maxBytes the largest size of metrics, also when they are unpacked
 * @param blocking runs the receivers
 */
record PushTelemetryHandler(
    PushingClients clients,
    List<ClientTelemetryExporter> receivers,
    int maxBytes,
    LongSupplier nowMs,
    Executor blocking)
    implements ApiHandler<PushTelemetryRequestData> {
  private static final String OTLP = "OTLP";
  private static final RateLimitedLog LOG =
      new RateLimitedLog(LoggerFactory.getLogger(PushTelemetryHandler.class));

  /** A client's metrics. */
  private record Payload(
      Uuid clientInstanceId, boolean isTerminating, String contentType, ByteBuffer metrics)
      implements ClientTelemetryPayload {
    @Override
    public ByteBuffer data() {
      return metrics.asReadOnlyBuffer();
    }
  }

  private record Sender(int pushIntervalMs, AuthorizableRequestContext authorizableRequestContext)
      implements ClientTelemetryContext {}

  @Override
  public CompletionStage<PushTelemetryResponseData> handle(
      RequestContext context, PushTelemetryRequestData request) {
    Uuid instanceId = request.clientInstanceId();
    if (Uuid.RESERVED.contains(instanceId)) {
      return CompletableFuture.completedFuture(response(Errors.INVALID_REQUEST));
    }
    long now = nowMs.getAsLong();
    PushingClient client = clients.find(instanceId, context, now);
    Errors error = client.push(request, now);
    if (error != Errors.NONE || !request.metrics().hasRemaining()) {
      return CompletableFuture.completedFuture(response(error));
    }
    Sender sender = new Sender(client.subscription().intervalMs(), context.forPlugins());
    return CompletableFuture.supplyAsync(() -> response(receive(sender, request)), blocking);
  }

  private Errors receive(Sender sender, PushTelemetryRequestData request) {
    try {
      ByteBuffer metrics =
          ClientTelemetryUtils.decompress(
              request.metrics(), CompressionType.forId(request.compressionType()), maxBytes);
      Payload payload =
          new Payload(request.clientInstanceId(), request.terminating(), OTLP, metrics);
      receivers.forEach(receiver -> receiver.exportMetrics(sender, payload));
      return Errors.NONE;
    } catch (TelemetryTooLargeException e) {
      return Errors.TELEMETRY_TOO_LARGE; // after INVALID_RECORD, a Java client never sends again
    } catch (RuntimeException | LinkageError e) {
      LOG.warn(
          "Could not use the metrics of client {} at {}, which will send no more: {}",
          sender.authorizableRequestContext().clientId(),
          sender.authorizableRequestContext().clientAddress(),
          e.toString());
      return Errors.INVALID_RECORD;
    }
  }

  private static PushTelemetryResponseData response(Errors error) {
    return new PushTelemetryResponseData().setErrorCode(error.code());
  }
}
