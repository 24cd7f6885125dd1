package milena.schemas.core.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.Map;
import milena.schemas.core.format.ExactJson;
import milena.schemas.core.format.Format;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.format.Nesting;
import milena.schemas.core.format.ParsedSchema;
import milena.schemas.core.format.SchemaSource;

/** Parses JSON Schemas. A new schema must match the meta-schema of its draft. */
public final class JsonSchemaFormat implements Format {

  @Override
  public ParsedSchema parse(SchemaSource source, boolean isNew) {
    JsonNode document = read(source.text());
    Map<String, JsonNode> references = new LinkedHashMap<>();
    source.references().forEach((name, text) -> references.put(name, read(text)));
    LinkedJson linked = JsonLinker.link(document.deepCopy(), references, source.direct(), isNew);
    if (isNew) {
      Drafts.check(document);
      linked.patterns().checkSyntax();
    }
    return new JsonSchema(document.toString(), linked);
  }

  private static JsonNode read(String text) {
    Nesting.checkBrackets(text, Nesting.MAX_VALUE_DEPTH);
    return ExactJson.read(text, InvalidSchema::new);
  }
}
