package milena.it.differential;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/**
 * What a client can rely on in a response, as values by path: {@code
 * topics[~a].partitions[0].error_code}. Clients look items up by their keys, so neither the order
 * of items nor an identical repetition counts. Beside an error code, other values mean nothing.
 */
record Observation(Map<String, Set<String>> values) {
  private static final Set<String> KEYS =
      Set.of(
          ("name topic topic_name index partition partition_index partition_id group_id member_id transactional_id"
                  + " producer_id key node_id resource_type resource_name pattern_type principal host operation permission_type"
                  + " entity entity_type entity_name subtopology_id source first_offset offset_of_batch")
              .split(" "));

  /** These depend on the clock or on chance, or only echo the request. */
  private static final Set<String> INCIDENTAL =
      Set.of(
          "port",
          "controller_id",
          "throttle_time_ms",
          "transaction_start_time_ms",
          "last_timestamp",
          "topology_description_required",
          "allow_replication_factor_change");

  private static final Set<String> ORDERED_LISTS = Set.of("replica_nodes", "contents");

  static Observation of(JsonNode response, Namespace names) {
    Observation observation = new Observation(new TreeMap<>());
    observation.addFields("", response, List.of(), names);
    observation.values.keySet().removeIf(Namespace::isForeign);
    return observation;
  }

  /** The value at a path, or "absent". Different values of duplicate items are joined by "|". */
  String get(String path) {
    return String.join("|", values.getOrDefault(path, Set.of("absent")));
  }

  Observation below(String prefix) {
    Map<String, Set<String>> part = new TreeMap<>(values);
    part.keySet().removeIf(path -> !path.startsWith(prefix));
    return new Observation(part);
  }

  boolean contains(String value) {
    return values.values().stream().anyMatch(atPath -> atPath.contains(value));
  }

  private void addFields(String prefix, JsonNode struct, List<String> keys, Namespace names) {
    boolean failed = Session.error(struct) != Errors.NONE;
    if (keys.size() == struct.size()) {
      put(prefix + "listed", "true");
    }
    for (var field : struct.properties()) {
      String name = field.getKey();
      if (name.endsWith("error_code")) {
        put(prefix + name, Errors.forCode(field.getValue().shortValue()).name());
      } else if (!failed && !keys.contains(name) && !INCIDENTAL.contains(name)) {
        add(prefix + name, name, field.getValue(), names);
      }
    }
  }

  private void add(String path, String name, JsonNode value, Namespace names) {
    if (value.isObject()) {
      addFields(path + ".", value, List.of(), names);
    } else if (value.path(0).isObject()) {
      for (int i = 0; i < value.size(); i++) {
        JsonNode item = value.get(i);
        List<String> keys = keysOf(item);
        String key =
            keys.stream()
                .map(field -> text(field, item.get(field), names))
                .collect(Collectors.joining(","));
        addFields(path + "[" + (keys.isEmpty() ? i : key) + "].", item, keys, names);
      }
    } else if (!value.isArray() || !value.isEmpty()) {
      put(path, text(name, value, names));
    }
  }

  private static List<String> keysOf(JsonNode item) {
    List<String> keys =
        item.properties().stream()
            .map(Map.Entry::getKey)
            .filter(field -> KEYS.contains(field) && item.hasNonNull(field))
            .toList();
    if (item.has("transactional_id") || item.has("key")) {
      return keys.subList(0, 1);
    }
    return keys.isEmpty() && item.has("topic_id") ? List.of("topic_id") : keys;
  }

  private static String text(String name, JsonNode value, Namespace names) {
    if (value.isContainerNode()) {
      Stream<String> parts = value.valueStream().map(part -> text(name, part, names));
      return (ORDERED_LISTS.contains(name) ? parts : parts.sorted())
          .collect(Collectors.joining(" ", "(", ")"));
    }
    return switch (name) {
      case "producer_id" -> names.symbolic("producer " + value);
      case "topic_id" -> names.topicId(value.asText());
      case "session_id", "cluster_id" -> value.asText().equals("0") ? "none" : "assigned";
      default -> names.symbolic(value.asText());
    };
  }

  private void put(String path, String value) {
    values.computeIfAbsent(path, absent -> new TreeSet<>()).add(value);
  }
}
