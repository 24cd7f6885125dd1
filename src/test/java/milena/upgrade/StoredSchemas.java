package milena.upgrade;

import static org.junit.Assert.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.it.fixture.RegistryNode;

/** This class adds the schema registry's data, which release 0.4 introduced. */
final class StoredSchemas {
  static final String FACTS = "schemas.txt";

  /** The schema with this id is permanently deleted. */
  static final int LAST_ID = 6;

  private StoredSchemas() {}

  static void fill(RegistryNode registry) {
    registry.register("address", "Address");
    succeed(
        registry,
        "POST",
        "/subjects/customer/versions",
        Map.of(
            "schema",
            "[\"null\",\"Address\"]",
            "references",
            List.of(Map.of("name", "Address", "subject", "address", "version", 1))));
    succeed(
        registry,
        "POST",
        "/subjects/click/versions",
        Map.of(
            "schemaType",
            "PROTOBUF",
            "schema",
            "syntax = \"proto3\"; message Click { string page = 1; }"));
    succeed(
        registry,
        "POST",
        "/subjects/note/versions",
        Map.of("schemaType", "JSON", "schema", "{\"type\":\"object\"}"));
    registry.register("retired", "Retired");
    assertEquals(LAST_ID, registry.register("purged", "Purged"));
    for (String subject : List.of("retired", "purged", "purged?permanent=true")) {
      succeed(registry, "DELETE", "/subjects/" + subject, Map.of());
    }
    succeed(registry, "PUT", "/config", Map.of("compatibility", "FULL"));
    succeed(registry, "PUT", "/config/click", Map.of("compatibility", "NONE"));
    succeed(registry, "PUT", "/mode/note", Map.of("mode", "READONLY"));
  }

  static List<String> facts(RegistryNode registry) {
    List<String> paths =
        new ArrayList<>(
            List.of(
                "/subjects", "/schemas?deleted=true", "/config", "/config/click", "/mode/note"));
    for (int id = 1; id < LAST_ID; id++) {
      paths.add("/schemas/ids/" + id);
    }
    return paths.stream()
        .map(path -> path + " " + succeed(registry, "GET", path, Map.of()))
        .toList();
  }

  private static JsonNode succeed(
      RegistryNode registry, String method, String path, Map<String, ?> body) {
    JsonNode response = registry.send(method, path, body);
    assertEquals(path + " " + response, 0, RegistryNode.errorOf(response));
    return response;
  }
}
