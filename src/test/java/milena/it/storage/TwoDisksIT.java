package milena.it.storage;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.node.MilenaNode;
import milena.testing.Described;
import milena.testing.Prerequisite;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Two log directories as Kafka's own tools see them, and what is left when one disk is full. */
@Category(Slow.class)
public class TwoDisksIT extends JUnitSuite {
  private static final String LOG_DIRS = "org.apache.kafka.tools.LogDirsCommand";
  private static final String REASSIGN =
      "org.apache.kafka.tools.reassign.ReassignPartitionsCommand";
  private static final int PARTITIONS = 4;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path first;
  private Path second;

  private MilenaNode start() throws Exception {
    first = folder.newFolder("first").toPath();
    second = folder.newFolder("second").toPath();
    return startAgain();
  }

  private MilenaNode startAgain() {
    return MilenaNode.builder()
        .config("log.dirs", first + "," + second)
        .config("metadata.log.dir", first.toString())
        .config("node.id", "1")
        .start();
  }

  private static void create(Admin admin) throws Exception {
    admin
        .createTopics(List.of(new NewTopic("spread", PARTITIONS, (short) 1)))
        .all()
        .get(180, TimeUnit.SECONDS);
  }

  private static String describe(MilenaNode node) {
    return StockTool.kafka(
            LOG_DIRS,
            "--bootstrap-server",
            node.bootstrapServers(),
            "--describe",
            "--broker-list",
            "1",
            "--topic-list",
            "spread")
        .succeeded();
  }

  @Test
  public void theToolsShowBothAndMoveBetweenThem() throws Exception {
    MilenaNode node = start();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      create(admin);
      String described = describe(node);
      assertTrue(described, described.contains("\"error\":null,\"logDir\":\"" + first + "\""));
      assertTrue(described, described.contains("\"error\":null,\"logDir\":\"" + second + "\""));
      for (int i = 0; i < PARTITIONS; i++) {
        assertTrue(described, described.contains("\"partition\":\"spread-" + i + "\",\"size\":0"));
      }
      Path plan = folder.newFile("plan.json").toPath();
      Path target = Files.exists(first.resolve("spread-0")) ? second : first;
      Files.writeString(
          plan,
          "{\"version\":1,\"partitions\":[{\"topic\":\"spread\",\"partition\":0,\"replicas\":[1],"
              + "\"log_dirs\":[\""
              + target
              + "\"]}]}");
      String[] arguments = {
        "--bootstrap-server",
        node.bootstrapServers(),
        "--reassignment-json-file",
        plan.toString(),
        "--execute",
        "--replica-alter-log-dirs-throttle",
        "1000000"
      };
      StockTool.kafka(REASSIGN, arguments).printed("Successfully started moving log directory");
      Await.until("it is there", () -> Files.exists(target.resolve("spread-0")));
      Await.until(
          "the tool sees it",
          () ->
              StockTool.kafka(
                      REASSIGN,
                      "--bootstrap-server",
                      node.bootstrapServers(),
                      "--reassignment-json-file",
                      plan.toString(),
                      "--verify")
                  .succeeded()
                  .contains("Reassignment of replica spread-0-1 completed successfully"));
    } finally {
      node.stop();
    }
  }

  @Test
  public void aFullDiskRejectsOnlyItsOwnRecords() throws Exception {
    first = folder.newFolder("first").toPath();
    second = folder.newFolder("second").toPath();
    Prerequisite.require(
        "the right to mount a tmpfs",
        StockTool.run("", List.of("mount", "-t", "tmpfs", "-o", "size=6m", "it", "" + second))
                .exitCode()
            == 0);
    try {
      fillTheSecond();
    } finally {
      StockTool.run("", List.of("umount", "-l", second.toString()));
    }
  }

  @Test
  public void aMoveTakesTheEmptierDiskAndStopsBeforeItFillsIt() throws Exception {
    first = folder.newFolder("first").toPath();
    second = folder.newFolder("second").toPath();
    try {
      for (Path each : List.of(first, second)) {
        Prerequisite.require(
            "the right to mount a tmpfs",
            StockTool.run("", List.of("mount", "-t", "tmpfs", "-o", "size=16m", "it", "" + each))
                    .exitCode()
                == 0);
      }
      moveTooMuch();
    } finally {
      List.of(first, second).forEach(each -> StockTool.run("", List.of("umount", "-l", "" + each)));
    }
  }

  private void moveTooMuch() throws Exception {
    Files.write(first.resolve("other"), new byte[6 << 20]);
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .nodes(1)
                .brokers(1)
                .config(2, "log.dirs", first + "," + second)
                .start();
        Admin admin = Admin.create(cluster.clientProperties());
        KafkaProducer<byte[], byte[]> producer = producer(cluster.clientProperties())) {
      var places = Map.of(0, List.of(1), 1, List.of(2), 2, List.of(2));
      admin.createTopics(List.of(new NewTopic("spread", places))).all().get();
      for (int i = 0; i < 40; i++) {
        send(producer, 0);
      }
      var move = Optional.of(new NewPartitionReassignment(List.of(2)));
      admin.alterPartitionReassignments(Map.of(new TopicPartition("spread", 0), move)).all().get();

      // The reserve of this disk is 2 MiB, and a fetch brings up to 1 MiB.
      Await.until(
          "the copy is at its limit", () -> Files.getFileStore(second).getUsableSpace() <= 4 << 20);
      assertTrue(Files.exists(second.resolve("spread-0")));
      send(producer, 1);
      send(producer, 2);
      assertEquals(List.of(1), partition(admin, 0).isr().stream().map(Node::id).toList());
    }
  }

  private void fillTheSecond() throws Exception {
    MilenaNode node = startAgain();
    String servers = node.bootstrapServers();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers));
        KafkaProducer<byte[], byte[]> producer = producer(Map.of("bootstrap.servers", servers));
        KafkaProducer<byte[], byte[]> impatient =
            producer(
                Map.of(
                    "bootstrap.servers", servers,
                    "delivery.timeout.ms", "3000",
                    "request.timeout.ms", "2000"))) {
      create(admin);
      int onFull = -1;
      int onOther = -1;
      for (int i = 0; i < PARTITIONS; i++) {
        if (Files.exists(second.resolve("spread-" + i))) {
          onFull = i;
        } else {
          onOther = i;
        }
      }
      int full = onFull;
      // A busy machine also lets some records time out.
      Await.until(
          "the disk is full",
          () -> {
            try {
              send(impatient, full);
              return false;
            } catch (ExecutionException rejected) {
              return ToolProcess.milena("", "cluster", "health", "-b", servers)
                  .output()
                  .contains("rejects records for the partitions in " + second);
            }
          });
      for (int i = 0; i < 10; i++) {
        send(producer, onOther);
      }
      assertEquals(1, partition(admin, full).leader().id());
      assertEquals(1, partition(admin, onOther).leader().id());
      assertEquals(
          10L,
          admin
              .listOffsets(Map.of(new TopicPartition("spread", onOther), OffsetSpec.latest()))
              .all()
              .get(180, TimeUnit.SECONDS)
              .get(new TopicPartition("spread", onOther))
              .offset());
    } finally {
      node.kill();
    }
  }

  private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> config) {
    return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private static TopicPartitionInfo partition(Admin admin, int partition) throws Exception {
    return Described.partition(admin, new TopicPartition("spread", partition));
  }

  private static void send(KafkaProducer<byte[], byte[]> producer, int partition) throws Exception {
    producer
        .send(new ProducerRecord<>("spread", partition, null, new byte[500_000]))
        .get(180, TimeUnit.SECONDS);
  }
}
