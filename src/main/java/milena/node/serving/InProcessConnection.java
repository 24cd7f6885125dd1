package milena.node.serving;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import milena.access.Requester;
import milena.client.Calls;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.Connection;
import milena.kafka.api.RequestBody;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Acts as the connection for requests from inside this JVM.
 *
 * @param id also names the client's software
 * @param closed its owner completes it on the event loop, if ever
 */
public record InProcessConnection(
    String id,
    String listenerName,
    Requester requester,
    ScheduledExecutorService eventLoop,
    CompletableFuture<Void> closed)
    implements Connection {

  public InProcessConnection(
      String id, String listenerName, Requester requester, ScheduledExecutorService eventLoop) {
    this(id, listenerName, requester, eventLoop, new CompletableFuture<>());
  }

  /** A further connection of the same client. */
  InProcessConnection another(String itsId) {
    return new InProcessConnection(itsId, listenerName, requester, eventLoop);
  }

  /**
   * Hands a request to its handler. Never throws: the stage fails instead.
   *
   * @param handlers finds the handler of an API; null if it isn't served
   */
  CompletionStage<? extends ApiMessage> send(
      Function<ApiKeys, ApiHandler<ApiMessage>> handlers,
      String clientId,
      short version,
      ApiMessage request) {
    try {
      ApiKeys api = ApiKeys.forId(request.apiKey());
      ApiHandler<ApiMessage> handler = handlers.apply(api);
      if (handler == null || !ApiSpec.of(api).serves(version)) {
        throw new UnsupportedVersionException(
            "API " + api.id + " is not served in version " + version);
      }
      return handler.handle(context(api, version, clientId), request);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Serves a call of a {@link milena.client.BrokerClient}. */
  CompletionStage<ApiMessage> call(
      Function<ApiKeys, ApiHandler<ApiMessage>> handlers,
      ApiMessage request,
      short version,
      Duration timeout) {
    return Calls.within(timeout, send(handlers, id, version, request));
  }

  /** A context for checking permissions outside any request. */
  public RequestContext context() {
    return context(ApiKeys.METADATA, (short) 0, id);
  }

  public RequestContext context(ApiKeys api, short version, String clientId) {
    return new RequestContext(this, api, version, 0, clientId, System.nanoTime(), RequestBody.NONE);
  }

  @Override
  public void onClose(Runnable action) {
    closed.thenRun(action);
  }

  @Override
  public int clientPort() {
    return 0;
  }

  @Override
  public String clientSoftwareName() {
    return "milena-" + id;
  }

  @Override
  public String clientSoftwareVersion() {
    return "";
  }

  @Override
  public void clientSoftware(String name, String version) {}
}
