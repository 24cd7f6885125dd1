package milena.it.registry;

import static org.junit.Assert.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.it.fixture.Installed;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.testing.Prerequisite;
import milena.testing.Slow;
import milena.testkit.TopicRecord;
import milena.testkit.junit4.MilenaRule;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;
import org.slf4j.Logger;

/**
 * Runs real clients, which get nothing but the URL. Their programs are in src/test/schema-clients.
 */
@Category(Slow.class)
public class RegistryClientsIT extends JUnitSuite {
  private static final Path SOURCES = TestBroker.PROJECT.resolve("src/test/schema-clients");
  private static final Path INSTALLED = TestBroker.PROJECT.resolve("target/schema-clients");
  private static final String ORDER = "{\"item\":\"thé vert\"}";

  @ClassRule public static final MilenaRule BROKER = new MilenaRule().schemas().topic("orders", 1);

  @BeforeClass
  public static void install() throws IOException {
    Installed.require("npm", "--version");
    try (Stream<Path> files = Files.list(SOURCES)) {
      for (Path file : files.toList()) {
        Files.copy(
            file, INSTALLED.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    if (!Files.exists(INSTALLED.resolve("node_modules/.package-lock.json"))) {
      run("", "npm", "ci", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund")
          .succeeded();
    }
  }

  /** Each client writes three formats, with the id as a prefix and with the GUID in a header. */
  @Test
  public void pythonJavaScriptAndTheTestKitReadTheSameRecords() throws Exception {
    String records = python("write", "").succeeded() + javaScript("write", "").succeeded();
    List<String> expected = Collections.nCopies(12, ORDER);
    assertEquals(expected, python("read", records).lines());
    assertEquals(expected, javaScript("read", records).lines());

    try (var producer =
        new KafkaProducer<>(
            BROKER.clientProperties(), new ByteArraySerializer(), new ByteArraySerializer())) {
      for (String line : records.lines().toList()) {
        JsonNode written = new ObjectMapper().readTree(line);
        var record = new ProducerRecord<byte[], byte[]>("orders", bytes(written.get("value")));
        if (bytes(written.get("header")).length > 0) {
          record.headers().add("__value_schema_id", bytes(written.get("header")));
        }
        producer.send(record).get();
      }
    }
    assertEquals(
        expected,
        BROKER.contents().records("orders").stream().map(TopicRecord::valueJson).toList());
  }

  @Test
  public void pythonFindsAProtoFileByItsDescriptor() throws Exception {
    RegistryCalls registry = new RegistryCalls(BROKER.schemaRegistryUrl());
    registry.register(
        "shop%2Forder.proto",
        Map.of(
            "schemaType",
            "PROTOBUF",
            "schema",
            "syntax = \"proto3\"; package shop; message Order { string item = 1; }"));
    String bill =
        """
        syntax = "proto3";
        package shop;
        import "shop/order.proto";
        import "google/type/money.proto";
        option java_package = "com.example.shop";
        message Bill {
          Order order = 1;
          google.type.Money total = 2;
          map<string, int32> taxes = 3;
          oneof payment { string card = 4; bool cash = 5; }
          optional string note = 6;
        }
        """;
    var order = Map.of("name", "shop/order.proto", "subject", "shop/order.proto", "version", 1);
    int id =
        registry.register(
            "bills-value",
            Map.of("schemaType", "PROTOBUF", "schema", bill, "references", List.of(order)));
    assertEquals(List.of("" + id), python("descriptor", "").lines());
  }

  @Test
  public void kafkaJsWritesAndReadsEachFormat() {
    assertEquals(
        Collections.nCopies(3, ORDER),
        run("", "node", "kafkajs.mjs", BROKER.schemaRegistryUrl()).lines());
  }

  @Test
  public void confluentsJavaClientManagesASubject() throws Exception {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    Path slf4j = Path.of(Logger.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    run(
            "",
            java.toString(),
            "-ea",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            "*:" + slf4j,
            "ConfluentClient.java",
            BROKER.schemaRegistryUrl())
        .printed("[1, 2]");
  }

  private static StockTool python(String mode, String input) {
    String python = System.getenv("SCHEMA_CLIENT_PYTHON");
    Prerequisite.require(
        "a Python with confluent-kafka 2.14 in SCHEMA_CLIENT_PYTHON, as .ci/run installs it",
        python != null);
    return run(input, python, "-Xutf8", "serializers.py", BROKER.schemaRegistryUrl(), mode);
  }

  private static StockTool javaScript(String mode, String input) {
    return run(input, "node", "serializers.mjs", BROKER.schemaRegistryUrl(), mode);
  }

  private static StockTool run(String input, String... command) {
    return StockTool.run(input, INSTALLED, List.of(command));
  }

  private static byte[] bytes(JsonNode hex) {
    return HexFormat.of().parseHex(hex.asText());
  }
}
