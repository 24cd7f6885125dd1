package milena.chaos;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import milena.chaos.process.Namespaces;
import milena.chaos.process.ProcessCluster;
import milena.it.fixture.Await;
import milena.it.fixture.ToolProcess;
import milena.testing.Prerequisite;
import milena.testing.SideBySide;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.runner.RunWith;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Clients can reach a broker that other nodes can't. No timeout of a request and no lag limit
 * expires during these tests, so only the brokers can end a wait.
 */
@RunWith(SideBySide.class)
@Category(Slow.class)
public class HalfBrokenIT extends JUnitSuite {
  private static final String TOPIC = "t";
  private static final int NODES = 3;
  private static final int NEVER_MS = 900_000;

  /** The ids of a client of each kind hash to a partition that each broker leads. */
  private static final List<String> IDS = List.of("a", "b", "c");

  private final List<KafkaProducer<String, String>> producers = new ArrayList<>();
  private final List<KafkaConsumer<String, String>> consumers = new ArrayList<>();
  private Namespaces network;
  private ProcessCluster cluster;

  @Before
  public void start() throws Exception {
    Prerequisite.require("network namespaces", Namespaces.possible());
    Path home = Path.of(System.getProperty("chaos.home", "target/chaos")).toAbsolutePath();
    home = Files.createTempDirectory(Files.createDirectories(home), "half-");
    network = Namespaces.create(NODES, home, 256);
    Map<String, String> settings =
        Map.of(
            "replica.lag.time.max.ms", "" + NEVER_MS,
            "replica.socket.timeout.ms", "" + NEVER_MS,
            "offsets.topic.num.partitions", "" + NODES,
            "transaction.state.log.num.partitions", "" + NODES);
    cluster = new ProcessCluster(NODES, network, home, settings);
    cluster.startAll();
  }

  @After
  public void stop() {
    producers.forEach(each -> each.close(Duration.ZERO));
    consumers.forEach(KafkaConsumer::close);
    if (cluster != null) {
      cluster.close();
      network.close();
    }
  }

  @Test
  public void transactionsAndGroupsMoveAwayFromACutLinkAndFromAnIsolatedBroker() throws Exception {
    try (Admin admin = cluster.admin()) {
      admin.createTopics(List.of(new NewTopic(TOPIC, NODES, (short) NODES))).all().get();
      IDS.forEach(this::connect);
      exchange("before");
      int controller = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
      int first = 1 + controller % NODES;
      int second = 1 + first % NODES;

      links(first, List.of(second), network::cut);
      exchange("with a cut link");
      awaitHealth("Replication between it and other brokers");
      links(first, List.of(second), network::heal);
      awaitHealth("All is well");
      admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
      exchange("after the repair");

      links(second, List.of(first, controller), network::cut);
      exchange("with an isolated broker");
      assertFalse(cluster.node(controller).hasSaid("Disconnecting all clients"));
      assertTrue(cluster.node(second).hasSaid("Disconnecting all clients"));
      links(second, List.of(first, controller), network::heal);
    }
  }

  /** The controller hears its heartbeats, so it is never fenced, but no response reaches it. */
  @Test
  public void aLeaderThatCanOnlyConnectToTheControllersHandsOver() throws Exception {
    try (Admin admin = cluster.admin()) {
      int controller = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
      int leader = 1 + controller % NODES;
      int other = 1 + leader % NODES;
      var replicas = Map.of(0, List.of(leader, other, controller));
      admin.createTopics(List.of(new NewTopic(TOPIC, replicas))).all().get();
      Map<String, Object> config = Map.of("bootstrap.servers", cluster.bootstrapServers());
      var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
      producers.add(producer);
      producer.send(new ProducerRecord<>(TOPIC, "before")).get();

      for (int node : List.of(controller, other)) {
        network.block(node, leader, cluster.brokerPort(leader));
        network.block(node, leader, cluster.controllerPort(leader));
        network.block(leader, node, cluster.brokerPort(node));
      }
      assertEquals(1, producer.send(new ProducerRecord<>(TOPIC, "after")).get().offset());
    }
  }

  private static void links(int node, List<Integer> others, BiConsumer<Integer, Integer> change) {
    for (int other : others) {
      change.accept(node, other);
      change.accept(other, node);
    }
  }

  private void connect(String id) {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", cluster.bootstrapServers());
    config.put("request.timeout.ms", NEVER_MS);
    config.put("metadata.max.age.ms", NEVER_MS);
    config.put("delivery.timeout.ms", 2 * NEVER_MS);
    config.put("max.block.ms", NEVER_MS);
    config.put("transactional.id", id);
    config.put("transaction.timeout.ms", NEVER_MS);
    config.put("group.id", id);
    config.put("auto.offset.reset", "earliest");
    config.put("enable.auto.commit", false);
    config.put("isolation.level", "read_committed");
    producers.add(new KafkaProducer<>(config, new StringSerializer(), new StringSerializer()));
    producers.get(producers.size() - 1).initTransactions();
    consumers.add(new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer()));
    consumers.get(consumers.size() - 1).subscribe(List.of(TOPIC));
  }

  /** Each producer commits a transaction on all partitions, which each group reads and commits. */
  private void exchange(String value) {
    List<CompletableFuture<Void>> commits = new ArrayList<>();
    for (KafkaProducer<String, String> producer : producers) {
      commits.add(
          CompletableFuture.runAsync(
              () -> {
                producer.beginTransaction();
                IntStream.range(0, NODES)
                    .forEach(each -> producer.send(new ProducerRecord<>(TOPIC, each, null, value)));
                producer.commitTransaction();
              },
              task -> new Thread(task).start()));
    }
    Await.until(
        "the transactions end " + value,
        () -> commits.stream().allMatch(CompletableFuture::isDone));
    commits.forEach(CompletableFuture::join);
    for (KafkaConsumer<String, String> consumer : consumers) {
      Set<String> read = new TreeSet<>();
      Await.until(
          "the records are read " + value,
          () -> {
            for (var record : consumer.poll(Duration.ofMillis(100))) {
              assertEquals(value, record.value());
              read.add(record.partition() + "@" + record.offset());
            }
            return read.size() == NODES * producers.size();
          });
      consumer.commitSync(Await.LIMIT);
    }
  }

  private void awaitHealth(String text) {
    Await.until(
        text,
        () ->
            ToolProcess.milena("", "cluster", "health", "-b", cluster.bootstrapServers())
                .output()
                .contains(text));
  }
}
