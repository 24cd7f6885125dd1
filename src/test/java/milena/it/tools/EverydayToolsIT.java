package milena.it.tools;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import milena.it.fixture.Await;
import milena.it.fixture.Installed;
import milena.it.fixture.StockTool;
import milena.it.fixture.TestBroker;
import milena.it.fixture.ToolProcess;
import milena.node.FreePorts;
import milena.node.MilenaNode;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Offsets of groups, units, profiles, completion and closed ports, as a user meets them. */
@Category(Slow.class)
public class EverydayToolsIT extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static MilenaNode node;

  @BeforeClass
  public static void start() throws Exception {
    node =
        MilenaNode.builder()
            .dataDir(FILES.newFolder("data").toPath())
            .config("offsets.topic.num.partitions", "1")
            .config("group.initial.rebalance.delay.ms", "0")
            .config("auto.create.topics.enable", "false")
            .start();
    for (String topic : List.of("orders", "other")) {
      run("topics create " + topic + " -p 1").succeeded();
      run("produce " + topic + " a b c d e").succeeded();
    }
  }

  @AfterClass
  public static void stop() {
    node.close();
  }

  @Test
  public void aResetNamesTheMembersThatPreventIt() {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            node.bootstrapServers(),
            "group.id",
            "busy",
            "client.id",
            "worker-7");
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      Await.until(
          "it has joined",
          () -> consumer.poll(Duration.ofMillis(50)).isEmpty() && !consumer.assignment().isEmpty());
      consumer.position(consumer.assignment().iterator().next());
      consumer.commitSync();
      assertSaid(run("groups reset-offsets busy --to 0"), 0, "worker-7 on 127.0.0.1");
      assertSaid(run("groups reset-offsets busy --to 0 --execute"), 1, "worker-7 on 127.0.0.1");
      assertSaid(run("groups delete-offsets busy -t orders"), 1, "subscribed");
    }
  }

  @Test
  public void aResetWarnsOfLikelyMistakes() throws IOException {
    assertSaid(run("groups describe biling"), 1, "There is no group biling.");
    assertSaid(run("groups reset-offsets biling -t orders --to 1 --execute"), 0, "biling is new");
    assertEquals("[]", json("groups reset-offsets biling --to 2").get("warnings").toString());
    assertSaid(
        run("groups reset-offsets biling --to 1798736818204"), 0, "beyond the end of orders-0");
    assertSaid(
        run("groups reset-offsets biling --to 2999-01-01T18:00:00+01:00"),
        0,
        "No record is that new");
  }

  @Test
  public void kafkasOptionsResetOffsets() throws IOException {
    run("groups --reset-offsets --group kafkas --topic orders --to-offset 2 --execute").succeeded();
    String reset = "groups --reset-offsets --group kafkas --all-topics --dry-run ";
    for (var each :
        Map.of(
                "--to-earliest",
                0,
                "--to-latest",
                5,
                "--shift-by -1",
                1,
                "--by-duration P1D",
                0,
                "--to-datetime 2020-01-01T00:00:00.000",
                0)
            .entrySet()) {
      assertEquals(
          each.getKey(),
          (int) each.getValue(),
          json(reset + each.getKey()).at("/partitions/0/to").asInt(-1));
    }
    assertSaid(run(reset + "--to-latest --execute"), 2, "not both");
  }

  @Test
  public void offsetsAreCopiedAndDeletedAndTheListShowsTheLag() throws IOException {
    run("groups reset-offsets blue -t orders -t other --to 1 --execute").succeeded();
    run("groups copy-offsets blue green").printed("Nothing was changed");
    assertSaid(run("groups copy-offsets green blue --execute"), 1, "There is no group green.");
    run("groups copy-offsets blue green --execute").succeeded();
    assertEquals(8, lag("green"));
    assertSaid(run("groups delete-offsets green"), 2, "--topic");
    StockTool deleted = run("groups delete-offsets green -t other");
    deleted.printed("Deleted the offsets of green in other-0.");
    assertEquals("Cluster: " + node.bootstrapServers(), deleted.errors().strip());
    assertEquals(List.of(8, 4), List.of(lag("blue"), lag("green")));
    assertSaid(
        run("groups copy-offsets green teal -t orders -t other"),
        0,
        "no committed offset in other-0");
    assertSaid(run("groups delete-offsets green -t other"), 1, "no committed offsets in other");
  }

  /** Kafka Streams stores its stream time there. */
  @Test
  public void copiedOffsetsKeepTheirMetadata() throws Exception {
    var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(2, "AgAAAZ"));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      admin.alterConsumerGroupOffsets("app", offsets).all().get();
      run("groups copy-offsets app app-v2 --execute").succeeded();
      assertEquals(
          offsets, admin.listConsumerGroupOffsets("app-v2").partitionsToOffsetAndMetadata().get());
    }
  }

  @Test
  public void aTopicThatNoBrokerWillCreateIsReportedWithoutWaiting() {
    assertSaid(
        run("produce missing x"),
        1,
        "There is no topic missing, and auto.create.topics.enable is false");
  }

  @Test
  public void aPartitionWithoutALeaderIsNamed() throws Exception {
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .nodes(1)
                .brokers(1)
                .config("milena.http.listener", "127.0.0.1:0")
                .config("milena.http.write", "true")
                .config("offsets.topic.num.partitions", "1")
                .config("offsets.topic.replication.factor", "1")
                .config("group.initial.rebalance.delay.ms", "0")
                .start();
        Admin admin = Admin.create(cluster.clientProperties())) {
      // The node that stays up is the controller and the coordinator.
      int up = 1;
      int down = 2;
      cluster.stopNode(down);
      admin.listConsumerGroupOffsets("blue").all().get();
      cluster.startNode(down);
      admin
          .createTopics(List.of(new NewTopic("split", Map.of(0, List.of(up), 1, List.of(down)))))
          .all()
          .get();
      Function<String, StockTool> run =
          command ->
              ToolProcess.milena(
                  "", (command + " -b " + cluster.node(up).bootstrapServers()).split(" "));
      run.apply("groups reset-offsets blue -t split --to 0 --execute").succeeded();
      cluster.stopNode(down);
      for (String command :
          List.of(
              "consume split",
              "consume split -g red",
              "groups copy-offsets blue green",
              "produce split x -p 1")) {
        assertSaid(run.apply(command + " --timeout 2"), 1, "no leader for split-1.");
      }
      run.apply("consume split -p 0").succeeded();

      // The console commits given offsets without their leader.
      String origin = "http://127.0.0.1:" + cluster.node(up).httpAddress().orElseThrow().getPort();
      HttpRequest reset =
          HttpRequest.newBuilder(URI.create(origin + "/api/group/reset?name=blue"))
              .header("Origin", origin)
              .POST(
                  BodyPublishers.ofString(
                      "{\"moves\":[{\"topic\":\"split\",\"partition\":1,\"to\":7}]}"))
              .build();
      String response = HttpClient.newHttpClient().send(reset, BodyHandlers.ofString()).body();
      var committed = admin.listConsumerGroupOffsets("blue").partitionsToOffsetAndMetadata().get();
      assertEquals(response, 7, committed.get(new TopicPartition("split", 1)).offset());
    }
  }

  @Test
  public void producingEndsWhenNoControllerGivesOutProducerIds() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().nodes(1).brokers(1).start();
        Admin admin = Admin.create(cluster.clientProperties())) {
      admin.createTopics(List.of(new NewTopic("alone", Map.of(0, List.of(2))))).all().get();
      String rest = " -b " + cluster.node(2).bootstrapServers();
      ToolProcess.milena("", ("produce alone x --acks 1" + rest).split(" ")).succeeded();
      cluster.stopNode(1);
      for (String command :
          List.of("produce alone y --timeout 2", "perf produce alone --timeout 2")) {
        assertSaid(
            ToolProcess.milena("", (command + rest).split(" ")), 1, "may have no controller");
      }
    }
  }

  @Test
  public void producingRetriesARequestWithoutAResponseWithinItsTimeout() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().nodes(1).topic("hung", 1).start()) {
      cluster.faults().slowPartition("hung", 0, Duration.ofHours(1));
      String command = "produce hung x --timeout 15 -b " + cluster.bootstrapServers();
      var result = CompletableFuture.supplyAsync(() -> ToolProcess.milena("", command.split(" ")));
      cluster.contents().awaitRecords("hung", 1);
      // Once the partition has taken another record, the first response is delayed for good.
      try (var other =
          new KafkaProducer<>(
              Map.of("bootstrap.servers", cluster.bootstrapServers(), "acks", "0"),
              new StringSerializer(),
              new StringSerializer())) {
        other.send(new ProducerRecord<>("hung", "y"));
      }
      cluster.contents().awaitRecords("hung", 2);
      cluster.faults().slowPartition("hung", 0, Duration.ZERO);
      result.get().succeeded();
      assertEquals(2, cluster.contents().records("hung").size());
    }
  }

  private static int lag(String group) throws IOException {
    for (JsonNode row : json("groups list")) {
      if (row.get("group").asText().equals(group)) {
        return row.get("lag").asInt(-1);
      }
    }
    throw new AssertionError(group + " is not listed");
  }

  @Test
  public void aDescriptionHasOffsetsAndSizes() throws IOException {
    JsonNode partition = json("topics describe orders").at("/0/partitions/0");
    assertEquals(0, partition.get("start_offset").asInt(-1));
    assertEquals(5, partition.get("end_offset").asInt());
    assertTrue(partition.toString(), partition.get("size_bytes").asInt() > 60);
  }

  @Test
  public void settingsTakeUnits() throws IOException {
    assertEquals(
        5_000_000,
        json("quotas set --user ann producer_byte_rate=5MB").at("/set/producer_byte_rate").asInt());
    run("topics create sized --config retention.ms=7d").succeeded();
    run("topics alter sized --config segment.ms=1h").succeeded();
    run("configs set topic sized retention.bytes=10GiB").succeeded();
    assertSaid(run("configs set topic sized retention.bytes=7d"), 2, "a size takes");
    Await.until(
        "the last change is there",
        () -> run("topics describe sized").output().contains("10737418240"));
    run("topics describe sized").printed("retention.ms = 604800000", "segment.ms = 3600000");
  }

  @Test
  public void aClosedPortIsReportedWithoutWaitingForTheTimeout() throws IOException {
    String closed = "127.0.0.1:" + FreePorts.some(1).get(0);
    Path tls = Files.writeString(FILES.newFile().toPath(), "security.protocol=SSL");
    for (String command :
        List.of(
            "topics list",
            "topics list --client-config " + tls,
            "produce t x",
            "consume t",
            "groups describe g",
            "cluster health",
            "balancer status",
            "mirror describe",
            "perf latency t")) {
      StockTool failed = ToolProcess.milena("", (command + " -b " + closed).split(" "));
      assertSaid(failed, 1, "Can't connect to " + closed);
    }
  }

  @Test
  public void waitingForAClosedPortIsAnnounced() throws IOException {
    String closed = "127.0.0.1:" + FreePorts.some(1).get(0);
    StockTool failed = ToolProcess.milena("", "topics", "list", "-b", closed, "--timeout", "2");
    assertSaid(failed, 1, "Waiting up to 2 seconds.");
    assertEquals("", run("topics list --timeout 60").errors());
  }

  @Test
  public void theCurrentProfileIsUsedAndNamed() throws IOException {
    String registry = "127.0.0.1:" + FreePorts.some(1).get(0);
    run("topics create doomed").succeeded();
    StockTool session =
        shell(
            "bash",
            """
            set -e
            milena profiles create prod -b %s --registry http://ann:secret@%s
            milena profiles use prod
            milena profiles list
            milena topic delete doomed
            ! milena schemas delete gone
            milena profiles delete prod
            """
                .formatted(node.bootstrapServers(), registry));
    session.printed("Deleted doomed.", "true");
    assertSaid(
        session, 0, "Cluster: " + node.bootstrapServers() + ", from the current profile prod");
    assertSaid(session, 0, "Registry: http://" + registry);
    assertSaid(session, 0, "No profile is current");
    assertFalse(session.toString(), (session.output() + session.errors()).contains("secret"));
  }

  @Test
  public void bashCompletesNamesAndQuotesThem() throws IOException {
    createGroupWithShellSyntax();
    String address = node.bootstrapServers().replace(":", " : ");
    StockTool session =
        shell(
            "bash",
            """
            source <(milena completion)
            tab() { COMP_WORDS=(milena "$@"); COMP_CWORD=$#; _milena; echo "${COMPREPLY[*]}"; }
            tab topics -b %1$s describe o
            tab groups reset-offsets g --bootstrap-server = %1$s --topic = or
            tab configs show -b %1$s group team : ''
            """
                .formatted(address));
    assertEquals(List.of("orders other", "orders", "\\$\\(id\\)"), session.lines());
  }

  @Test
  public void zshCompletesNames() throws IOException {
    Installed.require("zsh", "--version");
    createGroupWithShellSyntax();
    StockTool session =
        shell(
            "zsh",
            """
            compdef() { :; }
            compadd() { print -rl -- ${(P)2}; }
            source <(milena completion)
            words=(milena groups describe -b %s tea); CURRENT=6; _milena
            """
                .formatted(node.bootstrapServers()));
    assertEquals(List.of("team:$(id)"), session.lines());
  }

  private static void createGroupWithShellSyntax() {
    run("groups reset-offsets team:$(id) -t orders --to 0 --execute").succeeded();
  }

  /** Runs a script with {@code milena} on its path, and with profiles of its own. */
  private static StockTool shell(String shell, String script) throws IOException {
    String path =
        "PATH=" + TestBroker.PROJECT.resolve("bin") + File.pathSeparator + System.getenv("PATH");
    String profiles = "XDG_CONFIG_HOME=" + FILES.newFolder();
    return StockTool.run("", List.of("env", path, profiles, shell, "-f", "-c", script));
  }

  private static void assertSaid(StockTool tool, int exitCode, String words) {
    assertEquals(tool.toString(), exitCode, tool.exitCode());
    assertTrue(tool.toString(), tool.errors().contains(words));
  }

  private static JsonNode json(String command) throws IOException {
    return new ObjectMapper().readTree(run(command + " --json").succeeded());
  }

  private static StockTool run(String command) {
    return ToolProcess.milena("", (command + " -b " + node.bootstrapServers()).split(" "));
  }
}
