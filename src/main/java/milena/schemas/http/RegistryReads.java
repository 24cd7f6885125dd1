package milena.schemas.http;

import static milena.schemas.http.RegistryResponses.json;
import static milena.schemas.http.RegistryResponses.text;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import milena.http.HttpReply;
import milena.schemas.core.Contexts;
import milena.schemas.core.RegistryError;
import milena.schemas.core.SchemaImage;
import milena.schemas.core.SchemaVersion;
import milena.schemas.core.SubjectAccess;
import milena.schemas.core.Visibility;
import milena.schemas.runtime.SchemaRegistry;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Handles the requests that change nothing. Responses contain only subjects that the user may read.
 */
record RegistryReads(SchemaRegistry registry) {
  CompletionStage<HttpReply> subjects(RegistryRequest request) {
    return list(request, image -> subjects(image, request, Contexts.ALL));
  }

  CompletionStage<HttpReply> contexts(RegistryRequest request) {
    return list(
        request,
        image ->
            image.contexts().stream()
                .filter(
                    context ->
                        context.equals(Contexts.DEFAULT)
                            || image.subjects(context, Visibility.ALL).stream()
                                .anyMatch(request.user().subjects(image)::mayRead))
                .map(Contexts::nameOf));
  }

  CompletionStage<HttpReply> versions(RegistryRequest request) {
    return list(
        request,
        image ->
            image.versions(subject(image, request), request.visibility()).stream()
                .map(SchemaVersion::version));
  }

  CompletionStage<HttpReply> version(RegistryRequest request) {
    return registry.read(image -> json(entity(image, version(image, request), request)));
  }

  CompletionStage<HttpReply> versionText(RegistryRequest request) {
    return registry.read(image -> text(schemaText(image, version(image, request), request)));
  }

  CompletionStage<HttpReply> referencedBy(RegistryRequest request) {
    return list(
        request,
        image -> {
          SchemaVersion target = version(image, request);
          List<SchemaVersion> referencing = image.referencing(target.subject(), target.version());
          return request.user().subjects(image).readable(referencing).stream()
              .filter(referrer -> !referrer.isDeleted())
              .map(SchemaVersion::id)
              .distinct()
              .sorted();
        });
  }

  CompletionStage<HttpReply> latestWithMetadata(RegistryRequest request) {
    return registry.read(
        image -> {
          SchemaVersion found =
              image.latestWith(subject(image, request), request.properties(), request.visibility());
          return json(entity(image, found, request));
        });
  }

  CompletionStage<HttpReply> lookUp(RegistryRequest request) {
    return withSchema(
            request,
            (subject, body) ->
                registry.lookUp(subject, body, request.flag("normalize"), request.visibility()))
        .thenApplyAsync(
            found -> json(entity(registry.image(), found, request)), registry.executor());
  }

  CompletionStage<List<String>> whyIncompatible(RegistryRequest request) {
    return withSchema(
        request, (subject, body) -> registry.whyIncompatible(subject, request.version(), body));
  }

  CompletionStage<HttpReply> compatibility(RegistryRequest request) {
    return whyIncompatible(request)
        .thenApply(
            reasons -> {
              ObjectNode result =
                  JsonNodeFactory.instance.objectNode().put("is_compatible", reasons.isEmpty());
              return json(request.flag("verbose") ? result.putPOJO("messages", reasons) : result);
            });
  }

  CompletionStage<HttpReply> schemas(RegistryRequest request) {
    return registry.read(
        image -> {
          Stream<SchemaVersion> all =
              subjects(image, request, Contexts.DEFAULT)
                  .map(subject -> image.findVersions(subject, request.visibility()))
                  .flatMap(
                      versions ->
                          versions.stream()
                              .skip(request.flag("latestOnly") ? versions.size() - 1 : 0));
          return json(
              request.page(all).stream().map(version -> entity(image, version, request)).toList());
        });
  }

  CompletionStage<HttpReply> schema(RegistryRequest request) {
    return readById(
        request,
        image -> {
          SchemaVersion use = preferredUse(image, request);
          ObjectNode entity = entity(image, use, request);
          // A user who can't see all contexts can't find this out.
          if (request.flag("fetchAmbiguous")
              && !request.context().equals(Optional.of(use.context()))) {
            String subject = Contexts.unqualified(request.subjectOfId());
            boolean isAmbiguous =
                request.variables().containsKey("{guid}")
                    ? !image.namedBy(use.guid(), subject).contains(use)
                    : image.namedBy(id(request), request.subjectOfId()).isEmpty();
            entity.put("ambiguous", isAmbiguous);
          }
          return json(request.flag("fetchMaxId") ? entity.put("maxId", image.maxId()) : entity);
        });
  }

  CompletionStage<HttpReply> schemaText(RegistryRequest request) {
    return readById(
        request, image -> text(schemaText(image, preferredUse(image, request), request)));
  }

  CompletionStage<HttpReply> subjectsOfId(RegistryRequest request) {
    return list(
        request, image -> visibleUses(image, request).map(SchemaVersion::subject).distinct());
  }

  CompletionStage<HttpReply> versionsOfId(RegistryRequest request) {
    return list(
        request,
        image -> visibleUses(image, request).map(use -> use.toJson().retain("subject", "version")));
  }

  CompletionStage<HttpReply> idsOfGuid(RegistryRequest request) {
    return list(
        request,
        image ->
            uses(image, request)
                .sorted(
                    Comparator.comparing(SchemaVersion::context).thenComparing(SchemaVersion::id))
                .map(
                    use ->
                        JsonNodeFactory.instance
                            .objectNode()
                            .put("context", Contexts.nameOf(use.context()))
                            .put("id", use.id()))
                .distinct());
  }

  CompletionStage<HttpReply> config(RegistryRequest request) {
    return registry.read(
        image -> json(image.config(scope(image, request), request.flag("defaultToGlobal"))));
  }

  CompletionStage<HttpReply> mode(RegistryRequest request) {
    return registry.read(
        image -> json(image.mode(scope(image, request), request.flag("defaultToGlobal"))));
  }

  private CompletionStage<HttpReply> list(
      RegistryRequest request, Function<SchemaImage, Stream<?>> items) {
    return registry.read(image -> json(request.page(items.apply(image))));
  }

  private <T> CompletionStage<T> withSchema(
      RegistryRequest request, BiFunction<String, JsonNode, CompletionStage<T>> query) {
    return registry
        .read(
            image -> {
              String subject = subject(image, request);
              return query.apply(subject, request.schemaBody(image, subject));
            })
        .thenCompose(Function.identity());
  }

  /** The schema of an id never changes, so the event loop can usually respond at once. */
  private CompletionStage<HttpReply> readById(
      RegistryRequest request, Function<SchemaImage, HttpReply> query) {
    if (request.flag("fetchMaxId")) {
      return registry.read(query);
    }
    return !request.parameter("format").isEmpty()
        ? registry.compute(() -> registry.readKnown(query)).thenCompose(Function.identity())
        : registry.readKnown(query);
  }

  private static Stream<String> subjects(
      SchemaImage image, RegistryRequest request, String defaultPrefix) {
    return image.subjects(request.subjectPrefix(defaultPrefix), request.visibility()).stream()
        .filter(request.user().subjects(image)::mayRead);
  }

  /** Returns the path's subject or the target of its alias, if the user may read that. */
  private static String subject(SchemaImage image, RegistryRequest request) {
    String subject = image.resolveAlias(request.subject());
    request.user().requireRead(image, subject);
    return subject;
  }

  /** Returns the subject of a config or mode, or its context, which every user may read. */
  private static String scope(SchemaImage image, RegistryRequest request) {
    String scope = request.scope();
    if (scope != null && !Contexts.unqualified(scope).isEmpty()) {
      request.user().requireRead(image, scope);
    }
    return scope;
  }

  private static SchemaVersion version(SchemaImage image, RegistryRequest request) {
    int number = request.version().orElseThrow();
    return image.version(subject(image, request), number, request.visibility());
  }

  /**
   * Returns the versions in all subjects that have the path's id or GUID; there is at least one.
   */
  private static List<SchemaVersion> allUses(SchemaImage image, RegistryRequest request) {
    String guid = request.variables().get("{guid}");
    return guid == null
        ? image.withId(image.byId(id(request), request.subjectOfId()).id(), request.subjectOfId())
        : image.withGuid(image.byGuid(guid).guid());
  }

  private static Stream<SchemaVersion> uses(SchemaImage image, RegistryRequest request) {
    List<SchemaVersion> readable = request.user().subjects(image).readable(allUses(image, request));
    if (readable.isEmpty()) {
      throw denied(request);
    }
    return readable.stream();
  }

  private static RegistryError denied(RegistryRequest request) {
    return request.user().denied(AclOperation.DESCRIBE, "a topic with this schema");
  }

  private static Stream<SchemaVersion> visibleUses(SchemaImage image, RegistryRequest request) {
    return uses(image, request)
        .filter(use -> request.flag("deleted") || !use.isDeleted())
        .sorted(Comparator.comparing(SchemaVersion::subject).thenComparing(SchemaVersion::version));
  }

  /**
   * Prefers the subject that the query names, then its context or its name in another, and then a
   * live version. Thousands of subjects can share an id, so authorization stops at the first that
   * passes.
   */
  private static SchemaVersion preferredUse(SchemaImage image, RegistryRequest request) {
    String subject = request.subjectOfId();
    Comparator<SchemaVersion> bySubject =
        Comparator.<SchemaVersion, Boolean>comparing(use -> !use.subject().equals(subject))
            .thenComparing(
                use ->
                    !Contexts.of(subject).equals(Contexts.DEFAULT)
                        && !use.context().equals(Contexts.of(subject)))
            .thenComparing(use -> !Contexts.unqualified(use.subject()).equals(subject));
    SubjectAccess access = request.user().subjects(image);
    return allUses(image, request).stream()
        .sorted(bySubject.thenComparing(SchemaVersion::isDeleted))
        .filter(use -> access.mayRead(use.subject()))
        .findFirst()
        .orElseThrow(() -> denied(request));
  }

  private static int id(RegistryRequest request) {
    String id = request.variables().get("{id}");
    try {
      return Integer.parseInt(id);
    } catch (NumberFormatException e) {
      throw new RegistryError(
          RegistryError.SCHEMA_NOT_FOUND, "Schema " + id + " not found. An id is a number.");
    }
  }

  private ObjectNode entity(SchemaImage image, SchemaVersion version, RegistryRequest request) {
    return version.toJson().put("schema", schemaText(image, version, request));
  }

  private String schemaText(SchemaImage image, SchemaVersion version, RegistryRequest request) {
    return request
        .printer(version.definition().type())
        .map(printer -> printer.apply(registry.parse(image, version)))
        .orElse(version.definition().text());
  }
}
