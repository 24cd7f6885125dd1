package milena.it.client;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Installed;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.testing.Slow;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** kafkajs: a client that shares no line with Kafka's own or with librdkafka. */
@Category(Slow.class)
public class KafkaJsIT extends JUnitSuite {
  @ClassRule public static final BrokerRule kafka = BrokerRule.shared();

  private static final Path SOURCES = TestBroker.PROJECT.resolve("src/test/node");
  public static final Path MODULES = TestBroker.PROJECT.resolve("target/node");

  @BeforeClass
  public static void kafkaJsIsInstalled() throws Exception {
    Installed.require("node", "--version");
    Installed.require("npm", "--version");
    Files.createDirectories(MODULES);
    try (FileChannel lock = FileChannel.open(MODULES.resolve("lock"), CREATE, WRITE)) {
      lock.lock(); // another test may install it now, in another process
      install();
    }
  }

  private static void install() throws IOException {
    for (String file :
        List.of("package.json", "package-lock.json", "read-values.js", "round-trip.js")) {
      Files.copy(SOURCES.resolve(file), MODULES.resolve(file), StandardCopyOption.REPLACE_EXISTING);
    }
    if (!Files.exists(MODULES.resolve("node_modules/kafkajs"))) {
      StockTool.run("", MODULES, List.of("npm", "ci", "--no-audit", "--no-fund")).succeeded();
    }
  }

  @Test
  public void recordsGoRoundAndAreCommitted() {
    String topic = BrokerRule.fresh("kafkajs");
    StockTool node =
        StockTool.run(
            "", MODULES, List.of("node", "round-trip.js", kafka.bootstrapServers(), topic));
    assertEquals(
        "{\"read\":200,\"committed\":200,\"end\":200,\"state\":\"Empty\",\"partitions\":3}",
        node.succeeded().strip());
  }
}
