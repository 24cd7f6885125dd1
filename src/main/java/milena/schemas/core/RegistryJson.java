package milena.schemas.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import milena.schemas.core.format.InvalidSchema;

/** Reads and writes the JSON of requests and stored records. A null counts as a missing field. */
public final class RegistryJson {

  private static final ObjectMapper MAPPER = new ObjectMapper();

  private RegistryJson() {}

  /** Returns a missing node if the bytes are not JSON. */
  public static JsonNode read(byte[] json) {
    try {
      return MAPPER.readTree(json);
    } catch (IOException e) {
      return MAPPER.missingNode();
    }
  }

  public static byte[] write(JsonNode json) {
    try {
      return MAPPER.writeValueAsBytes(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static ObjectNode newObject() {
    return MAPPER.createObjectNode();
  }

  static JsonNode treeOf(Object value) {
    return MAPPER.valueToTree(value);
  }

  static JsonNode object(JsonNode parent, String name) {
    return field(parent, name, JsonNode::isObject, "an object");
  }

  static JsonNode array(JsonNode parent, String name) {
    return field(parent, name, JsonNode::isArray, "an array");
  }

  static String text(JsonNode parent, String name, String ifMissing) {
    return field(parent, name, JsonNode::isValueNode, "a string").asText(ifMissing);
  }

  /** Returns 0 for a missing field, and accepts a number in quotes. */
  static int integer(JsonNode parent, String name) {
    Predicate<JsonNode> isInteger = value -> value.isInt() || value.asText().matches("-?\\d{1,9}");
    return field(parent, name, isInteger, "a 32-bit integer").asInt();
  }

  static SortedSet<String> textSet(JsonNode parent, String name) {
    SortedSet<String> texts = new TreeSet<>();
    array(parent, name).forEach(each -> texts.add(each.asText()));
    return texts;
  }

  static SortedMap<String, String> textMap(JsonNode parent, String name) {
    SortedMap<String, String> texts = new TreeMap<>();
    JsonNode map = object(parent, name);
    map.fieldNames().forEachRemaining(key -> texts.put(key, text(map, key, "")));
    return texts;
  }

  /** Finds the constant that a value names, ignoring case. */
  static <E extends Enum<E>> Optional<E> constant(E[] constants, JsonNode value) {
    return Arrays.stream(constants)
        .filter(each -> each.name().equalsIgnoreCase(value.asText()))
        .findFirst();
  }

  static void setUnlessEmpty(ObjectNode parent, String name, JsonNode container) {
    if (!container.isEmpty()) {
      parent.set(name, container);
    }
  }

  private static JsonNode field(
      JsonNode parent, String name, Predicate<JsonNode> isValid, String expected) {
    if (parent.hasNonNull(name) && !isValid.test(parent.get(name))) {
      throw new InvalidSchema("the field '" + name + "' must be " + expected);
    }
    return parent.path(name);
  }
}
