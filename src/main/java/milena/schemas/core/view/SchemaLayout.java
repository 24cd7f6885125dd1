package milena.schemas.core.view;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import milena.schemas.core.format.ExactJson;

/** Breaks a schema into lines. Avro and JSON Schema get a line for each field. */
public final class SchemaLayout {
  /** The schema and its list of fields are always expanded, so that all versions look alike. */
  private static final int DEPTH_MIN = 2;

  /** Deeper levels stay on one line, or indentation could multiply the size of a schema. */
  private static final int DEPTH_MAX = 12;

  private static final int LINE_CHARS = 100;

  private SchemaLayout() {}

  /** Text that is not JSON, such as Protobuf, keeps its own lines. */
  public static List<String> lines(String schema) {
    try {
      return layOut(ExactJson.READER.readValue(schema), 0).lines().toList();
    } catch (JsonProcessingException | NumberFormatException e) {
      return schema.replace("\t", "  ").lines().toList();
    }
  }

  private static String layOut(JsonNode node, int depth) {
    String compact = node.toString();
    if (node.isEmpty()
        || depth == DEPTH_MAX
        || depth >= DEPTH_MIN && compact.length() <= LINE_CHARS) {
      return compact;
    }
    String margin = "\n" + "  ".repeat(depth);
    StringJoiner children = new StringJoiner("," + margin + "  ", margin + "  ", margin);
    if (node.isArray()) {
      node.forEach(child -> children.add(layOut(child, depth + 1)));
      return "[" + children + "]";
    }
    for (Map.Entry<String, JsonNode> child : node.properties()) {
      children.add(TextNode.valueOf(child.getKey()) + ": " + layOut(child.getValue(), depth + 1));
    }
    return "{" + children + "}";
  }
}
