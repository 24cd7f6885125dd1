package milena.it.tier;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import milena.common.Problems;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.it.fixture.ToolProcess;
import milena.testing.FaultProxy;
import milena.testing.LogLines;
import milena.testing.S3Server;
import milena.testing.ShownMetrics;
import org.junit.After;
import org.junit.AfterClass;
import org.junit.Assume;
import org.junit.BeforeClass;
import org.scalatestplus.junit.JUnitSuite;

/** A class's tests share two brokers, which reach their bucket through a {@link FaultProxy}. */
public abstract class BehindFaultProxy extends JUnitSuite {
  static S3Server server;
  static FaultProxy proxy;
  static TieredCluster cluster;

  final LogLines log = new LogLines(Problems.class);

  @BeforeClass
  public static void startCluster() throws Exception {
    Assume.assumeFalse(TestBroker.isApacheKafka());
    server = S3Server.start();
    proxy = new FaultProxy(server.endpoint());
    cluster = new TieredCluster(TestStore.Kind.BUCKET);
    cluster.open(() -> new TestStore(server.bucket("logs"), settings("logs"), server::close));
    cluster.start(2);
  }

  static Map<String, String> settings(String bucket) {
    Map<String, String> settings = new HashMap<>(server.settings(bucket, proxy.endpoint()));
    settings.put("milena.tier.settle.ms", "0");
    settings.put("milena.http.listener", "127.0.0.1:0");
    settings.put("broker.session.timeout.ms", "3000");
    settings.put("broker.heartbeat.interval.ms", "300");
    return settings;
  }

  @After
  public void heal() throws IOException {
    proxy.heal();
    log.close();
  }

  @AfterClass
  public static void stopCluster() throws IOException {
    if (cluster != null) {
      cluster.close();
      proxy.close();
    }
  }

  static String page(int node, String path) throws Exception {
    int port = cluster.node(node).httpAddress().orElseThrow().getPort();
    try (InputStream in = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /**
   * @param name what follows "remote" in the name for Prometheus
   */
  static int metric(int node, String name, TieredTopic topic) throws Exception {
    String series = "kafka_server_brokertopicmetrics_remote%s{topic=\"%s\"}";
    return ShownMetrics.on(page(node, "/metrics"))
        .getOrDefault(series.formatted(name, topic.name()), 0.0)
        .intValue();
  }

  /** Waits for a line of the log with these words, and until health and the console show it. */
  String awaitTold(String words) {
    Await.until("a node logs " + words, () -> !log.containing(words).isEmpty());
    AtomicReference<StockTool> health = new AtomicReference<>();
    Await.until(
        "health shows " + words,
        () -> health.updateAndGet(last -> health()).output().contains(words));
    assertEquals(1, health.get().exitCode());
    Await.until("the console shows " + words, () -> page(1, "/api/cluster").contains(words));
    return log.containing(words).get(0);
  }

  static void awaitHealth() {
    Await.until("all is well", () -> health().output().contains("All is well."));
  }

  private static StockTool health() {
    return ToolProcess.milena("", "cluster", "health", "-b", cluster.bootstrapServers());
  }

  /** The keys of a topic's objects, finished or not, but without the notes of its log start. */
  static List<String> objectsOf(TieredTopic topic) {
    return server.keys("logs").stream()
        .filter(key -> key.contains("/" + topic.name() + ".") && !key.contains("/start-"))
        .toList();
  }
}
