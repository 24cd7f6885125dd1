package milena.chaos;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import milena.chaos.process.Loopback;
import milena.chaos.process.ProcessCluster;
import milena.chaos.process.SlowDisk;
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
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Assert;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.runner.RunWith;
import org.scalatestplus.junit.JUnitSuite;

/** The fsyncs of the metadata log are slow on all controllers, and then hang on one. */
@RunWith(SideBySide.class)
@Category(Slow.class)
public class HungDiskIT extends JUnitSuite {
  @Test
  public void aHungControllerIsReplacedFencedAndReported() throws Exception {
    Prerequisite.require("Linux and gcc", SlowDisk.isPossible());
    try (ProcessCluster cluster = threeNodes();
        Admin admin = cluster.admin()) {
      cluster.startAll();
      cluster.nodes().forEach(node -> node.disk().delay(SlowDisk.METADATA, 700));
      create(admin, "slow");
      cluster.nodes().forEach(node -> node.disk().repair());
      awaitHealth(cluster.bootstrapServers(), "All is well");

      hang(cluster, leader(admin));
      hang(cluster, 1 + leader(admin) % 3);
      assertEquals(List.of(), cluster.nodes().stream().filter(node -> !node.isAlive()).toList());
    }
  }

  @Test
  public void votersWithSlowDisksElectAControllerAtStartupAndAfterACrash() throws Exception {
    Prerequisite.require("Linux and gcc", SlowDisk.isPossible());
    try (ProcessCluster cluster = threeNodes()) {
      cluster.nodes().forEach(node -> node.disk().delay(SlowDisk.METADATA, 300));
      cluster.startAll();
      int leader;
      try (Admin admin = cluster.admin()) {
        leader = leader(admin);
      }
      cluster.node(leader).kill();
      try (Admin admin =
          Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServersBut(leader)))) {
        create(admin, "after-the-election");
      }
    }
  }

  private static ProcessCluster threeNodes() throws IOException {
    Path home = Path.of(System.getProperty("chaos.home", "target/chaos")).toAbsolutePath();
    home = Files.createTempDirectory(Files.createDirectories(home), "hung-");
    return new ProcessCluster(3, new Loopback(home), home, Map.of());
  }

  private static void hang(ProcessCluster cluster, int id) throws Exception {
    String others = cluster.bootstrapServersBut(id);
    String own = cluster.bootstrapServers().split(",")[id - 1];
    String topic = "led-by-" + id + "-" + System.nanoTime();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", own))) {
      admin
          .createTopics(
              List.of(new NewTopic(topic, Map.of(0, List.of(id, 1 + id % 3, 1 + (id + 1) % 3)))))
          .all()
          .get();
    }
    send(own, topic, "all");
    cluster.node(id).disk().hang(SlowDisk.METADATA);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", others))) {
      String whileIdle = health(others);
      assertFalse(whileIdle, whileIdle.contains("All is well"));
      create(admin, "without-" + id + "-" + System.nanoTime());
      Await.until("it is fenced", () -> admin.describeCluster().nodes().get().size() == 2);
      assertNotEquals(id, leader(admin));
      assertTrue(ProcessCluster.await(60, () -> cluster.node(id).hasSaid("made no progress")));
    }
    // The broker still takes itself for the leader, and would later truncate what it accepts.
    Assert.assertThrows(ExecutionException.class, () -> send(own, topic, "1"));
    send(others, topic, "all");
    assertNotEquals("an outdated end offset", OptionalLong.of(1), endOffset(own, topic));
    cluster.node(id).disk().repair();
    awaitHealth(others, "All is well");
  }

  /** Doesn't wait for the response, which may come from the broker with the frozen metadata. */
  private static void create(Admin admin, String topic) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 3, (short) 2)));
    Await.until("the topic exists", () -> admin.listTopics().names().get().contains(topic));
  }

  private static int leader(Admin admin) throws Exception {
    return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
  }

  private static void awaitHealth(String servers, String text) throws Exception {
    Await.until(text, () -> health(servers).contains(text));
  }

  private static String health(String servers) {
    return ToolProcess.milena("", "cluster", "health", "-b", servers).output();
  }

  private static void send(String servers, String topic, String acks) throws Exception {
    Map<String, Object> properties =
        Map.of(
            "bootstrap.servers",
            servers,
            "acks",
            acks,
            "request.timeout.ms",
            2_000,
            "retries",
            acks.equals("1") ? 0 : Integer.MAX_VALUE);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(topic, "value")).get();
    }
  }

  /** Empty if no broker tells it soon. */
  private static OptionalLong endOffset(String server, String topic) {
    TopicPartition partition = new TopicPartition(topic, 0);
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", server),
            new StringDeserializer(),
            new StringDeserializer())) {
      return OptionalLong.of(
          consumer.endOffsets(List.of(partition), Duration.ofSeconds(2)).get(partition));
    } catch (TimeoutException e) {
      return OptionalLong.empty();
    }
  }
}
