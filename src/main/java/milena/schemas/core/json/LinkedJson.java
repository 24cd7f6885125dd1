package milena.schemas.core.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Set;

/**
 * A JSON Schema without ids and anchors, in which each {@code $ref} is a key of {@code targets}.
 * The root and each target name their draft.
 *
 * @param foreignKeywords those that only other drafts than their schema's define
 */
record LinkedJson(
    JsonNode root,
    Map<String, JsonNode> targets,
    JsonPatterns patterns,
    Set<String> foreignKeywords) {

  /** Returns the target of a schema's {@code $ref}, or null if it has none. */
  JsonNode targetOf(JsonNode schema) {
    return targets.get(schema.path("$ref").asText());
  }
}
