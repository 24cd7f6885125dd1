package milena.schemas.core;

import static milena.schemas.core.InMemoryRegistry.assertFails;
import static milena.schemas.core.InMemoryRegistry.json;
import static milena.schemas.core.InMemoryRegistry.record;
import static milena.schemas.core.InMemoryRegistry.schema;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import milena.schemas.core.format.InvalidPayload;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.format.ParsedSchema;
import milena.testing.SeedRule;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** An id stands for one resolved schema, and a request finds only a version that means the same. */
public class SchemaMeaningTest extends JUnitSuite {
  private static final String MONEY =
      "{'type':'record','name':'Money','fields':[{'name':'c','type':'int'}]}";
  private static final String REFERENCE =
      "{'references':[{'name':'Money','subject':'money','version':1}]}";

  @Rule public final SeedRule seeds = new SeedRule();
  private final InMemoryRegistry registry = new InMemoryRegistry();

  @Test
  public void noSequenceOfChangesAltersWhatAnIdMeans() {
    Random random = new Random(seeds.seed());
    SchemaCache cache = new SchemaCache();
    Map<String, String> meanings = new HashMap<>();
    registry.configure(":.__GLOBAL:", "{'compatibility':'NONE'}");
    for (int step = 0; step < 3000; step++) {
      try {
        change(random, random.nextBoolean() ? "" : ":.eu:");
      } catch (RegistryError | InvalidSchema rejected) {
        continue;
      }
      SchemaImage image = registry.image();
      for (String subject : image.subjects(Contexts.ALL, Visibility.ALL)) {
        for (SchemaVersion each : image.versions(subject, Visibility.ALL)) {
          String meaning = cache.parse(image, each).resolvedText();
          assertEquals(
              meanings.computeIfAbsent(each.context() + each.id(), id -> meaning), meaning);
        }
      }
    }
    assertTrue(meanings.values().stream().anyMatch(meaning -> meaning.contains("Pay")));
  }

  private void change(Random random, String context) {
    String subject = context + (random.nextBoolean() ? "money" : "pay");
    ObjectNode money = record("Money", "{'name':'f%d','type':'int'}".formatted(random.nextInt(4)));
    switch (random.nextInt(6)) {
      case 0 -> registry.register(context + "money", money);
      case 1 -> registry.register(context + "pay", pay());
      case 2 ->
          registry.change(
              SchemaChange.deleteVersion(subject, 1 + random.nextInt(2), random.nextBoolean()));
      case 3 -> {
        registry.setMode(context + "money", "IMPORT");
        try {
          registry.register(
              context + "money", money.put("id", registry.image().maxId() + 1).put("version", 1));
        } finally {
          registry.setMode(context + "money", "READWRITE");
        }
      }
      default -> registry.change(SchemaChange.deleteSubject(subject, random.nextBoolean()));
    }
  }

  @Test
  public void theNumberOfALostTargetIsNotUsedAgain() {
    registry.register("money", schema(MONEY));
    registry.register("pay", pay());
    registry.append("{'keytype':'SCHEMA','subject':'money','version':1,'magic':1}", null);
    registry.register("money", record("Money", ""));
    assertEquals(2, registry.image().latest("money").orElseThrow().version());
  }

  @Test
  public void aStoredReferenceToTheLatestVersionKeepsItsTarget() {
    registry.register("money", schema(MONEY));
    ObjectNode stored = pay().put("subject", "pay").put("version", 1).put("id", 2);
    ((ObjectNode) stored.path("references").get(0)).put("version", -1);
    registry.append(
        "{'keytype':'SCHEMA','subject':'pay','version':1,'magic':1}", stored.toString());

    assertFails(42206, () -> registry.register("money", record("Money", "")));
    assertFails(42206, () -> registry.change(SchemaChange.deleteSubject("money", false)));
  }

  @Test
  public void equalTextsWithDifferentReferencesCannotShareAName() {
    for (String side : List.of("a", "b")) {
      registry.register(
          side + "-id", jsonSchema(side.equals("a") ? "{'type':'string'}" : "{'type':'integer'}"));
      registry.register(side + "-common", jsonSchema("{'$ref':'id'}", "id", side + "-id"));
      registry.register(side, jsonSchema("{'$ref':'common'}", "common", side + "-common"));
    }
    ObjectNode root = jsonSchema("{'anyOf':[{'$ref':'a'},{'$ref':'b'}]}", "a", "a", "b", "b");
    Assert.assertThrows(InvalidSchema.class, () -> registry.register("root", root));
  }

  /** The references alternate between names and subjects. */
  private static ObjectNode jsonSchema(String text, String... references) {
    ObjectNode body = schema(text).put("schemaType", "JSON");
    for (int i = 0; i < references.length; i += 2) {
      body.withArray("references")
          .addObject()
          .put("name", references[i])
          .put("subject", references[i + 1])
          .put("version", 1);
    }
    return body;
  }

  @Test
  public void anAvroVersionIsFoundWithItsReferencesInlined() {
    registry.register("money", schema(MONEY));
    int id = registry.register("pay", pay());
    ObjectNode inlined = record("Pay", "{'name':'m','type':" + MONEY + "}");
    assertEquals(id, lookUp("pay", inlined).id());
    assertEquals(id, registry.register("pay", inlined));
    assertFails(
        40403,
        () ->
            lookUp(
                "pay", record("Pay", "{'name':'m','type':" + MONEY.replace("int", "long") + "}")));
  }

  @Test
  public void noProtobufVersionMatchesWithOtherMessageIndexes() throws IOException {
    String text =
        "syntax = 'proto3'; message Outer { map<string, string> m = 1; message Paid { int32 cents = 1; } }";
    ObjectNode asText = schema(text).put("schemaType", "PROTOBUF");
    int id = registry.register("p", asText);
    String descriptor =
        new SchemaCache().parse(registry.image(), registry.image().byId(id, "")).serializedText();
    assertEquals(id, lookUp("p", asText.deepCopy().put("schema", descriptor)).id());

    // protoc puts the entry type where the map is declared.
    var file = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(descriptor)).toBuilder();
    var outer = file.getMessageTypeBuilder(0);
    outer.addNestedType(outer.getNestedType(0)).removeNestedType(0);
    ObjectNode fromProtoc =
        asText
            .deepCopy()
            .put("schema", Base64.getEncoder().encodeToString(file.build().toByteArray()));
    assertFails(40403, () -> lookUp("p", fromProtoc));
    int own = registry.change(SchemaChange.register("p", fromProtoc, true)).get("id").asInt();
    assertEquals(own, registry.comparisons("p").lookUp(fromProtoc, true, Visibility.LIVE).id());
    ByteBuffer secondNested = ByteBuffer.wrap(new byte[] {4, 0, 2, 8, 5});
    assertEquals(
        "{\"cents\":5}",
        new SchemaCache()
            .parse(registry.image(), registry.image().byId(own, ""))
            .toJson(secondNested));
  }

  @Test
  public void theConfigsRulesReachEveryNewVersion() {
    registry.configure(
        null,
        "{'defaultRuleSet':{'domainRules':[{'name':'a','expr':'default'}]},'overrideRuleSet':{'domainRules':[{'name':'b','type':'ENCRYPT'}]}}");
    ObjectNode first =
        schema("'int'").setAll(json("{'ruleSet':{'domainRules':[{'name':'b'},{'name':'a'}]}}"));
    assertEquals(registry.register("s", first), registry.register("s", first));
    registry.register("s", schema("'long'"));
    assertEquals(
        json("{'domainRules':[{'name':'a'},{'name':'b','type':'ENCRYPT'}]}"),
        latest("s").get("ruleSet"));
  }

  @Test
  public void changesOfTagsAreRejectedByName() {
    registry.register("s", record("R", "{'name':'a','type':'int','confluent:tags':['PII']}"));
    for (String field :
        List.of(
            "'schemaTagsToAdd':[{}]", "'schemaTagsToRemove':[{}]", "'propagateSchemaTags':true")) {
      ObjectNode request = record("R", "{'name':'a','type':'int'}").setAll(json("{" + field + "}"));
      String message =
          Assert.assertThrows(InvalidSchema.class, () -> registry.register("s", request))
              .getMessage();
      assertTrue(message, message.contains(field.split("'")[1]));
    }
  }

  @Test
  public void aVersionCanBeAddedWithoutANewSchema() {
    registry.register("s", schema("'int'"));
    registry.register("s", schema("'int'").put("version", 2));
    registry.register(
        "s", json("{'metadata':{'properties':{'owner':'ann','confluent:version':'3'}}}"));
    assertEquals("\"int\"", latest("s").get("schema").asText());
    registry.register("s", schema("'long'"));
    assertEquals("4", latest("s").at("/metadata/properties/confluent:version").asText());
    assertEquals(
        4,
        lookUp("s", schema("'long'").setAll(json("{'metadata':{'properties':{'owner':'ann'}}}")))
            .version());
  }

  @Test
  public void namesAreNotCheckedIfTheConfigSaysSo() {
    ObjectNode dashed = record("my-server.public.T", "");
    Assert.assertThrows(InvalidSchema.class, () -> registry.register("s", dashed));
    registry.configure("s", "{'validateNewSchemas':false}");
    assertEquals(1, registry.register("s", dashed));
  }

  private static ObjectNode pay() {
    return record("Pay", "{'name':'m','type':'Money'}").setAll(json(REFERENCE));
  }

  private ObjectNode latest(String subject) {
    return registry.image().latest(subject).orElseThrow().toJson();
  }

  private SchemaVersion lookUp(String subject, ObjectNode body) {
    return registry.comparisons(subject).lookUp(body, false, Visibility.LIVE);
  }

  @Test
  public void aJsonSchemaMeansTheSameWhereverItIsReferenced() {
    String text = "{'type':'string'}";
    String number = "{'type':'integer'}";
    String money =
        "{'$id':'https://x.example/m.json','definitions':{'amount':{'$id':'#amount','type':'%s'}},"
            + "'properties':{'x':{'$ref':'%s'}}}";
    String usesB = "{%s'properties':{'x':{'$ref':'b.json'}}}";
    registerJson("text", text);
    registerJson("number", number);
    registerJson("other", money.formatted("integer", "#amount"));
    List<String> parts =
        List.of(
            registerJson("anchor", money.formatted("string", "#amount")),
            registerJson("ownId", money.formatted("string", "m.json#/definitions/amount")),
            registerJson("noId", usesB.formatted(""), "b.json=text"),
            registerJson("id", usesB.formatted("'$id':'https://x.example/a.json',"), "b.json=text"),
            registerJson("rooted", usesB.formatted("'$id':'/in/a.json',"), "/in/b.json=text"),
            registerJson("relative", usesB.formatted("'$id':'in/a.json',"), "in/b.json=text"),
            registerJson(
                "plain", usesB.formatted("'$id':'a.json',"), "b.json=text", "in/b.json=number"),
            registerJson(
                "recursive",
                "{'$id':'in/in/b.json','definitions':{'x':{'type':'string'}},'properties':{'x':{'$ref':'in/in/b.json#/definitions/x'}}}"),
            registerJson(
                "here",
                "{'definitions':{'x':{'type':'string'}},'properties':{'x':{'$ref':'.#/definitions/x'}}}"),
            registerJson(
                "meta",
                "{'properties':{'x':{'$ref':'http://json-schema.org/draft-07/schema#/properties/title'}}}"),
            registerJson("dotted", usesB.formatted(""), "./b.json=text"));
    int roots = 0;
    for (String part : parts) {
      for (String id : List.of("", "'$id':'b.json',", "'$id':'https://x.example/m.json',")) {
        for (String names :
            List.of(
                "https://y.example/in/a.json v2=other",
                "https://y.example/in/a.json https://x.example/b.json=number",
                "https://y.example/in/a.json https://y.example/in/b.json=number",
                "in/a.json http://json-schema.org/draft-07/schema=number",
                "in/a.json in/in/b.json=number")) {
          String name = names.split(" ")[0];
          String sibling = names.split(" ")[1];
          String root = "{%s'$ref':'%s'}".formatted(id, name);
          for (String subject :
              List.of(
                  registerJson("root" + roots++, root, name + "=" + part, sibling),
                  registerJson("root" + roots++, root, sibling, name + "=" + part))) {
            ParsedSchema schema =
                new SchemaCache()
                    .parse(registry.image(), registry.image().latest(subject).orElseThrow());
            schema.fromJson("{\"x\":\"a\"}");
            Assert.assertThrows(InvalidPayload.class, () -> schema.fromJson("{\"x\":1}"));
          }
        }
      }
    }
    InvalidSchema failure =
        Assert.assertThrows(
            InvalidSchema.class,
            () ->
                registerJson(
                    "both", "{'$ref':'https://x.example/m.json'}", "v1=anchor", "v2=other"));
    assertTrue(
        failure.getMessage(), failure.getMessage().contains("several references have that $id"));
  }

  /** Takes references as NAME=SUBJECT, and returns the subject. */
  private String registerJson(String subject, String schema, String... references) {
    ObjectNode body = json("{'schemaType':'JSON'}").put("schema", json(schema).toString());
    for (String reference : references) {
      String[] parts = reference.split("=");
      body.withArray("references")
          .addObject()
          .put("name", parts[0])
          .put("subject", parts[1])
          .put("version", 1);
    }
    registry.register(subject, body);
    return subject;
  }
}
