package milena.schemas.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import milena.http.HttpRequest;
import milena.http.Peer;
import milena.http.console.ClusterAccess;
import milena.http.console.HttpFailure;
import milena.http.console.Query;
import milena.schemas.core.RegistryError;
import milena.schemas.runtime.SchemaRegistry;

/**
 * Changes a subject from the console. The handlers of the REST API do the work, so bodies, ACLs and
 * log lines are the same.
 */
public final class SchemaActions {
  private final SchemaRegistry registry;
  private final RegistryRequest request;

  public SchemaActions(SchemaRegistry registry, ClusterAccess cluster, Query query, byte[] body) {
    String subject = query.text("subject", "");
    if (subject.isEmpty()) {
      throw HttpFailure.invalid("Name a subject.");
    }
    RegistryUser user = new RegistryUser(cluster.user(), cluster.authorizer());
    String path = "/api/subject?subject=" + subject;
    HttpRequest http =
        new HttpRequest(
            "POST",
            path,
            path,
            Map.of(),
            EmptyHttpHeaders.INSTANCE,
            body,
            Peer.at(user.context().clientAddress()));
    this.registry = registry;
    this.request = new RegistryRequest(http, Map.of("{subject}", subject), Optional.empty(), user);
  }

  /** Returns why the schema is incompatible with the subject; no reasons if it is compatible. */
  public Map<String, Object> check() {
    return Map.of("reasons", await(new RegistryReads(registry).whyIncompatible(request)));
  }

  public Map<String, Object> register() {
    JsonNode added = await(new RegistryWrites(registry).addVersion(request));
    return Map.of("id", added.get("id"), "version", added.get("version"));
  }

  public Map<String, Object> configure() {
    await(new RegistryWrites(registry).setConfig(request));
    return Map.of("subject", request.subject());
  }

  private static <T> T await(CompletionStage<T> result) {
    try {
      return result.toCompletableFuture().join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RegistryError error) {
        throw new HttpFailure(error.status(), error.getMessage());
      }
      throw e;
    }
  }
}
