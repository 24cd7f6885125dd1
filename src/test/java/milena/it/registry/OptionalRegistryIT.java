package milena.it.registry;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.node.MilenaNode;
import milena.testing.Extended;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Runs an application that embeds a node, and has none of the libraries for schemas. */
@Category(Extended.Tools.class)
public class OptionalRegistryIT extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aNodeWithoutTheRegistryLoadsNoneOfItsClasses() throws IOException {
    String registryClass = "milena\\.(.*schema|.*Rest\\b|.*RestSettings|http\\.HttpServer).*";
    // Every broker has these, which find out whether the registry is needed.
    String entryPoint = ".*\\.(NodeSchemas|CheckedAppends|ValidationFailures(Query)?)(\\$.*)?";
    StockTool run = run("", "-Xlog:class+load::none");
    run.printed("milena.node.MilenaNode source", "topics: [orders]");
    assertEquals(
        List.of(),
        run.lines().stream()
            .map(line -> line.split(" source")[0])
            .filter(name -> name.matches(registryClass) && !name.matches(entryPoint))
            .toList());
  }

  @Test
  public void aMissingLibraryIsNamed() throws IOException {
    run("127.0.0.1:0").printed("topics: [orders]", "42201", "org.apache.avro:avro");
  }

  private StockTool run(String listener, String... jvmOptions) throws IOException {
    try (Stream<Path> libraries = Files.list(TestBroker.PROJECT.resolve("target/lib"))) {
      String classPath =
          libraries
              .map(Path::toString)
              .filter(jar -> !jar.matches(".*/(avro|json-schema|protobuf-java|wire)-[^/]*"))
              .collect(Collectors.joining(":", "target/classes:target/test-classes:", ""));
      String[] arguments = {folder.getRoot().toString(), listener};
      return StockTool.run(
          "",
          TestBroker.kafkaCommand(
              List.of(jvmOptions), classPath, Application.class.getName(), arguments));
    }
  }

  /** Takes the data directory and the value of {@code milena.rest.listener}. */
  public static final class Application {
    public static void main(String[] arguments) throws Exception {
      try (MilenaNode node =
              MilenaNode.builder()
                  .dataDir(Path.of(arguments[0]))
                  .config("milena.rest.listener", arguments[1])
                  .start();
          Admin admin = Admin.create(node.clientProperties());
          var producer =
              new KafkaProducer<>(
                  node.clientProperties(), new StringSerializer(), new StringSerializer())) {
        producer.send(new ProducerRecord<>("orders", "tea")).get();
        System.out.println(
            "topics: "
                + admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get());
        if (!arguments[1].isEmpty()) {
          System.out.println(
              new RegistryCalls(node.schemaRegistryUrl())
                  .send("POST /subjects/a/versions {\"schema\":\"\\\"int\\\"\"}")
                  .body());
        }
      }
    }
  }
}
