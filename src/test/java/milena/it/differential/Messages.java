package milena.it.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * Converts between Kafka's messages and trees with the field names of the protocol guide. One tree
 * serves all versions of a request: a version skips the fields that it lacks, and a field that the
 * tree lacks is null, empty or zero.
 */
final class Messages {
  private static final ObjectMapper JSON = new ObjectMapper();

  private Messages() {}

  /** A structure, from alternating names and values. */
  static Map<String, Object> fields(Object... namesAndValues) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return fields;
  }

  static ApiMessage request(Operation operation, UnaryOperator<Object> resolve) {
    var type = operation.api().messageType;
    requireKnownFields(
        operation.body(), Stream.<Type>of(type.requestSchemas()).filter(Objects::nonNull).toList());
    Struct struct =
        (Struct) encode(type.requestSchemas()[operation.version()], operation.body(), resolve);
    ByteBuffer bytes = ByteBuffer.allocate(struct.sizeOf());
    struct.writeTo(bytes);
    ApiMessage request = type.newRequest();
    request.read(new ByteBufferAccessor(bytes.flip()), (short) operation.version());
    return request;
  }

  static JsonNode response(ApiMessage response, int version) {
    Schema schema = ApiKeys.forId(response.apiKey()).messageType.responseSchemas()[version];
    return tree(
        decode(schema.read(MessageUtil.toByteBufferAccessor(response, (short) version).buffer())));
  }

  static JsonNode tree(Object value) {
    return JSON.valueToTree(value);
  }

  /** A misspelled field would otherwise be skipped, for both systems alike. */
  private static void requireKnownFields(Object value, List<Type> versions) {
    if (value instanceof List<?> items) {
      List<Type> elements =
          versions.stream().flatMap(type -> type.arrayElementType().stream()).toList();
      items.forEach(item -> requireKnownFields(item, elements));
    } else if (value instanceof Map<?, ?> fields) {
      fields.forEach(
          (name, child) -> {
            List<Type> types =
                versions.stream()
                    .map(type -> ((Schema) type).get((String) name))
                    .filter(Objects::nonNull)
                    .map(field -> field.def.type)
                    .toList();
            if (types.isEmpty()) {
              throw new IllegalArgumentException(
                  "No version has the field " + name + " of " + fields);
            }
            requireKnownFields(child, types);
          });
    }
  }

  private static Object encode(Type type, Object symbolic, UnaryOperator<Object> resolve) {
    Object value = resolve.apply(symbolic);
    if (type instanceof TaggedFields) {
      return new TreeMap<Integer, Object>();
    } else if (value == null && type.isNullable()) {
      return null;
    } else if (type instanceof Schema schema) {
      Struct struct = new Struct(schema);
      for (BoundField field : schema.fields()) {
        struct.set(field, encode(field.def.type, ((Map<?, ?>) value).get(field.def.name), resolve));
      }
      return struct;
    } else if (type.isArray()) {
      List<?> items = value == null ? List.of() : (List<?>) value;
      return items.stream()
          .map(item -> encode(type.arrayElementType().orElseThrow(), item, resolve))
          .toArray();
    }
    Number number = value == null ? 0 : value instanceof Number given ? given : null;
    return switch (type.toString()) {
      case "INT8" -> number.byteValue();
      case "INT16" -> number.shortValue();
      case "INT32", "UINT16" -> number.intValue();
      case "INT64" -> number.longValue();
      case "FLOAT64" -> number.doubleValue();
      case "BOOLEAN" -> Objects.requireNonNullElse(value, false);
      case "UUID" -> Objects.requireNonNullElse(value, Uuid.ZERO_UUID);
      default -> Objects.requireNonNullElse(value, "");
    };
  }

  private static Object decode(Object value) {
    if (value instanceof Struct struct) {
      Map<String, Object> fields = new LinkedHashMap<>();
      for (BoundField field : struct.schema().fields()) {
        if (field.def.type instanceof TaggedFields tagged) {
          Map<?, ?> present = (Map<?, ?>) struct.get(field);
          tagged.fields().forEach((tag, known) -> fields.put(known.name, decode(present.get(tag))));
        } else {
          fields.put(field.def.name, decode(struct.get(field)));
        }
      }
      return fields;
    } else if (value instanceof Object[] items) {
      return Stream.of(items).map(Messages::decode).toList();
    } else if (value instanceof MemoryRecords records) {
      return Batches.describe(records);
    } else if (value instanceof ByteBuffer bytes) {
      return text(bytes);
    }
    return value instanceof Uuid ? value.toString() : value;
  }

  static String text(ByteBuffer bytes) {
    return bytes == null ? null : StandardCharsets.ISO_8859_1.decode(bytes).toString();
  }
}
