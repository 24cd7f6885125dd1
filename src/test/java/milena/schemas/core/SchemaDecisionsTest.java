package milena.schemas.core;

import static milena.schemas.core.InMemoryRegistry.assertFails;
import static milena.schemas.core.InMemoryRegistry.json;
import static milena.schemas.core.InMemoryRegistry.record;
import static milena.schemas.core.InMemoryRegistry.schema;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.schemas.core.format.InvalidSchema;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class SchemaDecisionsTest extends JUnitSuite {

  private static final String OPTIONAL = "{'name':'a','type':'int','default':0}";
  private static final String REQUIRED = "{'name':'a','type':'int'}";

  private final InMemoryRegistry registry = new InMemoryRegistry();

  @Test
  public void aSchemaHasOneIdAndGuidInAllSubjects() {
    for (String subject : List.of("a", "a", "b", "b")) {
      assertEquals(1, registry.register(subject, schema("{'type': 'string'}")));
    }
    assertEquals(2, registry.records().size());
    assertEquals(
        "\"string\"",
        registry.image().byGuid("095d71cf-1255-6b9d-5e33-0ad575b3df5d").definition().text());
  }

  @Test
  public void aSoftDeletedSchemaStaysReadableAndReturnsAsTheNextVersion() {
    registry.register("s", schema("'int'"));
    assertFails(40405, () -> registry.change(SchemaChange.deleteSubject("s", true)));
    assertFails(40407, () -> registry.change(SchemaChange.deleteVersion("s", 1, true)));
    registry.change(SchemaChange.deleteSubject("s", false));
    assertFails(40404, () -> registry.change(SchemaChange.deleteSubject("s", false)));
    assertFails(40406, () -> registry.change(SchemaChange.deleteVersion("s", 1, false)));
    assertFails(40401, () -> registry.image().versions("s", Visibility.LIVE));
    assertTrue(registry.image().byId(1, "").isDeleted());
    assertEquals(1, registry.register("s", schema("'int'")));
    assertEquals(2, registry.image().latest("s").orElseThrow().version());
  }

  @Test
  public void aReferenceMustExistAndProtectsItsTarget() {
    ObjectNode order =
        record("Order", "{'name':'item','type':'Item'}")
            .setAll(json("{'references':[{'name':'Item','subject':'item','version':-1}]}"));
    Assert.assertThrows(InvalidSchema.class, () -> registry.register("order", order));
    registry.register("item", record("Item", ""));
    registry.register("order", order);
    assertFails(42206, () -> registry.change(SchemaChange.deleteVersion("item", 1, false)));
    assertFails(42206, () -> registry.deletePermanently("item"));
    registry.deletePermanently("order");
    registry.deletePermanently("item");
    assertEquals(0, registry.image().sizeBytes());
  }

  @Test
  public void aChainOfReferencesIsLimited() {
    String reference = "'references':[{'name':'r%1$d','subject':'chain','version':%1$d}]";
    for (int i = 1; i <= SchemaDefinition.MAX_REFERENCES + 1; i++) {
      registry.append(
          "{'keytype':'SCHEMA','subject':'chain','version':%d}".formatted(i),
          "{'id':%d,'schema':'',%s}".formatted(i, reference.formatted(i + 1)));
    }
    ObjectNode first = schema("'int'").setAll(json("{" + reference.formatted(1) + "}"));
    String message =
        Assert.assertThrows(InvalidSchema.class, () -> registry.register("s", first)).getMessage();
    assertTrue(message, message.contains("1,000"));
  }

  @Test
  public void eachLevelComparesItsVersionsInItsDirection() {
    assertEquals("[NONE, FORWARD, FORWARD_TRANSITIVE]", levelsAccepting("", REQUIRED));
    assertEquals("[NONE, BACKWARD, BACKWARD_TRANSITIVE]", levelsAccepting(REQUIRED, ""));
    assertEquals(
        "[NONE, BACKWARD, FORWARD, FORWARD_TRANSITIVE, FULL]",
        levelsAccepting("", OPTIONAL, REQUIRED));
    assertEquals(
        "[NONE, BACKWARD, BACKWARD_TRANSITIVE, FORWARD, FULL]",
        levelsAccepting(REQUIRED, OPTIONAL, ""));
  }

  private static String levelsAccepting(String... history) {
    List<CompatibilityLevel> accepting = new ArrayList<>();
    for (CompatibilityLevel level : CompatibilityLevel.values()) {
      InMemoryRegistry registry = new InMemoryRegistry();
      registry.configure(null, "{'compatibility':'" + level + "'}");
      try {
        Stream.of(history).forEach(fields -> registry.register("s", record("R", fields)));
        accepting.add(level);
      } catch (RegistryError e) {
        assertEquals(409, e.code());
      }
    }
    return accepting.toString();
  }

  @Test
  public void anImportKeepsIdVersionAndText() {
    ObjectNode imported = schema("{ 'type': 'int' }").put("id", 500).put("version", 5);
    assertFails(42205, () -> registry.register("s", imported));
    registry.setMode(null, "IMPORT");
    assertEquals(500, registry.register("s", imported));
    assertEquals(
        imported.get("schema"),
        registry.image().version("s", 5, Visibility.LIVE).toJson().get("schema"));
    assertFails(42205, () -> registry.register("t", schema("'long'").put("id", 500)));
    assertFails(42205, () -> registry.register("t", schema("'long'")));
    registry.setMode(null, "READWRITE");
    assertEquals(501, registry.register("t", schema("'long'")));
    assertEquals(500, registry.register("u", schema("'int'")));
    assertEquals(Optional.empty(), registry.skipped());
  }

  @Test
  public void aSubjectsModeWinsUnlessTheGlobalModeOverridesIt() {
    registry.setMode(null, "READONLY");
    registry.setMode("s", "READWRITE");
    assertEquals(1, registry.register("s", schema("'int'")));
    assertFails(42205, () -> registry.register("t", schema("'int'")));
    registry.setMode(null, "READONLY_OVERRIDE");
    assertEquals(1, registry.register("s", schema("'int'")));
    assertFails(42205, () -> registry.register("s", schema("'long'")));
    assertFails(42205, () -> registry.deletePermanently("s"));
    assertFails(42205, () -> registry.configure("s", "{'normalize':true}"));
  }

  @Test
  public void metadataIsMergedAndInheritedWithTheRules() {
    registry.configure(null, "{'defaultMetadata':{'properties':{'a':'default','b':'default'}}}");
    registry.configure("s", "{'overrideMetadata':{'properties':{'c':'override'}}}");
    ObjectNode first =
        schema("'int'")
            .setAll(
                json(
                    "{'metadata':{'properties':{'b':'own','c':'own'}},'ruleSet':{'domainRules':[{'name':'r','x':1}]}}"));
    assertEquals(1, registry.register("s", first));
    assertEquals(1, registry.register("s", first));
    assertEquals(1, registry.register("s", schema("'int'")));
    assertEquals(2, registry.register("s", schema("'long'")));
    ObjectNode latest =
        registry.image().latestWith("s", Map.of("b", "own"), Visibility.LIVE).toJson();
    assertEquals(2, latest.get("version").asInt());
    assertEquals(
        json("{'properties':{'a':'default','b':'own','c':'override'}}"), latest.get("metadata"));
    assertEquals(first.get("ruleSet"), latest.get("ruleSet"));
  }

  @Test
  public void rulesThatRunElsewhereHaveAnotherGuid() {
    for (String place : List.of("CLIENT", "SERVER")) {
      ObjectNode rules = json("{'domainRules':[{'name':'r'}]}").put("enableAt", place);
      registry.register(place, schema("'int'").set("ruleSet", rules));
    }
    assertNotEquals(registry.image().byId(1, "").guid(), registry.image().byId(2, "").guid());
  }

  @Test
  public void onlyVersionsOfOneCompatibilityGroupAreCompared() {
    registry.configure("s", "{'compatibilityGroup':'major'}");
    registry.register("s", schema("'int'").setAll(json("{'metadata':{'properties':{'major':1}}}")));
    assertFails(409, () -> registry.register("s", schema("'string'")));
    assertEquals(
        2,
        registry.register(
            "s", schema("'string'").setAll(json("{'metadata':{'properties':{'major':2}}}"))));
  }

  @Test
  public void aLookupFallsBackToTheNormalizedForm() {
    registry.register("s", schema("{'type':'int','b':1,'a':2}"));
    ObjectNode reordered = schema("{'type':'int','a':2,'b':1}");
    assertEquals(1, registry.comparisons("s").lookUp(reordered, false, Visibility.LIVE).id());
    assertEquals(1, registry.change(SchemaChange.register("s", reordered, true)).get("id").asInt());
    assertEquals(2, registry.register("s", reordered));
    assertFails(40403, () -> registry.comparisons("s").lookUp(schema("{"), false, Visibility.LIVE));
  }

  @Test
  public void namesRecordsAndTheTotalSizeAreLimited() {
    for (String name : List.of("", "a\nb", ":.context:", ":.__GLOBAL:s", "x".repeat(4097))) {
      assertFails(42208, () -> registry.register(name, schema("'int'")));
    }
    assertFails(42209, () -> registry.register("s", record("R".repeat(200_000), "")));
    String name = "R".repeat(190_000);
    IntStream.range(0, 5).forEach(i -> registry.register("s" + i, record(name + i, "")));
    assertFails(42209, () -> registry.register("s", record(name, "")));
    registry.deletePermanently("s0");
    assertEquals(6, registry.register("s", record(name, "")));
  }
}
