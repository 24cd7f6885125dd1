package milena.schemas.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.broker.logging.RateLimitedLog;
import milena.http.HttpHandler;
import milena.http.HttpReply;
import milena.http.HttpRequest;
import milena.http.login.Rejection;
import milena.schemas.core.Contexts;
import milena.schemas.core.RegistryError;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.runtime.SchemaRegistry;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.LoggerFactory;

/**
 * Routes the requests of the schema registry's REST API, and turns failures into its error form.
 * Thread-safe.
 */
public final class RegistryApi implements HttpHandler {
  private static final RateLimitedLog LOG =
      new RateLimitedLog(LoggerFactory.getLogger("milena.http"));

  private interface Handler {
    CompletionStage<HttpReply> handle(RegistryRequest request);
  }

  private record Route(String method, List<String> pattern, Handler handler) {
    boolean matches(List<String> path) {
      return path.size() == pattern.size()
          && IntStream.range(0, path.size())
              .allMatch(i -> isVariable(i) || pattern.get(i).equals(path.get(i)));
    }

    Map<String, String> variables(List<String> path) {
      return IntStream.range(0, path.size())
          .filter(this::isVariable)
          .boxed()
          .collect(Collectors.toMap(pattern::get, path::get));
    }

    private boolean isVariable(int segment) {
      return pattern.get(segment).startsWith("{");
    }
  }

  private final List<Route> routes = new ArrayList<>();
  private final Function<HttpRequest, CompletionStage<RegistryUser>> authenticate;

  /**
   * @param authenticate returns a stage that fails with a {@link Rejection} for a stranger
   */
  public RegistryApi(
      SchemaRegistry registry,
      String clusterId,
      Function<HttpRequest, CompletionStage<RegistryUser>> authenticate) {
    this.authenticate = authenticate;
    RegistryReads reads = new RegistryReads(registry);
    RegistryWrites writes = new RegistryWrites(registry);
    add("GET", "/subjects", reads::subjects);
    add("POST", "/subjects/{subject}", reads::lookUp);
    add("DELETE", "/subjects/{subject}", writes::delete);
    add("GET", "/subjects/{subject}/metadata", reads::latestWithMetadata);
    add("GET", "/subjects/{subject}/versions", reads::versions);
    add("POST", "/subjects/{subject}/versions", writes::register);
    add("GET", "/subjects/{subject}/versions/{version}", reads::version);
    add("DELETE", "/subjects/{subject}/versions/{version}", writes::delete);
    add("GET", "/subjects/{subject}/versions/{version}/schema", reads::versionText);
    add("GET", "/subjects/{subject}/versions/{version}/referencedby", reads::referencedBy);
    add("GET", "/schemas", reads::schemas);
    add("GET", "/schemas/types", constantList("JSON", "PROTOBUF", "AVRO"));
    add("GET", "/schemas/ids/{id}", reads::schema);
    add("GET", "/schemas/ids/{id}/schema", reads::schemaText);
    add("GET", "/schemas/ids/{id}/subjects", reads::subjectsOfId);
    add("GET", "/schemas/ids/{id}/versions", reads::versionsOfId);
    add("GET", "/schemas/guids/{guid}", reads::schema);
    add("GET", "/schemas/guids/{guid}/ids", reads::idsOfGuid);
    add("POST", "/compatibility/subjects/{subject}/versions", reads::compatibility);
    add("POST", "/compatibility/subjects/{subject}/versions/{version}", reads::compatibility);
    add("GET", "/", constant(Map.of()));
    add("GET", "/contexts", reads::contexts);

    for (String scope : List.of("", "/{subject}")) {
      add("GET", "/config" + scope, reads::config);
      add("PUT", "/config" + scope, writes::setConfig);
      add("DELETE", "/config" + scope, writes::deleteConfig);
      add("GET", "/mode" + scope, reads::mode);
      add("PUT", "/mode" + scope, writes::setMode);
      add("DELETE", "/mode" + scope, writes::deleteMode);
    }

    var cluster = Map.of("path", List.of(), "clusters", Map.of("kafka-cluster", clusterId));
    add("GET", "/v1/metadata/id", constant(Map.of("scope", cluster)));
    String version =
        Objects.toString(getClass().getPackage().getImplementationVersion(), "unknown");
    add("GET", "/v1/metadata/version", constant(Map.of("version", version, "commitId", "unknown")));
  }

  private void add(String method, String path, Handler handler) {
    routes.add(new Route(method, Stream.of(path.split("/")).skip(1).toList(), handler));
  }

  private static Handler constant(Object body) {
    return request -> CompletableFuture.completedFuture(RegistryResponses.json(body));
  }

  private static Handler constantList(String... items) {
    return request -> constant(request.page(Stream.of(items))).handle(request);
  }

  @Override
  public Stream<String> paths() {
    return routes.stream().map(route -> "/" + String.join("/", route.pattern()));
  }

  @Override
  public CompletionStage<HttpReply> respond(HttpRequest request) {
    return authenticate
        .apply(request)
        .thenCompose(user -> route(request, user))
        .exceptionally(RegistryApi::failed);
  }

  private CompletionStage<HttpReply> route(HttpRequest request, RegistryUser user) {
    List<String> all = request.segments();
    boolean hasContext = all.size() > 2 && all.get(0).equals("contexts");
    Optional<String> context =
        hasContext ? Optional.of(Contexts.named(all.get(1))) : Optional.empty();
    List<String> path = hasContext ? all.subList(2, all.size()) : all;
    List<String> otherMethods = new ArrayList<>();
    for (Route route : routes) {
      if (route.matches(path)) {
        if (route.method().equals(request.method())) {
          return route
              .handler()
              .handle(new RegistryRequest(request, route.variables(path), context, user));
        }
        otherMethods.add(route.method());
      }
    }
    String allowed = String.join(", ", otherMethods);
    return CompletableFuture.completedFuture(
        allowed.isEmpty()
            ? RegistryResponses.error(
                404, "The schema registry has no path " + request.path() + ".")
            : RegistryResponses.error(405, "This path accepts only " + allowed + ".")
                .with("Allow", allowed));
  }

  private static HttpReply failed(Throwable failure) {
    Throwable cause = Errors.maybeUnwrapException(failure);
    if (cause instanceof RegistryError error) {
      return RegistryResponses.error(error);
    } else if (cause instanceof Rejection rejection) {
      return RegistryResponses.error(rejection.status(), rejection.getMessage());
    } else if (cause instanceof InvalidSchema) {
      return RegistryResponses.error(RegistryError.INVALID_SCHEMA, cause.getMessage());
    } else if (cause instanceof RejectedExecutionException) {
      return RegistryResponses.error(
          RegistryError.OVERLOADED, "The schema registry is overloaded. Retry shortly.");
    }
    LOG.error("A request to the schema registry failed", cause);
    return RegistryResponses.error(
        RegistryError.STORAGE_FAILED, "The request has failed. The node's log says why.");
  }
}
