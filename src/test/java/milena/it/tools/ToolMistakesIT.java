package milena.it.tools;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.node.FreePorts;
import milena.node.MilenaNode;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.AfterClass;
import org.junit.Assume;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The commands of {@code bin/milena} with wrong settings, untidy files and strange names. */
@Category(Slow.class)
public class ToolMistakesIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static MilenaNode node;

  @BeforeClass
  public static void start() throws Exception {
    node =
        MilenaNode.builder()
            .dataDir(FILES.newFolder("data").toPath())
            .config("milena.http.listener", "127.0.0.1:0")
            .start();
  }

  @AfterClass
  public static void stop() {
    node.close();
  }

  @Test
  public void namesCannotForgeRowsOrChangeColours() throws Exception {
    String name = "one\ntwo\u001b[31m\u009b";
    run("", "topics", "create", "named").succeeded();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      admin
          .alterConsumerGroupOffsets(
              name, Map.of(new TopicPartition("named", 0), new OffsetAndMetadata(0)))
          .all()
          .get();
    }
    assertEquals(2, run("", "groups", "list").lines().size());
    for (StockTool each :
        List.of(
            run("", "groups", "list"),
            run("", "groups", "list", "--json"),
            run("", "groups", "describe", name),
            run("", "configs", "show", "group", name),
            run("", "groups", "delete", name),
            run("", "groups", "describe", name))) {
      String all = each.output() + each.errors();
      assertTrue(all, all.contains("one\\ntwo"));
      assertFalse(all, all.contains("\u001b") || all.contains("\u009b"));
    }
  }

  @Test
  public void aMissingFileIsNamedWithItsSetting() throws Exception {
    Path settings = FILES.newFile().toPath();
    Files.writeString(
        settings, "\uFEFFsecurity.protocol=SSL\nssl.truststore.location=authorty.pem\n");
    String said = failure(run("", "topics", "list", "--client-config", settings.toString()));
    assertTrue(said, said.contains("ssl.truststore.location") && said.contains("authorty.pem"));
    Files.writeString(settings, "security.protocol=SSL\nssl.truststore.location=" + settings);
    said = failure(run("", "topics", "list", "--client-config", settings.toString()));
    assertTrue(said, said.contains("Failed to load SSL keystore " + settings));
  }

  @Test
  public void theFileOfClientSettingsNamesTheCluster() throws Exception {
    run("", "topics", "create", "staged").succeeded();
    Path settings = FILES.newFile().toPath();
    Files.writeString(settings, "bootstrap.servers=" + node.bootstrapServers());
    ToolProcess.milena("", "topics", "--client-config", settings.toString(), "list")
        .printed("staged");
    Files.writeString(settings, "bootstrap.controllers=" + node.bootstrapServers());
    run("", "topics", "list", "--client-config", settings.toString()).printed("staged");
  }

  @Test
  public void aPortThatSpeaksHttpIsRecognised() {
    String http = "127.0.0.1:" + node.httpAddress().orElseThrow().getPort();
    for (String command : List.of("topics list", "produce t x", "consume t")) {
      String said = failure(ToolProcess.milena("", (command + " -b " + http).split(" ")));
      assertTrue(said, said.contains(http + " speaks HTTP"));
    }
  }

  @Test
  public void aSilentAddressHidesNeitherABrokerNorAPortThatSpeaksHttp() throws Exception {
    String http = "127.0.0.1:" + node.httpAddress().orElseThrow().getPort();
    String list = "topics list -b 127.0.0.1:" + FreePorts.some(1).get(0) + ",";
    ToolProcess.milena("", (list + node.bootstrapServers()).split(" ")).succeeded();
    String said = failure(ToolProcess.milena("", (list + http).split(" ")));
    assertTrue(said, said.contains(http + " speaks HTTP"));
  }

  @Test
  public void theHttpPortAcceptsTheNameOfItsMachine() throws Exception {
    Path name = Path.of("/proc/sys/kernel/hostname");
    Assume.assumeTrue(Files.exists(name));
    try (Socket socket = new Socket("127.0.0.1", node.httpAddress().orElseThrow().getPort())) {
      String request =
          "GET /health/live HTTP/1.0\r\nHost: " + Files.readString(name).strip() + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      assertEquals(
          "HTTP/1.1 200",
          new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII));
    }
  }

  @Test
  public void whatWasNotThereIsNotReportedAsDeleted() {
    assertEquals("milena: There is no user bob.", failure(run("", "users", "delete", "bob")));
    run("secret\n", "users", "set", "ann").succeeded();
    Await.until("ann is there", () -> run("", "users", "list").lines().size() == 3);
    StockTool both = run("", "users", "delete", "ann", "bob");
    assertEquals("Deleted ann.", both.output().strip());
    assertEquals("milena: There is no user bob.", failure(both));
    run("", "quotas", "unset", "--user", "bob", "producer_byte_rate").printed("no such quota");
    run("", "configs", "unset", "broker", "default", "log.retention.ms").printed("wasn't set");
  }

  @Test
  public void emptyLinesBetweenJsonLinesMeanNothing() throws Exception {
    String text = "\uFEFF\r\n{\"value\":\"a\"}\r\n \t\r\n{\"value\":\"b\"}\n\n";
    Path windows = Files.writeString(FILES.newFile().toPath(), text, StandardCharsets.UTF_16LE);
    run(text, "produce", "tidy", "--format", "json").succeeded();
    run("", "produce", "tidy", "--format", "json", "-f", windows.toString()).succeeded();
    run("\uFEFFk:c\n\n", "produce", "tidy", "--key-separator", ":").succeeded();
    assertEquals(
        List.of("a", "b", "a", "b", "kc"), run("", "consume", "tidy", "--format", "%k%v").lines());
    assertTrue(
        failure(run("\n\nwrong\n", "produce", "tidy", "--format", "json")).contains("Line 3"));
  }

  /** The one line of a command that has failed. */
  private static String failure(StockTool run) {
    assertEquals(run.errors(), 1, run.exitCode());
    assertEquals(run.errors(), 1, run.errorLines().size());
    return run.errorLines().get(0);
  }

  private static StockTool run(String input, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--bootstrap", node.bootstrapServers()));
    return ToolProcess.milena(input, all.toArray(String[]::new));
  }
}
