package milena.cli.client.records;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import milena.cli.client.CommandFailure;
import milena.cli.client.Json;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * Converts an input line to a record. Invalid input causes an error and is never silently dropped.
 */
interface InputRecord {
  /** The fields that {@code milena consume --format json} prints. */
  Set<String> RECORD_FIELDS =
      Set.of(
          "topic",
          "partition",
          "offset",
          "timestamp",
          "timestamp_type",
          "key",
          "key_base64",
          "value",
          "value_base64",
          "headers");

  Set<String> CONTENT = Set.of("key", "key_base64", "value", "value_base64");

  Set<String> HEADER_FIELDS = Set.of("name", "value", "value_base64");

  /**
   * @throws CommandFailure when the line can't be a record
   */
  ProducerRecord<byte[], byte[]> of(byte[] line);

  /**
   * Each line is a value, or a key and a value; their bytes are written unchanged.
   *
   * @param partition null to choose it by the key
   * @param key the key of all records; null for none, or if {@code separator} is given
   * @param separator separates a line's key from its value; null if the line is the value
   */
  static InputRecord lines(
      String topic, Integer partition, String key, String separator, List<Header> headers) {
    return line -> {
      byte[] ownKey = key == null ? null : bytes(key);
      byte[] value = line;
      if (separator != null) {
        byte[] between = bytes(separator);
        int at = indexOf(line, between);
        if (at < 0) {
          throw new CommandFailure("There is no '" + separator + "' in '" + text(line) + "'.");
        }
        ownKey = Arrays.copyOf(line, at);
        value = Arrays.copyOfRange(line, at + between.length, line.length);
      }
      return new ProducerRecord<>(topic, partition, ownKey, value, headers);
    };
  }

  private static int indexOf(byte[] line, byte[] part) {
    for (int at = 0; at + part.length <= line.length; at++) {
      if (Arrays.equals(line, at, at + part.length, part, 0, part.length)) {
        return at;
      }
    }
    return -1;
  }

  /**
   * Each line is a JSON object as {@code milena consume --format json} prints it. Its topic,
   * partition and offset are ignored: they name the record's source.
   */
  static InputRecord json(String topic, Integer partition, List<Header> headers) {
    return line -> {
      JsonNode node = Json.read(line, "'" + text(line) + "'");
      requireFields(node, "A record", RECORD_FIELDS);
      if (CONTENT.stream().noneMatch(node::has)) {
        throw new CommandFailure("A record needs a key or a value: '" + text(line) + "'.");
      }
      List<Header> all = new ArrayList<>(headers);
      JsonNode own = node.path("headers");
      if (!own.isArray() && !own.isMissingNode() && !own.isNull()) {
        throw new CommandFailure("The headers in '" + text(line) + "' are not a list.");
      }
      for (JsonNode header : own) {
        requireFields(header, "A header", HEADER_FIELDS);
        if (!header.path("name").isTextual()) {
          throw new CommandFailure("The header '" + header + "' has no name.");
        }
        all.add(new RecordHeader(header.get("name").asText(), bytes(header, "value")));
      }
      return new ProducerRecord<>(
          topic, partition, timestamp(node), bytes(node, "key"), bytes(node, "value"), all);
    };
  }

  private static void requireFields(JsonNode node, String what, Set<String> known) {
    Set<String> unknown = new TreeSet<>();
    node.fieldNames().forEachRemaining(unknown::add);
    unknown.removeAll(known);
    if (!unknown.isEmpty()) {
      throw new CommandFailure(
          what
              + " in JSON has no field "
              + String.join(", ", unknown)
              + ", only "
              + String.join(", ", new TreeSet<>(known))
              + ": put your data into the field value, or leave out --format json to write whole lines.");
    }
  }

  /** Milliseconds since 1970; null if the object has no timestamp. */
  private static Long timestamp(JsonNode node) {
    JsonNode timestamp = node.path("timestamp");
    if (timestamp.isMissingNode() || timestamp.isNull()) {
      return null;
    }
    if (!timestamp.isIntegralNumber() || !timestamp.canConvertToLong()) {
      throw new CommandFailure(
          "The timestamp " + timestamp + " is not a number of milliseconds since 1970.");
    }
    // Kafka's consumer shows records without a timestamp with -1.
    return timestamp.asLong() < 0 ? null : timestamp.asLong();
  }

  private static byte[] bytes(JsonNode node, String name) {
    if (node.hasNonNull(name) && node.hasNonNull(name + "_base64")) {
      throw new CommandFailure("The object has two forms of " + name + ": '" + node + "'.");
    }
    if (node.hasNonNull(name + "_base64")) {
      try {
        return Base64.getDecoder().decode(node.get(name + "_base64").asText());
      } catch (IllegalArgumentException e) {
        throw new CommandFailure("The " + name + " in '" + node + "' is not valid base64.");
      }
    }
    JsonNode value = node.get(name);
    if (value == null || value.isNull()) {
      return null;
    }
    return bytes(value.isTextual() ? value.asText() : value.toString());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(byte[] line) {
    return new String(line, StandardCharsets.UTF_8);
  }
}
