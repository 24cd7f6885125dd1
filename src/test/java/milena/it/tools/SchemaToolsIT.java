package milena.it.tools;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.testing.Extended;
import milena.testkit.DisposableBroker;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** {@code milena schemas}, {@code produce --encode} and the decoding of {@code consume}. */
@Category(Extended.Tools.class)
public class SchemaToolsIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static final String ITEM = "{'name':'item','type':'string'}";
  private static final String PRICE =
      "{'name':'price','type':{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}}";

  private static DisposableBroker broker;

  @BeforeClass
  public static void start() {
    DisposableBroker.Plan plan = DisposableBroker.with().schemas();
    List.of("orders", "copies", "mixed", "protobuf", "json").forEach(name -> plan.topic(name, 1));
    broker = plan.start();
  }

  @AfterClass
  public static void stop() {
    broker.close();
  }

  @Test
  public void encodedRecordsAreConsumedAsTheSameJson() {
    schemas(
            avro(
                PRICE,
                "{'name':'note','type':['null','long','string']}",
                "{'name':'at','type':{'type':'long','logicalType':'timestamp-millis'}}",
                "{'name':'seal','type':'bytes'}"),
            "register orders-value -")
        .succeeded();
    schemas("'string'", "register orders-key -").succeeded();
    String order =
        quoted("{'price':12.50,'note':'tea','at':'2026-01-02T03:04:05.678Z','seal':'/wAB'}");
    records(order + "\n\n", "produce orders --encode --key 17").succeeded();
    assertFails(
        1, "field /price", records(order.replace("12.50", "true"), "produce orders --encode"));

    assertEquals(List.of(order), records("", "consume orders").lines());
    assertEquals(
        List.of("\"17\"=" + order),
        records("", "consume orders --format %k=%v" + registryOf(broker)).lines());
    records("", "consume orders --raw").printed("base64:AAAAA");
    records("", "consume orders --format json").printed("value_base64");
    String decoded =
        records("", "consume orders --format json --decode").printed("\"value\":" + order);

    assertFails(1, "'copies-value' not found", records(order, "produce copies --encode"));
    schemas(schemas("", "show orders-value").succeeded(), "register copies-value -").succeeded();
    records(decoded, "produce copies --format json --encode").succeeded();
    assertEquals(List.of("17=" + order), records("", "consume copies --format %k=%v").lines());
  }

  @Test
  public void protobufAndJsonSchemaWorkWithReferences() {
    schemas(
            "syntax = 'proto3'; message Item { string name = 1; }",
            "register a/item.proto - --type protobuf")
        .succeeded();
    schemas(
            "syntax = 'proto3'; import 'item.proto'; message Order { Item item = 1; }",
            "register protobuf-value - --type protobuf --reference item.proto=a/item.proto:1")
        .succeeded();
    schemas("{'required':['name']}", "register item.json - --type json").succeeded();
    schemas(
            "{'properties':{'item':{'$ref':'item.json'}}}",
            "register json-value - --type json --reference item.json=item.json:1")
        .succeeded();
    String order = quoted("{'item':{'name':'tea'}}");
    for (String topic : List.of("protobuf", "json")) {
      String produce = "produce " + topic + " --encode" + registryOf(broker);
      records(order, produce).succeeded();
      assertFails(1, "Line 1", records(order.replace("name", "nome"), produce));
      assertEquals(List.of(order), records("", "consume " + topic).lines());
    }
  }

  @Test
  public void recordsThatCannotBeDecodedArePrintedRaw() {
    schemas("'string'", "register mixed-value -").succeeded();
    records("\"good\"", "produce mixed --encode").succeeded();
    String exact = records("", "consume mixed --format json").succeeded();
    records(exact.replace("good", "cut"), "produce mixed --format json").succeeded();
    records("\0unknown id\nplain", "produce mixed").succeeded();
    List<String> raw = records("", "consume mixed --raw").lines();

    for (String registry : List.of("", registryOf(broker))) {
      StockTool run = records("", "consume mixed" + registry);
      assertEquals(run.output(), "\"good\"", run.lines().get(0));
      assertEquals(raw.subList(1, raw.size()), run.lines().stream().skip(1).toList());
      assertEquals("", run.errors());
    }
    StockTool noRegistry = records("", "consume mixed --registry " + broker.bootstrapServers());
    assertEquals(raw, noRegistry.lines());
    assertEquals(noRegistry.errors(), 1, noRegistry.errors().lines().count());
  }

  @Test
  public void aSubjectIsCheckedChangedAndDeleted() throws IOException {
    Path file = Files.writeString(FILES.newFile("cart.avsc").toPath(), quoted(avro(PRICE)));
    schemas("", "check cart " + file).printed("is compatible");
    schemas("", "register cart " + file).printed("version 1 of cart");
    schemas(avro(PRICE.replace('2', '3')), "check cart -").printed("Warning", "scale");
    assertFails(1, "/item", schemas(avro(PRICE, ITEM), "check cart -"));
    assertFails(1, "incompatible", schemas(avro(PRICE, ITEM), "register cart -"));

    schemas("", "config cart --compatibility forward --set normalize=false")
        .printed("FORWARD", "READWRITE");
    schemas(avro(PRICE, ITEM), "register cart - --json").printed("\"version\" : 2");
    schemas("", "show cart --diff").printed("version 1 to 2", quoted("+    " + ITEM));
    schemas("", "show cart 1 --diff 2").printed(quoted("-    " + ITEM));
    schemas("", "config cart --reset").printed("BACKWARD");

    schemas("", "delete cart 2").printed("Soft-deleted version 2");
    schemas("", "list cart --deleted").printed("live", "deleted");
    schemas("", "list --json").printed("\"cart\"");
    schemas("", "delete cart --permanent").succeeded();
    assertFails(1, "Subject 'cart' not found", schemas("", "list cart --deleted"));
  }

  @Test
  public void mistakesAreExplained() {
    assertFails(1, "Invalid schema", schemas("{", "register bad -"));
    assertFails(1, "can't be read", schemas("", "register bad missing.avsc"));
    assertFails(1, "Subject 'bad' not found", schemas("", "show bad"));
    assertFails(2, "NAME=SUBJECT:VERSION", schemas("", "check bad - --reference x"));
    assertFails(2, "no setting 'normalise'", schemas("", "config --set normalise=true"));
    assertFails(2, "must have the form", milena("", "schemas list --registry http://"));
    assertFails(
        1, "schema registry", milena("", "schemas list --registry " + broker.bootstrapServers()));
  }

  @Test
  public void aCopyKeepsIdsAndVersionsAndReplacesNothing() throws IOException {
    schemas(avro(ITEM), "register part -").succeeded();
    schemas("", "delete part").succeeded();
    schemas(avro(ITEM), "register part -").succeeded();
    schemas("['null','Order']", "register box - --reference Order=part:2").succeeded();
    schemas("", "config box --compatibility none").succeeded();
    schemas(avro(), "register :.eu:part -").succeeded();
    schemas("['int','Order']", "register :.eu:box - --reference Order=part:1").succeeded();
    String deleted = schemas("['null','double']", "register gone -").succeeded();
    schemas("", "delete gone --permanent").succeeded();

    try (DisposableBroker secured =
        DisposableBroker.with().schemas().tls().sasl("ann", "apple").start()) {
      Properties client = new Properties();
      secured.clientProperties().forEach((name, value) -> client.put(name, value.toString()));
      client.keySet().removeIf(name -> name.toString().matches("(basic|schema)\\..*"));
      assertFails(1, "TLS handshake", milena("", "schemas list" + registryOf(secured)));
      assertFails(
          1, "Authentication", milena("", "schemas list" + registryOf(secured) + configOf(client)));
      milena(
              "",
              "schemas list" + registryOf(secured).replace("//", "//ann:apple@") + configOf(client))
          .printed("no subjects");
      client.put("basic.auth.credentials.source", "SASL_INHERIT");
      String target = "schemas" + registryOf(secured) + configOf(client) + " ";
      String copy = target + "copy --from " + broker.schemaRegistryUrl();

      milena("", copy).succeeded();
      for (String query :
          List.of("list --deleted", "list part --deleted", "show box --json", "config box")) {
        assertEquals(schemas("", query).succeeded(), milena("", target + query).succeeded());
      }
      milena("", copy).printed("Versions copied: 0");
      assertFails(
          1,
          "/contexts/",
          milena(
              "",
              copy.replace(
                  secured.schemaRegistryUrl(), secured.schemaRegistryUrl() + "/contexts/.t1")));
      milena("\"int\"", target + "register withdrawn -").succeeded();
      assertTrue(milena("", copy).errors().contains("Only this registry has withdrawn"));
      milena("", target + "delete withdrawn").succeeded();
      milena("", target + "delete box").succeeded();
      milena("", copy).printed("Versions copied: 1");
      assertEquals(
          schemas("", "show box --json").succeeded(),
          milena("", target + "show box --json").succeeded());

      String added = milena("\"double\"", target + "register box -").succeeded();
      assertTrue(deleted + added, idIn(added) > idIn(deleted));
      schemas("'float'", "register box -").succeeded();
      assertFails(1, "Can't copy version 2 of box", milena("", copy));
      milena("", target + "show box").printed("double");
    }
  }

  @Test
  public void twoVersionsOfOneReferenceGetAWarning() {
    String currency = "{'type':'enum','name':'Currency','symbols':[%s]}";
    String record = "{'type':'record','name':'%s','fields':[{'name':'f','type':'%s'}]}";
    schemas(currency.formatted("'EUR'"), "register currency -").succeeded();
    schemas(currency.formatted("'CHF','EUR'"), "register currency -").succeeded();
    schemas(record.formatted("Line", "Currency"), "register line - --reference Currency=currency:1")
        .succeeded();
    String bill = record.formatted("Bill", "Line");
    String arguments = " bill - --reference Line=line:1 --reference Currency=currency:";
    String warning = "'Currency' stands for different schemas";

    assertEquals("", schemas(bill, "register" + arguments + 1).errors());
    schemas(bill, "check" + arguments + 2).printed(warning);
    assertTrue(schemas(bill, "register" + arguments + 2).errors().contains(warning));
  }

  @Test
  public void aContextsUrlFollowsAReferenceIntoTheDefaultContext() {
    String record =
        "{\"type\":\"record\",\"name\":\"%s\",\"fields\":[{\"name\":\"%s\",\"type\":\"%s\"}]}";
    try (DisposableBroker own = DisposableBroker.with().schemas().topic("fee", 1).start()) {
      String register = "schemas" + registryOf(own) + " register ";
      milena(record.formatted("Money", "cents", "int"), register + "money -").succeeded();
      milena(record.formatted("Money", "euros", "int"), register + ":.eu:money -").succeeded();
      milena(
              record.formatted("Fee", "m", "Money"),
              register + ":.eu:fee-value - --reference Money=:.:money:1")
          .succeeded();
      String context = " -b " + own.bootstrapServers() + registryOf(own) + "/contexts/.eu";

      milena("{\"m\":{\"cents\":7}}", "produce fee --encode" + context).succeeded();

      milena("", "consume fee" + context).printed("cents");

      // This GUID is known only in the default context, and so is its reference.
      milena(
              record.formatted("Tip", "m", "Money"),
              register + "fee-value - --reference Money=money:1")
          .succeeded();
      String guid = milena("", "schemas" + registryOf(own) + " show fee-value --json").succeeded();
      UUID tip = UUID.fromString(guid.replaceAll("(?s).*\"guid\" *: *\"([^\"]+).*", "$1"));
      ByteBuffer header = ByteBuffer.allocate(17).put((byte) 1);
      header.putLong(tip.getMostSignificantBits()).putLong(tip.getLeastSignificantBits());
      var tipped = new ProducerRecord<byte[], byte[]>("fee", new byte[] {4});
      tipped.headers().add("__value_schema_id", header.array());
      try (var producer =
          new KafkaProducer<>(
              Map.<String, Object>of("bootstrap.servers", own.bootstrapServers()),
              new ByteArraySerializer(),
              new ByteArraySerializer())) {
        producer.send(tipped);
      }
      milena("", "consume fee" + context).printed("{\"cents\":2}");
    }
  }

  private static int idIn(String registered) {
    return Integer.parseInt(registered.strip().replaceAll(".* id |\\.", ""));
  }

  @Test
  public void aSchemaFileIsNeverMisread() throws IOException {
    Path file = FILES.newFolder().toPath().resolve("CITY.JSON");
    Files.writeString(file, "{\n\"enum\": [\"Zürich\"]}", StandardCharsets.ISO_8859_1);
    assertFails(1, "line 2 is not valid UTF-8", schemas("", "register city " + file));
    Files.writeString(file, "{\"schema\": \"{}\"}");
    assertFails(1, "holds a request", schemas("", "register city " + file));
    Files.writeString(file, quoted(avro(ITEM)));
    assertFails(
        1, "read as json; choose another format with --type", schemas("", "register city " + file));
  }

  private static String configOf(Properties client) throws IOException {
    Path file = FILES.newFile().toPath();
    try (OutputStream out = Files.newOutputStream(file)) {
      client.store(out, null);
    }
    return " --client-config " + file;
  }

  private static void assertFails(int exitCode, String message, StockTool run) {
    assertEquals(run.toString(), exitCode, run.exitCode());
    assertTrue(run.toString(), (run.output() + run.errors()).contains(message));
    assertTrue(run.errors(), run.errorLines().size() <= 1);
  }

  private static String avro(String... fields) {
    return "{'type':'record','name':'Order','fields':[" + String.join(",", fields) + "]}";
  }

  private static String quoted(String text) {
    return text.replace('\'', '"');
  }

  private static String registryOf(DisposableBroker owner) {
    return " --registry " + owner.schemaRegistryUrl();
  }

  private static StockTool schemas(String input, String command) {
    return milena(quoted(input), "schemas " + command + registryOf(broker));
  }

  private static StockTool records(String input, String command) {
    return milena(input, command + " -b " + broker.bootstrapServers());
  }

  private static StockTool milena(String input, String command) {
    return ToolProcess.milena(input, command.split(" "));
  }
}
