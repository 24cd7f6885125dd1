package milena.schemas.core.avro;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.schemas.core.format.ExactJson;
import milena.schemas.core.format.InvalidSchema;

/** Sorts the custom properties of a schema. The library has already ordered Avro's attributes. */
final class AvroNormalizer {

  private static final Set<String> FIELD_ATTRIBUTES =
      Set.of("name", "type", "doc", "default", "order", "aliases");
  private static final Set<String> ENUM_ATTRIBUTES =
      Set.of("type", "name", "namespace", "doc", "symbols", "default", "aliases");
  private static final Set<String> TYPE_ATTRIBUTES =
      Set.of("type", "name", "namespace", "doc", "fields", "items", "values", "size", "aliases");

  /** Reads numbers as Avro does, so that they are printed as in the canonical text. */
  private static final ObjectMapper JSON = new ObjectMapper();

  private AvroNormalizer() {}

  static String normalize(String canonicalText) {
    try {
      JsonNode schema = JSON.readTree(canonicalText);
      sortType(schema);
      return schema.toString();
    } catch (JsonProcessingException e) {
      throw new InvalidSchema(ExactJson.reasonOf(e));
    }
  }

  private static void sortType(JsonNode type) {
    if (type.isArray()) {
      type.forEach(AvroNormalizer::sortType);
    } else if (type instanceof ObjectNode object) {
      sortProperties(object, type.has("symbols") ? ENUM_ATTRIBUTES : TYPE_ATTRIBUTES);
      sortType(type.path("items"));
      sortType(type.path("values"));
      for (JsonNode field : type.path("fields")) {
        sortProperties((ObjectNode) field, FIELD_ATTRIBUTES);
        sortType(field.path("type"));
      }
    }
  }

  /** Reorders the properties among themselves, so the attributes keep their positions. */
  private static void sortProperties(ObjectNode object, Set<String> attributes) {
    List<String> keys = object.properties().stream().map(Map.Entry::getKey).toList();
    Iterator<String> properties =
        keys.stream().filter(key -> !attributes.contains(key)).sorted().iterator();
    for (String key : keys) {
      if (attributes.contains(key)) {
        object.set(key, object.remove(key));
      } else {
        String property = properties.next();
        object.set(property, ExactJson.sorted(object.remove(property)));
      }
    }
  }
}
