package milena.schemas.http;

import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import milena.http.HttpReply;
import milena.kafka.api.RequestContext;
import milena.kafka.api.changes.ChangeLog;
import milena.schemas.core.Contexts;
import milena.schemas.core.RegistryError;
import milena.schemas.core.SchemaChange;
import milena.schemas.core.SchemaImage;
import milena.schemas.core.SchemaVersion;
import milena.schemas.core.format.SchemaType;
import milena.schemas.runtime.SchemaRegistry;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Authorizes the requests that change the registry, and writes each change to the audit log. */
record RegistryWrites(SchemaRegistry registry) {
  /**
   * A change that the user may make.
   *
   * @param description returns the text for the audit log, given the response
   */
  private record Authorized(SchemaChange change, Function<JsonNode, String> description) {}

  CompletionStage<HttpReply> register(RegistryRequest request) {
    return addVersion(request)
        .thenCompose(added -> inRequestedFormat(added, request))
        .thenApply(RegistryResponses::json);
  }

  CompletionStage<JsonNode> addVersion(RegistryRequest request) {
    return commit(
        request,
        image -> {
          String subject = subject(image, request, AclOperation.WRITE);
          return new Authorized(
              SchemaChange.register(
                  subject, request.schemaBody(image, subject), request.flag("normalize")),
              added ->
                  "registered the schema %s as version %s of the subject %s"
                      .formatted(added.get("id"), added.get("version"), subject));
        });
  }

  private CompletionStage<JsonNode> inRequestedFormat(JsonNode added, RegistryRequest request) {
    var printer = request.printer(SchemaType.valueOf(added.get("schemaType").asText()));
    if (printer.isEmpty()) {
      return CompletableFuture.completedFuture(added);
    }
    return registry.read(
        image -> {
          SchemaVersion version =
              image.byId(added.get("id").asInt(), added.get("subject").asText());
          return added
              .<ObjectNode>deepCopy()
              .put("schema", printer.get().apply(registry.parse(image, version)));
        });
  }

  CompletionStage<HttpReply> delete(RegistryRequest request) {
    return respond(
        request,
        image -> {
          String subject = subject(image, request, AclOperation.DELETE);
          boolean isPermanent = request.flag("permanent");
          String verb = isPermanent ? "permanently deleted" : "soft-deleted";
          OptionalInt version = request.version();
          return version.isEmpty()
              ? new Authorized(
                  SchemaChange.deleteSubject(subject, isPermanent),
                  versions -> verb + " the subject " + subject)
              : new Authorized(
                  SchemaChange.deleteVersion(subject, version.getAsInt(), isPermanent),
                  number -> verb + " version " + number + " of the subject " + subject);
        });
  }

  CompletionStage<HttpReply> setConfig(RegistryRequest request) {
    return respond(
        request,
        image -> {
          JsonNode body = request.body();
          requireAlter(
              request, body.hasNonNull("alias") || body.has("alias") && isAlias(image, request));
          return new Authorized(
              SchemaChange.setConfig(request.scope(), body),
              config -> "set the config of " + scope(request) + " to %.1000s".formatted(config));
        });
  }

  CompletionStage<HttpReply> deleteConfig(RegistryRequest request) {
    return respond(
        request,
        image -> {
          requireAlter(request, isAlias(image, request));
          return new Authorized(
              SchemaChange.deleteConfig(request.scope()),
              former -> "deleted the config of " + scope(request));
        });
  }

  CompletionStage<HttpReply> setMode(RegistryRequest request) {
    return respond(
        request,
        image -> {
          JsonNode body = request.body();
          requireAlter(request, body.path("mode").asText().equalsIgnoreCase("IMPORT"));
          return new Authorized(
              SchemaChange.setMode(request.scope(), body, request.flag("force")),
              mode -> "set the mode of " + scope(request) + " to " + mode.path("mode").asText());
        });
  }

  CompletionStage<HttpReply> deleteMode(RegistryRequest request) {
    return respond(
        request,
        image -> {
          requireAlter(request, false);
          return new Authorized(
              SchemaChange.deleteMode(request.scope()),
              former -> "deleted the mode of " + scope(request));
        });
  }

  private CompletionStage<HttpReply> respond(
      RegistryRequest request, Function<SchemaImage, Authorized> authorize) {
    return commit(request, authorize).thenApply(RegistryResponses::json);
  }

  private CompletionStage<JsonNode> commit(
      RegistryRequest request, Function<SchemaImage, Authorized> authorize) {
    return registry.read(authorize).thenCompose(authorized -> commit(request, authorized));
  }

  private CompletionStage<JsonNode> commit(RegistryRequest request, Authorized authorized) {
    RequestContext user = request.user().context();
    return registry
        .change(authorized.change())
        .whenComplete(
            (result, failure) -> {
              if (failure == null && result.isWritten()) {
                ChangeLog.log(user, authorized.description().apply(result.response()));
              } else if (Errors.maybeUnwrapException(failure) instanceof RegistryError error
                  && error.code() == RegistryError.TIMED_OUT) {
                ChangeLog.log(
                    user,
                    "sent %s %s, which timed out and may still take effect"
                        .formatted(request.http().method(), request.http().path()));
              }
            })
        .thenApply(result -> result.response());
  }

  /**
   * Returns the path's subject or the target of its alias, if the user has the permission on that.
   */
  private static String subject(
      SchemaImage image, RegistryRequest request, AclOperation operation) {
    String subject = image.resolveAlias(request.subject());
    request.user().require(operation, subject);
    return subject;
  }

  /**
   * @param affectsOthers whether the change reaches beyond its subject, as aliases and imported ids
   *     do
   */
  private static void requireAlter(RegistryRequest request, boolean affectsOthers) {
    if (request.scope() == null
        || Contexts.unqualified(request.scope()).isEmpty()
        || affectsOthers) {
      request.user().requireOnCluster(ALTER_CONFIGS);
    } else {
      request.user().require(ALTER_CONFIGS, request.scope());
    }
  }

  private static boolean isAlias(SchemaImage image, RegistryRequest request) {
    return request.scope() != null && !image.resolveAlias(request.scope()).equals(request.scope());
  }

  private static String scope(RegistryRequest request) {
    return request.scope() == null ? "the schema registry" : "the subject " + request.scope();
  }
}
