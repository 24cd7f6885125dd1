package milena.schemas.cli;

import static milena.schemas.cli.RegistryClient.definitionOf;
import static milena.schemas.cli.RegistryClient.path;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.schemas.core.Formats;
import milena.schemas.core.SchemaCache;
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
  public Optional<ParsedSchema> namedBy(Framing framing) {
    return registry
        .find(
            framing.guid() == null
                ? "/schemas/ids/" + framing.id()
                : "/schemas/guids/" + framing.guid())
        .map(this::parse);
  }

  @Override
  public Optional<RecordEncoder> latest(String subject) {
    return registry
        .find(path("/subjects/%s/versions/latest", subject))
        .map(found -> new RecordEncoder(found.path("id").asInt(), parse(found)));
  }

  /** Parses the schema of a request or a response. */
  ParsedSchema parse(JsonNode body) {
    SchemaDefinition schema = definitionOf(body);
    Map<String, String> texts = new LinkedHashMap<>();
    fetchReferences(schema, new HashSet<>(), texts);
    return Formats.parseStored(new SchemaSource(schema.type(), schema.text(), texts));
  }

  private void fetchReferences(
      SchemaDefinition schema, Set<String> seen, Map<String, String> texts) {
    if (seen.size() > SchemaCache.MAX_REFERENCES) {
      throw new InvalidSchema("it refers to more than " + SchemaCache.MAX_REFERENCES + " schemas");
    }
    for (SchemaReference reference : schema.references()) {
      if (seen.add(reference.name())) {
        SchemaDefinition target =
            definitionOf(registry.version(reference.subject(), reference.version()));
        fetchReferences(target, seen, texts);
        texts.put(reference.name(), target.text());
      }
    }
  }
}
