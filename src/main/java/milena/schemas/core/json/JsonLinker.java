package milena.schemas.core.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.SpecificationVersion;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.format.Nesting;

/**
 * Resolves each {@code $ref} within a schema, its references and the meta-schemas, and rewrites the
 * trees into a {@link LinkedJson}. A dynamic reference is resolved if its target does not depend on
 * the value.
 */
final class JsonLinker {

  /** A keyword whose text says why a record that reaches it cannot be validated. */
  static final String UNSUPPORTED = "milena:unsupported";

  private static final List<String> REF_KEYWORDS = List.of("$ref", "$dynamicRef", "$recursiveRef");
  private static final List<String> AFTER_DRAFT_7 =
      List.of("$dynamicRef", "$recursiveRef", "unevaluatedProperties", "unevaluatedItems");

  /** Draft 7, which stands in for an unknown dialect, would ignore these. */
  private static final List<String> DEPEND_ON_DRAFT =
      Stream.concat(
              AFTER_DRAFT_7.stream(),
              Stream.of(
                  "prefixItems dependentRequired dependentSchemas minContains maxContains extends disallow divisibleBy"
                      .split(" ")))
          .toList();

  private static final List<String> ID_KEYWORDS =
      List.of("$schema", "$id", "id", "$anchor", "$dynamicAnchor", "$recursiveAnchor");
  static final Set<String> HAS_SCHEMAS_BY_NAME =
      Set.of(
          "properties patternProperties dependencies dependentSchemas definitions $defs"
              .split(" "));
  static final Set<String> HAS_SCHEMAS =
      Set.of(
          ("allOf anyOf oneOf not if then else items prefixItems additionalItems unevaluatedItems"
                  + " contains additionalProperties unevaluatedProperties propertyNames")
              .split(" "));

  /** Each nested id and anchor repeats the URI around it. */
  private static final int MAX_URI_CHARS = 1000;

  /** The resource is the closest enclosing schema with a URI. A fragment is relative to it. */
  private record Scope(
      String document,
      String uri,
      JsonNode resource,
      SpecificationVersion draft,
      String unknownDialect) {}

  private record Ref(ObjectNode holder, String keyword, String text, Scope scope) {}

  /** The documents by their reference names; the root's is empty. */
  private final Map<String, Scope> documents = new LinkedHashMap<>();

  /** Each document's resources by their ids. Two documents may use the same id. */
  private final Map<String, Map<String, Scope>> ids = new HashMap<>();

  /** Each resource's anchors. */
  private final Map<JsonNode, Map<String, JsonNode>> anchors = new IdentityHashMap<>();

  private final Map<List<String>, Scope> resolved = new HashMap<>();
  private final Map<String, List<String>> direct;
  private final boolean isNew;

  /** The schemas with a dynamic anchor, by its name, which is empty for a recursive anchor. */
  private final Map<String, List<JsonNode>> dynamicAnchors = new HashMap<>();

  private final Map<JsonNode, Scope> scopes = new IdentityHashMap<>();

  /** Only a target can name its draft, so these become targets. */
  private final List<JsonNode> ofOtherDraft = new ArrayList<>();

  /** The URIs to which the user's schemas refer. */
  private final Set<String> entered = new HashSet<>();

  private final List<Ref> refs = new ArrayList<>();
  private final Set<String> foreignKeywords = new LinkedHashSet<>();
  private final JsonPatterns patterns = new JsonPatterns();

  private JsonLinker(Map<String, List<String>> direct, boolean isNew) {
    this.direct = direct;
    this.isNew = isNew;
  }

  /**
   * @param direct the names of each document's own references
   */
  static LinkedJson link(
      JsonNode root,
      Map<String, JsonNode> references,
      Map<String, List<String>> direct,
      boolean isNew) {
    JsonLinker linker = new JsonLinker(direct, isNew);
    references.forEach(linker::addDocument);
    linker.addDocument("", root);
    return linker.rewrite(root);
  }

  /** A document has no base URI, as when it was registered, whatever name a referrer gives it. */
  private Scope addDocument(String name, JsonNode document) {
    Scope scope =
        new Scope(name, "", document, Drafts.of(document), Drafts.unknownDialect(document));
    ids.put(name, new HashMap<>());
    scan(document, scope, 0);
    documents.put(name, scopes.getOrDefault(document, scope));
    return documents.get(name);
  }

  private void scan(JsonNode node, Scope outer, int depth) {
    if (node.isArray()) {
      node.forEach(item -> scan(item, outer, depth));
    }
    if (!(node instanceof ObjectNode schema) || scopes.containsKey(node)) {
      return;
    }
    if (depth > Nesting.MAX_SCHEMA_DEPTH) {
      throw Nesting.tooDeep();
    }
    Scope scope = declare(schema, outer);
    scopes.put(schema, scope);
    if (scope.draft != outer.draft) {
      ofOtherDraft.add(schema);
    }
    schema.remove(UNSUPPORTED);
    if (!scope.unknownDialect.isEmpty()) {
      DEPEND_ON_DRAFT.stream()
          .filter(schema::has)
          .findFirst()
          .ifPresent(
              keyword ->
                  schema.put(
                      UNSUPPORTED,
                      "%s is not supported in the unknown dialect %s"
                          .formatted(keyword, scope.unknownDialect)));
    }
    if (scope.draft.getOrder() <= SpecificationVersion.DRAFT_7.getOrder()) {
      DEPEND_ON_DRAFT.stream().filter(schema::has).forEach(foreignKeywords::add);
      schema.remove(AFTER_DRAFT_7);
    }
    REF_KEYWORDS.stream()
        .filter(schema::has)
        .findFirst()
        .ifPresent(
            keyword -> refs.add(new Ref(schema, keyword, schema.get(keyword).asText(), scope)));
    if (REF_KEYWORDS.stream().filter(schema::has).count() > 1) {
      schema.put(UNSUPPORTED, "a dynamic reference next to a $ref is not supported");
    }
    schema.remove(REF_KEYWORDS).remove(ID_KEYWORDS);
    schema.path("patternProperties").fieldNames().forEachRemaining(patterns::add);
    if (schema.has("pattern")) {
      patterns.add(schema.get("pattern").asText());
    }

    for (Map.Entry<String, JsonNode> member : schema.properties()) {
      if (HAS_SCHEMAS.contains(member.getKey())) {
        scan(member.getValue(), scope, depth + 1);
      } else if (HAS_SCHEMAS_BY_NAME.contains(member.getKey())) {
        member.getValue().forEach(child -> scan(child, scope, depth + 1));
      }
    }
  }

  /** Registers a schema's id and anchors, and returns the scope inside it. */
  private Scope declare(ObjectNode schema, Scope outer) {
    String id = schema.path(outer.draft == SpecificationVersion.DRAFT_4 ? "id" : "$id").asText();
    Scope scope = outer;
    if (!addressOf(id).isEmpty()) {
      scope =
          new Scope(
              outer.document,
              absolute(outer.uri, addressOf(id)),
              schema,
              schema.has("$schema") ? Drafts.of(schema) : outer.draft,
              schema.has("$schema") ? Drafts.unknownDialect(schema) : outer.unknownDialect);
      ids.get(scope.document).put(scope.uri, scope);
    }
    if (scope.uri.length() > MAX_URI_CHARS) {
      throw new InvalidSchema("an $id is longer than " + MAX_URI_CHARS + " characters");
    }
    if (scope.draft.getOrder() > SpecificationVersion.DRAFT_7.getOrder()
        && (schema.has("$dynamicAnchor") || schema.path("$recursiveAnchor").asBoolean())) {
      dynamicAnchors
          .computeIfAbsent(schema.path("$dynamicAnchor").asText(), any -> new ArrayList<>())
          .add(schema);
    }
    for (String anchor :
        List.of(
            fragmentOf(id),
            schema.path("$anchor").asText(),
            schema.path("$dynamicAnchor").asText())) {
      if (!anchor.isEmpty()) {
        anchors.computeIfAbsent(scope.resource, any -> new HashMap<>()).put(anchor, schema);
      }
    }
    return scope;
  }

  private LinkedJson rewrite(JsonNode root) {
    Map<JsonNode, String> keys = new IdentityHashMap<>();
    // Resolving a reference can discover more of them.
    for (int i = 0; i < refs.size(); i++) {
      Ref ref = refs.get(i);
      resolve(ref);
      if (!Drafts.isMetaSchema(ref.scope.uri)) {
        entered.add(resourceOf(ref).uri);
      }
    }
    Function<JsonNode, String> keyOf =
        target -> keys.computeIfAbsent(target, any -> "urn:milena:" + keys.size());
    refs.forEach(ref -> ref.holder.put("$ref", keyOf.apply(resolveDynamic(ref, root))));
    ofOtherDraft.forEach(keyOf::apply);
    // Up to draft 7, the keywords next to a $ref constrain nothing.
    refs.stream()
        .filter(ref -> ref.scope.draft.getOrder() <= SpecificationVersion.DRAFT_7.getOrder())
        .forEach(ref -> ref.holder.retain("$ref", "default"));
    Map<String, JsonNode> targets = new HashMap<>();
    keys.forEach((target, key) -> targets.put(key, withDraft(target)));
    return new LinkedJson(withDraft(root), targets, patterns, foreignKeywords);
  }

  private JsonNode withDraft(JsonNode schema) {
    return schema instanceof ObjectNode object
        ? object.put("$schema", scopes.get(schema).draft.getDialectId())
        : schema;
  }

  /** The outermost anchor counts. Unless the root has one, that depends on the way to the value. */
  private JsonNode resolveDynamic(Ref ref, JsonNode root) {
    JsonNode target = resolve(ref);
    List<JsonNode> candidates = dynamicAnchors.getOrDefault(fragmentOf(ref.text), List.of());
    if (ref.keyword.equals("$ref") || candidates.stream().noneMatch(each -> each == target)) {
      return target;
    }
    List<JsonNode> outermost =
        candidates.stream().filter(each -> scopes.get(each).resource == root).toList();
    if (outermost.isEmpty()) {
      outermost =
          candidates.stream()
              .filter(
                  each ->
                      !Drafts.isMetaSchema(scopes.get(each).uri)
                          || entered.contains(scopes.get(each).uri))
              .toList();
    }
    if (outermost.size() > 1) {
      ref.holder.put(
          UNSUPPORTED,
          ref.keyword + " with several anchors outside the root schema is not supported");
    }
    return outermost.size() == 1 ? outermost.get(0) : target;
  }

  private JsonNode resolve(Ref ref) {
    Scope scope = resourceOf(ref);
    String fragment = fragmentOf(ref.text);
    JsonNode target =
        fragment.isEmpty() || fragment.startsWith("/")
            ? scope.resource.at(
                URLDecoder.decode(fragment.replace("+", "%2B"), StandardCharsets.UTF_8))
            : anchors.getOrDefault(scope.resource, Map.of()).get(fragment);
    if (target == null || target == ref.holder || !(target.isObject() || target.isBoolean())) {
      throw new InvalidSchema("the $ref '" + ref.text + "' does not point to another schema");
    }
    scan(target, scope, 0);
    return target;
  }

  private Scope resourceOf(Ref ref) {
    String address = addressOf(ref.text);
    if (address.isEmpty()) {
      return ref.scope;
    }
    return resolved.computeIfAbsent(
        List.of(ref.scope.document, ref.scope.uri, address), any -> search(ref, address));
  }

  /**
   * Looks in the document itself, then in its own references, and so on, so that no referrer can
   * change its meaning.
   */
  private Scope search(Ref ref, String address) {
    String uri = absolute(ref.scope.uri, address);
    Optional<Scope> found =
        Optional.ofNullable(
            uri.isEmpty()
                ? documents.get(ref.scope.document)
                : ids.get(ref.scope.document).get(uri));
    List<String> names = List.of(uri, address, address.replaceFirst("^\\./", ""), "./" + address);
    Set<String> seen = new LinkedHashSet<>();
    List<String> level = List.of(ref.scope.document);
    while (found.isEmpty() && !level.isEmpty()) {
      level =
          level.stream()
              .flatMap(each -> direct.getOrDefault(each, List.of()).stream())
              .filter(seen::add)
              .toList();
      found = findIn(level, names, ref);
    }
    return found
        .or(
            () ->
                names.stream()
                    .map(ids.get(ref.scope.document)::get)
                    .filter(Objects::nonNull)
                    .findFirst())
        .or(() -> locate(seen, uri))
        .or(() -> Drafts.metaSchema(uri).map(document -> builtIn(uri, document)))
        // Only an imported document can need more than its own references.
        .or(() -> findIn(List.copyOf(documents.keySet()), names, ref))
        .or(() -> locate(documents.keySet(), absolute(ref.scope.document, uri)))
        .orElseThrow(
            () ->
                new InvalidSchema(
                    "the $ref '"
                        + ref.text
                        + "' is not in the schema or its references, and is never fetched;"
                        + " register it and add a reference named '"
                        + address
                        + "'"));
  }

  /** Its name starts with a character that no address has, so no reference can replace it. */
  private Scope builtIn(String uri, JsonNode document) {
    return documents.containsKey("#" + uri)
        ? documents.get("#" + uri)
        : addDocument("#" + uri, document);
  }

  /** Takes the documents' names for their locations, against which their ids are resolved. */
  private Optional<Scope> locate(Set<String> candidates, String location) {
    return candidates.contains(location)
        ? Optional.of(documents.get(location))
        : candidates.stream()
            .flatMap(name -> ids.get(name).values().stream())
            .filter(each -> absolute(each.document, each.uri).equals(location))
            .findFirst();
  }

  /** A reference's name counts before an id. */
  private Optional<Scope> findIn(List<String> candidates, List<String> names, Ref ref) {
    Optional<Scope> named =
        names.stream().filter(candidates::contains).findFirst().map(documents::get);
    for (int i = 0; named.isEmpty() && i < names.size(); i++) {
      String id = names.get(i);
      List<Scope> withId =
          candidates.stream().map(each -> ids.get(each).get(id)).filter(Objects::nonNull).toList();
      if (isNew && withId.stream().map(Scope::resource).distinct().count() > 1) {
        throw new InvalidSchema(
            "the $ref '" + ref.text + "' is ambiguous: several references have that $id");
      }
      named = withId.stream().reduce((earlier, later) -> later);
    }
    return named;
  }

  private static String absolute(String base, String address) {
    try {
      return new URI(base).resolve(new URI(address)).toString();
    } catch (URISyntaxException e) {
      // A reference's name can be any text.
      return address;
    }
  }

  private static String addressOf(String uri) {
    return uri.contains("#") ? uri.substring(0, uri.indexOf('#')) : uri;
  }

  private static String fragmentOf(String uri) {
    return uri.contains("#") ? uri.substring(uri.indexOf('#') + 1) : "";
  }
}
