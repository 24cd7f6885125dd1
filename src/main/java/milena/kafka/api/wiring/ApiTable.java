package milena.kafka.api.wiring;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import milena.common.TaggedField;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.ServedFeatures;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.server.authorizer.Authorizer;

/** Joins the APIs of a listener, and checks that each advertised API has one handler. Immutable. */
public final class ApiTable {
  private final Map<ApiKeys, Api<?>> byKey = new EnumMap<>(ApiKeys.class);
  private final ApiParts parts;

  /**
   * @param announced the APIs that the listener has advertised since it started; others are left
   *     out
   * @param subjects the APIs of each subject
   * @throws IllegalArgumentException unless each announced key has exactly one API
   */
  public ApiTable(Set<ApiKeys> announced, List<List<Api<?>>> subjects, ApiParts parts) {
    this.parts = parts;
    for (List<Api<?>> subject : subjects) {
      for (Api<?> api : subject) {
        if (announced.contains(api.key()) && byKey.put(api.key(), api) != null) {
          throw new IllegalArgumentException("Two handlers for " + api.key());
        }
      }
    }
    for (ApiKeys key : announced) {
      if (!byKey.containsKey(key)) {
        throw new IllegalArgumentException("No handler for " + key);
      }
    }
  }

  /** Returns a table in which these handlers serve the requests that have their tagged fields. */
  public ApiTable extendedBy(Map<TaggedField, ApiHandler<ApiMessage>> handlers) {
    Map<ApiKeys, Api<?>> apis = new EnumMap<>(byKey);
    handlers.forEach(
        (field, handler) ->
            apis.put(field.api(), apis.get(field.api()).extendedBy(field, handler)));
    return new ApiTable(apis.keySet(), List.of(List.copyOf(apis.values())), parts);
  }

  /** The handlers for clients, who need permission, and whose changes are logged. */
  public ApiRegistry forClients() {
    return registry(api -> api.forClients(parts.authorizer()));
  }

  /** The bare handlers, for requests from inside the cluster's nodes. */
  public ApiRegistry unchecked() {
    return registry(Api::handler);
  }

  private ApiRegistry registry(Function<Api<?>, ApiHandler<?>> handler) {
    Map<ApiKeys, ApiHandler<?>> handlers = new EnumMap<>(ApiKeys.class);
    byKey.forEach((key, api) -> handlers.put(key, handler.apply(api)));
    return new ApiRegistry(handlers)
        .withApiVersions(() -> ServedFeatures.of(parts.images().current()));
  }

  /**
   * Puts an API's check and change log in front of another handler, such as one that forwards
   * requests.
   *
   * @param authorizer empty if the sender may do everything
   */
  @SuppressWarnings("unchecked") // The caller hands it only requests of this key.
  public ApiHandler<ApiMessage> inFrontOf(
      ApiKeys key, ApiHandler<ApiMessage> handler, Optional<Authorizer> authorizer) {
    return (ApiHandler<ApiMessage>) byKey.get(key).servedBy(handler).forClients(authorizer);
  }
}
