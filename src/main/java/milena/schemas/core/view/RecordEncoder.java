package milena.schemas.core.view;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import milena.schemas.core.format.Framing;
import milena.schemas.core.format.InvalidPayload;
import milena.schemas.core.format.ParsedSchema;

/**
 * Encodes JSON as a key or value that starts with its schema id. A mismatch throws {@link
 * InvalidPayload}.
 */
public record RecordEncoder(int id, ParsedSchema schema) {

  public byte[] fromJson(String json) {
    return Framing.withPrefix(id, schema.fromJson(json));
  }

  /** Also accepts a string without its quotes, which is how people type keys. */
  public byte[] fromJsonOrString(String text) {
    try {
      return fromJson(text);
    } catch (InvalidPayload asJson) {
      try {
        return fromJson(JsonNodeFactory.instance.textNode(text).toString());
      } catch (InvalidPayload asString) {
        throw asJson;
      }
    }
  }
}
