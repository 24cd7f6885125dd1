package milena.it.monitoring;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import milena.common.Problems;
import milena.it.fixture.Await;
import milena.it.fixture.Browser;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.kafka.api.changes.ChangeLog;
import milena.testing.LogLines;
import milena.testing.Slow;
import milena.testing.TestKeys;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The logs and {@code milena cluster health} explain failures to an operator. */
@Category(Slow.class)
public class BadDayIT extends JUnitSuite {
  private static final String JAAS = "listener.name.plaintext.plain.sasl.jaas.config";

  @Rule public final TemporaryFolder files = new TemporaryFolder();

  private final LogLines log = new LogLines(Problems.class);
  private final List<String> options = new ArrayList<>();

  @After
  public void closeLog() {
    log.close();
  }

  private StockTool milena(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(options);
    return ToolProcess.milena("", all.toArray(String[]::new));
  }

  /** Waits until a node has logged these words, and health shows the same line. */
  private StockTool healthWith(String words) {
    Await.until("a node logs " + words, () -> !log.containing(words).isEmpty());
    String line = log.containing(words).get(0);
    AtomicReference<StockTool> health = new AtomicReference<>();
    Await.until(
        "health shows " + line,
        () -> health.updateAndGet(last -> milena("cluster", "health")).output().contains(line));
    return health.get();
  }

  @Test
  public void nodesDieAndComeBack() throws Exception {
    try (MilenaCluster cluster =
        MilenaCluster.builder()
            .nodes(3)
            .config("milena.http.listener", "127.0.0.1:0")
            .config("offsets.topic.replication.factor", "1")
            .start()) {
      options.addAll(List.of("-b", cluster.bootstrapServers()));
      milena("topics", "create", "orders", "--partitions", "30", "--replication-factor", "3")
          .printed("Created");

      cluster.killNode(3);
      StockTool health = healthWith("Broker 3 is down");
      assertEquals(1, health.exitCode());
      assertTrue(health.output(), health.output().contains("30 partitions of orders: [3]"));
      assertEquals(health.output(), 3, health.output().lines().count());

      cluster.killNode(2);
      healthWith("no majority of the controllers 1, 2, 3");
      health = healthWith("Broker 2 is down");
      assertTrue(health.output(), health.output().contains("no leader"));
      try (Browser browser = new Browser(files.newFolder().toPath())) {
        browser.open("http://127.0.0.1:" + cluster.node(1).httpAddress().orElseThrow().getPort());
        browser.awaitText(log.containing("no majority").get(0));
        browser.awaitText(log.containing("Broker 2 is down").get(0));
      }

      cluster.startNode(2);
      cluster.startNode(3);
      Await.until(
          "all is well", () -> milena("cluster", "health").output().contains("All is well."));
      // A restarted broker may report health before node 1 makes its next check.
      Await.until("node 1 logs the return", () -> !log.containing("Node 3 is back").isEmpty());

      cluster.stopNode(3);
      try (LogLines changes = new LogLines(ChangeLog.class);
          Admin admin =
              Admin.create(Map.of("bootstrap.servers", cluster.node(1).bootstrapServers()))) {
        admin.unregisterBroker(3).all().get();
        assertFalse(changes.containing("unregistered broker 3").isEmpty());
      }
    }
  }

  @Test
  public void secretsAreWrong() throws IOException {
    Path directory = files.getRoot().toPath();
    TestKeys right = TestKeys.make(directory.resolve("right.p12"), "CN=broker", "ip:127.0.0.1");
    TestKeys wrong = TestKeys.make(directory.resolve("wrong.p12"), "CN=broker", "dns:elsewhere");
    Path trusted = TestKeys.trust(directory.resolve("trusted.p12"), right, wrong);
    try (MilenaCluster cluster =
        MilenaCluster.builder()
            .nodes(2)
            .config("offsets.topic.replication.factor", "1")
            .config("listener.security.protocol.map", "PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT")
            .config("ssl.keystore.location", right.file().toString())
            .config(2, "ssl.keystore.location", wrong.file().toString())
            .config("ssl.keystore.password", TestKeys.PASSWORD)
            .config("ssl.truststore.location", trusted.toString())
            .config("ssl.truststore.password", TestKeys.PASSWORD)
            .config("sasl.enabled.mechanisms", "PLAIN")
            .config("sasl.mechanism.inter.broker.protocol", "PLAIN")
            .config(JAAS, login("broker", "right") + " user_broker=right user_ann=right;")
            .config(2, JAAS, login("broker", "mistyped") + " user_broker=right user_ann=right;")
            .config(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .config("super.users", "User:broker")
            .start()) {
      String first = cluster.node(1).bootstrapServers();
      actAs("broker", first, trusted);
      assertEquals(1, healthWith("Broker 2 can't authenticate to broker 1").exitCode());
      String health = healthWith("Broker 1 can't connect to broker 2").output();
      assertTrue(health, health.contains("certificate"));
      assertFalse(health, health.contains("mistyped"));
      Await.until(
          "health counts the failed logins",
          () ->
              milena("cluster", "health")
                  .output()
                  .matches("(?s).*user broker at 127.0.0.1 has failed \\d+ times.*"));
      Await.until("both nodes log it", () -> log.containing("Broker 1 can't connect").size() == 2);

      actAs("ann", first, trusted);
      health = milena("cluster", "health").output();
      assertTrue(health, health.contains("You lack DESCRIBE on the cluster"));
      assertFalse(health, health.contains("can't authenticate") || health.contains("All is well"));
    }
  }

  @Test
  public void topicsAreHidden() {
    try (MilenaCluster cluster =
        MilenaCluster.builder()
            .nodes(1)
            .config(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .config("allow.everyone.if.no.acl.found", "true")
            .start()) {
      options.addAll(List.of("-b", cluster.bootstrapServers()));
      Arrays.asList("open", "secret")
          .forEach(name -> milena("topics", "create", name).printed("Created"));
      milena("cluster", "health").printed("All is well.");
      assertEquals(0, milena("acls", "allow", "bob", "read", "--topic", "secret").exitCode());
      StockTool health = milena("cluster", "health");
      health.printed("only the 1 topic that you may see; the cluster has 1 more");
      assertFalse(health.output(), health.output().contains("All is well"));
    }
  }

  private static String login(String user, String password) {
    return "org.apache.kafka.common.security.plain.PlainLoginModule required username=%s password=%s"
        .formatted(user, password);
  }

  private void actAs(String user, String server, Path trusted) throws IOException {
    Path file = files.getRoot().toPath().resolve(user + ".properties");
    Files.write(
        file,
        List.of(
            "security.protocol=SASL_SSL",
            "sasl.mechanism=PLAIN",
            "sasl.jaas.config=" + login(user, "right") + ";",
            "ssl.truststore.location=" + trusted,
            "ssl.truststore.password=" + TestKeys.PASSWORD));
    options.clear();
    options.addAll(List.of("-b", server, "--client-config", file.toString()));
  }
}
