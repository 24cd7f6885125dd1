package milena.http.console;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import milena.common.Problem;
import milena.common.Problem.Kind;
import milena.common.config.ConfigLayers;
import milena.common.config.LogConfig;
import milena.http.HostNames;
import milena.http.HttpProfile;
import milena.http.HttpServer;
import milena.http.Peer;
import milena.http.Proxies;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What the console answers to a browser, and to those who pretend to be one. */
public class ConsoleTest extends JUnitSuite {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient client = HttpClient.newHttpClient();
  private final FakeCluster cluster = new FakeCluster();
  private HttpServer server;

  @Before
  public void start() throws Exception {
    server =
        HttpServer.bind(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new HostNames(List.of()),
            new Proxies(List.of()),
            HttpProfile.MONITORING);
    serve(false);
  }

  private void serve(boolean mayWrite) {
    server.serve(
        "/", new Console(1, mayWrite, cluster, user -> cluster, FakeCluster.openGate(), Map.of()));
  }

  @After
  public void stop() {
    server.close();
  }

  private String origin() {
    return "http://127.0.0.1:" + server.address().getPort();
  }

  private HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(URI.create(origin() + path));
  }

  private HttpResponse<String> get(String path) throws Exception {
    return client.send(to(path).build(), BodyHandlers.ofString());
  }

  private List<String> topics(String query) throws Exception {
    List<String> names = new ArrayList<>();
    for (JsonNode row : JSON.readTree(get("/api/topics?" + query).body()).path("rows")) {
      names.add(row.path("name").asText());
    }
    return names;
  }

  @Test
  public void topicsAreFilteredSortedAndPagedByTheNode() throws Exception {
    for (int i = 0; i < 120; i++) {
      cluster.create("orders-%03d".formatted(i), new int[1 + i % 5]);
    }
    cluster.create("broken", 1, -1);
    cluster.create("Payments", 1);
    cluster.create("__consumer_offsets", 1);
    cluster.create("secret", 1);
    cluster.forbidden.add("DESCRIBE secret");
    assertEquals(50, topics("").size());
    assertEquals(List.of("orders-118", "orders-119"), topics("page=2&q=orders").subList(18, 20));
    assertEquals(List.of("Payments"), topics("q=PAY"));
    assertEquals(
        List.of("orders-004", "orders-009"), topics("sort=partitions&desc=true").subList(0, 2));
    assertEquals("broken", topics("sort=health").get(0));
    assertEquals(List.of("__consumer_offsets"), topics("internal=true&q=offsets"));
    assertEquals(List.of(), topics("q=secret"));
    assertEquals(404, get("/api/topic?name=secret").statusCode());
    assertEquals(400, get("/api/topics?sort=colour").statusCode());
  }

  @Test
  public void aTopicSaysWhyItCannotBeWritten() throws Exception {
    cluster.create("broken", 1, -1);
    cluster.forbidden.add("WRITE broken");
    JsonNode topic = JSON.readTree(get("/api/topic?name=broken").body());
    assertEquals(
        "No ACL lets you write to this topic. Ask for the operation WRITE.",
        topic.path("unwritable").get(0).asText());
    assertEquals(
        "Partition 1 has no leader. Start broker 2.", topic.path("unwritable").get(1).asText());
  }

  @Test
  public void aTopicNamesAllBrokersThatItMisses() throws Exception {
    cluster.settings = LogConfig.of(Map.of("min.insync.replicas", "2"), ConfigLayers.of(Map.of()));
    cluster.followersAreDown = true;
    cluster.create("late", 1, 2);
    assertEquals(
        "Partitions 0 and 1 have too few replicas in sync: min.insync.replicas is 2, so acks=all is"
            + " rejected. Brokers 1 and 2 are missing.",
        JSON.readTree(get("/api/topic?name=late").body()).path("unwritable").get(0).asText());
  }

  @Test
  public void aTieredTopicShowsWhatIsOnlyInTheStoreAndWhatIsNotCopied() throws Exception {
    cluster.create("orders", 1);
    for (int i = 0; i < 25; i++) {
      cluster.append("orders", 0, i, null, "x");
    }
    assertTrue(JSON.readTree(get("/api/topic?name=orders").body()).path("tiered").isNull());
    cluster.settings =
        LogConfig.of(Map.of("remote.storage.enable", "true"), ConfigLayers.of(Map.of()));
    cluster.localStart = 10;
    cluster.lastStored = 19;
    JsonNode topic = JSON.readTree(get("/api/topic?name=orders").body());
    assertEquals("{\"onlyStored\":10,\"uncopied\":5}", topic.path("tiered").toString());
    assertEquals(topic.path("tiered"), topic.at("/rows/rows/0/tiered"));
  }

  @Test
  public void aTopicShowsItsKeyAndTheLeadersThatLackIt() throws Exception {
    cluster.settings =
        LogConfig.of(Map.of(LogConfig.ENCRYPTION_KEY, "shop-1"), ConfigLayers.of(Map.of()));
    cluster.create("cards", 1);
    JsonNode topic = JSON.readTree(get("/api/topic?name=cards").body());
    assertEquals("shop-1", topic.path("encryptionKey").asText());
    assertEquals(
        "Its key is missing or erased on broker 1. See the key file there.",
        topic.at("/unwritable/0").asText());
  }

  @Test
  public void nothingChangesUnlessTheNodeAllowsItAndTheConsoleAsks() throws Exception {
    cluster.create("orders", 1);
    assertEquals(403, send("/api/topic/records?name=orders", origin()));
    serve(true);
    assertEquals(403, send("/api/topic/records?name=orders", null));
    assertEquals(403, send("/api/topic/records?name=orders", "http://evil.example"));
    assertEquals(403, send("/api/topic/records?name=orders", "null"));
    assertEquals(400, send("/api/topic/records?name=orders", origin())); // the fake takes none
    assertEquals(404, send("/api/topic/records?name=other", origin()));
  }

  private int send(String path, String origin) throws Exception {
    HttpRequest.Builder request = to(path).POST(BodyPublishers.ofString("{\"value\":\"new\"}"));
    if (origin != null) {
      request.header("Origin", origin);
    }
    return client.send(request.build(), BodyHandlers.discarding()).statusCode();
  }

  @Test
  public void withoutALoginForeignNamesAreRejected() {
    Console console =
        new Console(1, true, cluster, user -> cluster, FakeCluster.openGate(), Map.of());
    for (String path : List.of("/", "/api/topics", "/api/live/topics")) {
      assertEquals(path, 421, status(console, path, "foreign.example"));
      assertEquals(path, 200, status(console, path, "broker-2.example"));
    }
  }

  private static int status(Console console, String path, String host) {
    var request =
        new milena.http.HttpRequest(
            "GET",
            path,
            path,
            Map.of(),
            EmptyHttpHeaders.INSTANCE,
            new byte[0],
            new Peer(
                InetAddress.getLoopbackAddress(),
                false,
                false,
                Optional.of(host),
                Optional.empty()));
    return console.respond(request).toCompletableFuture().join().status();
  }

  @Test
  public void settingsNeedTheirOwnPermission() throws Exception {
    serve(true);
    cluster.create("orders", 1);
    assertTrue(get("/api/topics").body().contains("604800000"));
    assertTrue(get("/api/brokers").body().contains("10.0.0.1:9094"));
    cluster.forbidden.addAll(List.of("DESCRIBE_CONFIGS orders", "DESCRIBE_CONFIGS kafka-cluster"));
    JsonNode row = JSON.readTree(get("/api/topics").body()).path("rows").get(0);
    JsonNode page = JSON.readTree(get("/api/topic?name=orders").body());
    for (String setting : List.of("cleanup", "retentionMs", "minInSync")) {
      assertTrue(setting, !row.hasNonNull(setting) && !page.hasNonNull(setting));
    }
    HttpRequest copy =
        to("/api/topics")
            .header("Origin", origin())
            .POST(BodyPublishers.ofString("{\"name\":\"mine\",\"like\":\"orders\"}"))
            .build();
    assertEquals(403, client.send(copy, BodyHandlers.discarding()).statusCode());
    JsonNode broker = JSON.readTree(get("/api/brokers").body()).path("brokers").get(0);
    assertEquals("broker-1.example:9092", broker.path("address").asText());
  }

  @Test
  public void browsersLoadOnlyTheConsolesOwnFiles() throws Exception {
    HttpResponse<String> page = get("/");
    assertTrue(page.body(), page.body().contains("app.js"));
    String policy = page.headers().firstValue("Content-Security-Policy").orElseThrow();
    assertTrue(
        policy, policy.startsWith("default-src 'none'; script-src 'self'; style-src 'self';"));
    for (String wrong : List.of("/none.js", "/%2e%2e/console/app.js", "/milena-defaults.conf")) {
      assertEquals(wrong, 404, get(wrong).statusCode());
    }
  }

  /** Without a majority, the controllers can't take it out of the metadata. */
  @Test
  public void aBrokerThatIsDownLeadsNothing() throws Exception {
    cluster.create("orders", 1, 2);
    cluster.problems.report("down", Problem.down(2, true));
    JsonNode topic = JSON.readTree(get("/api/topic?name=orders").body());
    assertEquals(-1, topic.at("/rows/rows/1/leader").asInt());
    assertEquals("Broker 2 is down.", topic.at("/rows/rows/0/replicas/1/why").asText());
    assertEquals("Partition 1 has no leader. Start broker 2.", topic.at("/unwritable/0").asText());
    JsonNode broker = JSON.readTree(get("/api/brokers").body()).at("/brokers/1");
    assertEquals("down", broker.path("state").asText());
    assertEquals(0, broker.path("leaders").asInt());
  }

  @Test
  public void problemsOfDisksAndClientsNeedPermission() throws Exception {
    cluster.problems.report("client", new Problem(Kind.CLIENT, 1, "ann fails."));
    cluster.problems.report("majority", new Problem(Kind.NO_MAJORITY, -1, "Start more."));
    assertEquals(
        List.of("Start more.", "ann fails."),
        JSON.readTree(get("/api/cluster").body()).findValuesAsText("text"));
    cluster.forbidden.add("DESCRIBE kafka-cluster");
    assertEquals(
        List.of("Start more."), JSON.readTree(get("/api/cluster").body()).findValuesAsText("text"));
  }

  @Test
  public void theStartPageCountsTheTrafficThatItsUserMaySee() {
    AtomicLong nanos = new AtomicLong();
    Traffic traffic = new Traffic(cluster, nanos::get);
    DiskUse disks = new DiskUse(cluster, Runnable::run, nanos::get);
    List.of("calm", "orders", "secret").forEach(name -> cluster.create(name, 1, 2));
    cluster.forbidden.add("DESCRIBE secret");
    cluster.append("orders", 0, 0, null, "earlier");
    assertNull(StartPage.of(cluster, traffic, disks, 0).recordsPerSecond());
    for (int i = 0; i < 10; i++) {
      cluster.append("orders", i % 2, 0, null, "new");
      cluster.append("secret", 0, 0, null, "new");
    }
    nanos.set(TimeUnit.SECONDS.toNanos(2));
    StartPage page = StartPage.of(cluster, traffic, disks, 0);
    assertEquals((Double) 5.0, page.recordsPerSecond());
    assertEquals(
        List.of("orders", "calm"), page.busiest().stream().map(StartPage.Written::name).toList());
  }

  @Test(timeout = 60_000)
  public void livePagesSendEachChange() throws Exception {
    HttpResponse<InputStream> live =
        client.send(to("/api/live/topics").build(), BodyHandlers.ofInputStream());
    try (BufferedReader events =
        new BufferedReader(new InputStreamReader(live.body(), StandardCharsets.UTF_8))) {
      await(events, "\"total\":0");
      cluster.create("orders", 1);
      await(events, "\"total\":1");
      cluster.problems.report(
          "disk", new Problem(Kind.DISK_LOW, 1, "The disk /data is nearly full."));
      await(events, "The disk /data is nearly full.");
    }
  }

  private static void await(BufferedReader events, String text) throws Exception {
    String line = events.readLine();
    while (!line.contains(text)) {
      line = events.readLine();
    }
  }
}
