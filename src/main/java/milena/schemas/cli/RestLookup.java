package milena.schemas.cli;

import static milena.schemas.cli.RegistryClient.definitionOf;
import static milena.schemas.cli.RegistryClient.path;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.cli.client.CommandFailure;
import milena.cli.client.Json;
import milena.schemas.core.Contexts;
import milena.schemas.core.Formats;
import milena.schemas.core.SchemaDefinition;
import milena.schemas.core.SchemaReference;
import milena.schemas.core.format.Framing;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.format.ParsedSchema;
import milena.schemas.core.format.SchemaSource;
import milena.schemas.core.view.RecordEncoder;

/** Fetches schemas and their references from a registry's REST API. */
record RestLookup(RegistryClient registry) implements SchemaLookup {
  @Override
  public Optional<ParsedSchema> namedBy(Framing framing, String subject) {
    if (framing.guid() == null && isAmbiguous(framing.id(), subject)) {
      return Optional.empty();
    }
    return registry
        .find(
            path(
                "/schemas/%s/%s?subject=%s&fetchAmbiguous=true",
                framing.guid() == null ? "ids" : "guids",
                framing.guid() == null ? framing.id() : framing.guid(),
                subject))
        .filter(found -> !found.path("ambiguous").asBoolean())
        .map(found -> parse(found, spelledOut(found.path("subject").asText(), framing)));
  }

  /** A GUID is found in any context, so the URL's must not stand in for the default one. */
  private String spelledOut(String subject, Framing framing) {
    boolean isDefault =
        framing.guid() != null
            && !subject.isEmpty()
            && Contexts.of(subject).equals(Contexts.DEFAULT);
    return isDefault && registry.namesContext() ? ":.:" + subject : subject;
  }

  /** Follows {@link milena.schemas.core.SchemaImage#namedBy}, unless the URL names a context. */
  private boolean isAmbiguous(int id, String subject) {
    JsonNode contexts = registry.namesContext() ? Json.object() : contexts();
    if (contexts.size() < 2) {
      return false;
    }
    Set<SchemaDefinition> meanings = new HashSet<>();
    Set<SchemaDefinition> ownMeanings = new HashSet<>();
    for (JsonNode context : contexts) {
      String scope = ":" + context.asText() + ":";
      Optional<SchemaDefinition> meaning =
          registry
              .find(path("/schemas/ids/%s?subject=%s", id, scope))
              .map(RegistryClient::definitionOf);
      meaning.ifPresent(meanings::add);
      if (registry
          .find(path("/schemas/ids/%s/subjects?deleted=true&subject=%s", id, scope))
          .stream()
          .flatMap(JsonNode::valueStream)
          .anyMatch(user -> Contexts.unqualified(user.asText()).equals(subject))) {
        meaning.ifPresent(ownMeanings::add);
      }
    }
    return (ownMeanings.isEmpty() ? meanings : ownMeanings).size() > 1;
  }

  /** Other registries reject this request in various ways. */
  private JsonNode contexts() {
    try {
      return registry.get("/contexts");
    } catch (RegistryClient.ErrorResponse e) {
      return Json.object();
    }
  }

  @Override
  public Optional<RecordEncoder> latest(String subject) {
    return registry
        .find(path("/subjects/%s/versions/latest", subject))
        .map(found -> new RecordEncoder(found.path("id").asInt(), parse(found, subject)));
  }

  /** Parses the schema of a request or a response. */
  ParsedSchema parse(JsonNode body, String subject) {
    SchemaDefinition schema = definitionOf(body);
    return Formats.parseStored(schema.resolve(Contexts.of(subject), this::fetch));
  }

  /** The API has no warnings, so the commands parse the schema of a request themselves. */
  List<String> warnings(JsonNode body, String subject) {
    SchemaDefinition schema = definitionOf(body);
    List<Map.Entry<String, SchemaDefinition>> referrers = new ArrayList<>();
    referrers.add(Map.entry(Contexts.of(subject), schema));
    try {
      SchemaSource source =
          schema.resolve(
              Contexts.of(subject),
              (context, reference) -> {
                var target = fetch(context, reference);
                referrers.add(target);
                return target;
              });
      Set<String> warnings = new LinkedHashSet<>(Formats.parseStored(source).warnings());
      for (var referrer : referrers) {
        for (SchemaReference each : referrer.getValue().references()) {
          String text = fetch(referrer.getKey(), each).getValue().text();
          if (!text.equals(source.references().get(each.name()))) {
            warnings.add(
                ("the reference name '%s' stands for different schemas. Brokers and Java clients"
                        + " use the first and Python clients the last, so they can read different"
                        + " values. Refer to one version everywhere")
                    .formatted(each.name()));
          }
        }
      }
      return List.copyOf(warnings);
    } catch (InvalidSchema | CommandFailure e) {
      return List.of("can't examine the schema further: " + e.getMessage());
    }
  }

  private Map.Entry<String, SchemaDefinition> fetch(String context, SchemaReference reference) {
    // In a URL with a context, only its prefix tells the default context from that one.
    String subject =
        reference.subject().startsWith(":.") ? reference.subject() : context + reference.subject();
    return Map.entry(
        Contexts.of(subject), definitionOf(registry.version(subject, reference.version())));
  }
}
