package milena.node;

import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import milena.access.Requester;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.Connection;
import milena.kafka.api.RequestBody;
import milena.kafka.api.RequestContext;
import milena.streams.link.BrokerApis;
import milena.streams.link.LocalBroker;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiMessage;

/** Serves Kafka requests of streams in this JVM without a network connection. */
final class InProcessApis implements BrokerApis {
  private final ApiRegistry apis;
  private final Connection connection;

  private InProcessApis(ApiRegistry apis, String listenerName, ScheduledExecutorService eventLoop) {
    this.apis = apis;
    this.connection =
        new InProcessConnection(
            "streams",
            listenerName,
            Requester.anonymous(InetAddress.getLoopbackAddress()),
            eventLoop);
  }

  /**
   * Creates the broker access for streams.
   *
   * @param eventLoop runs what handlers do later
   */
  static LocalBroker of(NodeParts parts, ApiRegistry apis, ScheduledExecutorService eventLoop) {
    return new LocalBroker(
        parts.config().nodeId(),
        parts.registry(),
        new InProcessApis(apis, parts.config().listeners().interBroker(), eventLoop),
        parts.config().network().fetchMaxBytes(),
        parts.forRequests());
  }

  @Override
  public CompletionStage<? extends ApiMessage> handle(
      String clientId, short version, ApiMessage request) {
    ApiHandler<?> handler = apis.find(request.apiKey());
    if (handler == null || version < handler.minVersion() || version > handler.maxVersion()) {
      return CompletableFuture.failedFuture(
          new UnsupportedVersionException(
              "API " + request.apiKey() + " is not served in version " + version));
    }
    try {
      return serve(handler, clientId, version, request);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @SuppressWarnings("unchecked") // The handler was found by the message's own key.
  private <Q extends ApiMessage> CompletionStage<? extends ApiMessage> serve(
      ApiHandler<Q> handler, String clientId, short version, ApiMessage request) {
    RequestContext context =
        new RequestContext(
            connection, handler.api(), version, 0, clientId, System.nanoTime(), RequestBody.NONE);
    return handler.handle(context, (Q) request);
  }
}
