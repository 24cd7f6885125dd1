package milena.schemas.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The registry's decisions and loader over a list of records. JSON uses single quotes. */
final class InMemoryRegistry {

  private final SchemaCache cache = new SchemaCache();
  private final SchemaDecisions decisions = new SchemaDecisions(cache, 1 << 20);
  private final SortedMap<Long, SchemaRecord> log = new TreeMap<>();
  private long endOffset;
  private SchemaLoader loader = new SchemaLoader();

  static ObjectNode json(String text) {
    return (ObjectNode) RegistryJson.read(bytes(text));
  }

  static ObjectNode schema(String text) {
    return json("{}").put("schema", text.replace('\'', '"'));
  }

  /** Returns an Avro record with these fields. */
  static ObjectNode record(String name, String fields) {
    return schema("{'type':'record','name':'%s','fields':[%s]}".formatted(name, fields));
  }

  static void assertFails(int code, Runnable request) {
    RegistryError error = assertThrows(RegistryError.class, request::run);
    assertEquals(error.getMessage(), code, error.code());
  }

  SchemaImage image() {
    return loader.image();
  }

  Optional<String> skipped() {
    return loader.skipped();
  }

  SchemaComparisons comparisons(String subject) {
    return new SchemaComparisons(image(), cache, subject);
  }

  JsonNode change(SchemaChange change) {
    SchemaDecision decision = decisions.decide(image(), change, 200_000);
    decision.records().forEach(this::append);
    return decision.response();
  }

  int register(String subject, JsonNode body) {
    return change(SchemaChange.register(subject, body, false)).get("id").asInt();
  }

  void configure(String subject, String config) {
    change(SchemaChange.setConfig(subject, json(config)));
  }

  void setMode(String subject, String mode) {
    change(SchemaChange.setMode(subject, json("{}").put("mode", mode), true));
  }

  void deletePermanently(String subject) {
    change(SchemaChange.deleteSubject(subject, false));
    change(SchemaChange.deleteSubject(subject, true));
  }

  /** Appends as another registry would. */
  void append(String key, String value) {
    append(new SchemaRecord(bytes(key), value == null ? null : bytes(value)));
  }

  void append(SchemaRecord record) {
    loader.apply(endOffset, record.key(), record.value());
    log.put(endOffset++, record);
  }

  List<String> records() {
    return log.values().stream().map(each -> text(each.key()) + " " + text(each.value())).toList();
  }

  /** Keeps the last record of each key unless it is a tombstone, and loads the rest again. */
  void compactAndRestart() {
    Map<String, Long> last = new HashMap<>();
    log.forEach((offset, record) -> last.put(text(record.key()), offset));
    log.keySet().retainAll(last.values());
    log.values().removeIf(record -> record.value() == null);
    loader = new SchemaLoader();
    log.forEach((offset, record) -> loader.apply(offset, record.key(), record.value()));
  }

  private static byte[] bytes(String json) {
    return json.replace('\'', '"').getBytes(UTF_8);
  }

  private static String text(byte[] json) {
    return json == null ? "null" : new String(json, UTF_8).replace('"', '\'');
  }
}
