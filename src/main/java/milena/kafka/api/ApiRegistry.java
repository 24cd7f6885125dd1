package milena.kafka.api;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Maps the APIs that a listener serves to their handlers and {@link ApiSpec}s. Immutable. */
public final class ApiRegistry {
  private final Map<ApiKeys, ApiHandler<?>> handlers = new EnumMap<>(ApiKeys.class);

  /**
   * @param handlers each must take the request of its key
   */
  public ApiRegistry(Map<ApiKeys, ? extends ApiHandler<?>> handlers) {
    this.handlers.putAll(handlers);
  }

  /**
   * Serves clients while a node starts. ApiVersions is served at once, so clients can connect,
   * unless it names a cluster, whose id may not be known yet. Other requests wait, in order, until
   * the node is up. If that takes long, the node closes their connections.
   *
   * @param announced the APIs that the node will serve, without ApiVersions
   * @param open completed, on any thread, with their handlers
   */
  public static ApiRegistry atStart(Set<ApiKeys> announced, CompletionStage<ApiRegistry> open) {
    WaitingHandler waiting = new WaitingHandler(open);
    Map<ApiKeys, WaitingHandler> handlers = new EnumMap<>(ApiKeys.class);
    announced.forEach(api -> handlers.put(api, waiting));
    return new ApiRegistry(handlers)
        .withApiVersions(ServedFeatures::ofStartingNode)
        .as(
            (clusterId, nodeId) ->
                open.thenCompose(apis -> apis.versions().addressee().is(clusterId, nodeId)));
  }

  /** Adds the ApiVersions handler, which lists these APIs and itself. */
  public ApiRegistry withApiVersions(Supplier<ServedFeatures> features) {
    ApiRegistry all = new ApiRegistry(handlers);
    all.handlers.put(
        ApiKeys.API_VERSIONS,
        new ApiVersionsHandler(handlers.keySet(), features, NodeIdentityCheck.ANY));
    return all;
  }

  /** Lets ApiVersions reject the clients that mean another node. */
  public ApiRegistry as(NodeIdentityCheck addressee) {
    ApiRegistry all = new ApiRegistry(handlers);
    all.handlers.put(ApiKeys.API_VERSIONS, versions().as(addressee));
    return all;
  }

  /** Puts a handler in front of each, except that of ApiVersions. */
  public ApiRegistry behind(UnaryOperator<ApiHandler<ApiMessage>> inFront) {
    ApiRegistry all = new ApiRegistry(handlers);
    all.handlers.replaceAll(
        (api, handler) -> api == ApiKeys.API_VERSIONS ? handler : inFront.apply(find(api)));
    return all;
  }

  /** The handler for requests of this API, or null when it is not served. */
  @SuppressWarnings("unchecked") // The key names the type of the request.
  public ApiHandler<ApiMessage> find(ApiKeys api) {
    return (ApiHandler<ApiMessage>) handlers.get(api);
  }

  /** Returns the versions and limits of this API, or null when it is not served or is null. */
  public ApiSpec spec(ApiKeys api) {
    return handlers.containsKey(api) ? ApiSpec.of(api) : null;
  }

  /** The ApiVersions handler, or null when there is none. */
  public ApiVersionsHandler versions() {
    return (ApiVersionsHandler) handlers.get(ApiKeys.API_VERSIONS);
  }
}
