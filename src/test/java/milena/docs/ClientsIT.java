package milena.docs;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import milena.it.client.KafkaJsIT;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Installed;
import milena.it.fixture.StockTool;
import milena.testing.Slow;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Runs the programs of docs/clients.md, each with its own topic. */
@Category(Slow.class)
public class ClientsIT extends JUnitSuite {
  @ClassRule public static final BrokerRule kafka = BrokerRule.shared();

  private static final Path DEBIANS_GO_CLIENT =
      Path.of("/usr/share/gocode/src/github.com/confluentinc/confluent-kafka-go");

  @Rule public final TemporaryFolder directory = new TemporaryFolder();

  @Test
  public void java() throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String libraries = Path.of("target/lib").toAbsolutePath() + "/*";
    greets(
        "Java",
        "java",
        "Hello.java",
        java,
        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
        "-cp",
        libraries);
  }

  @Test
  public void python() throws IOException {
    Installed.requireModule("confluent_kafka", "python3-confluent-kafka");
    greets("Python", "python", "hello.py", Installed.PYTHON);
  }

  @Test
  public void node() throws Exception {
    KafkaJsIT.kafkaJsIsInstalled();
    Files.createSymbolicLink(
        home().resolve("node_modules"), KafkaJsIT.MODULES.resolve("node_modules"));
    greets("Node", "js", "hello.mjs", "node");
  }

  /** Debian's package stands in for the module, so that the test needs no Go proxy. */
  @Test
  public void go() throws IOException {
    Installed.requireFor("golang-go", "go", "version");
    Installed.requireFor(
        "golang-github-confluentinc-confluent-kafka-go-dev",
        "test",
        "-d",
        DEBIANS_GO_CLIENT.toString());
    Path module =
        Files.createDirectories(home().resolve("src/github.com/confluentinc/confluent-kafka-go"));
    Files.createSymbolicLink(module.resolve("v2"), DEBIANS_GO_CLIENT);
    greets(
        "Go",
        "go",
        "hello.go",
        "env",
        "GO111MODULE=off",
        "GOPATH=" + home(),
        "GOCACHE=" + home().resolve("cache"),
        "go",
        "run");
  }

  private void greets(String language, String tag, String file, String... command)
      throws IOException {
    String program =
        Markdown.find("(?s)```" + tag + "\n(.*?)```", Files.readString(Path.of("docs/clients.md")))
            .get(0)
            .replace("127.0.0.1:9092", kafka.bootstrapServers())
            .replace("greetings", BrokerRule.fresh("greetings"));
    Files.writeString(home().resolve(file), program);
    List<String> all = new ArrayList<>(List.of(command));
    all.add(file);
    assertEquals("hello from " + language, StockTool.run("", home(), all).succeeded().strip());
  }

  private Path home() {
    return directory.getRoot().toPath();
  }
}
