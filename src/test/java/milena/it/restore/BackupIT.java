package milena.it.restore;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import milena.it.fixture.Await;
import milena.it.fixture.ToolProcess;
import milena.node.MilenaNode;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A cluster is copied while it runs, and a new one made from the copy. */
@Category(Slow.class)
public class BackupIT extends JUnitSuite {
  private static final Map<String, String> SETTINGS =
      Map.of(
          "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "super.users", "User:ANONYMOUS");

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aRestoredClusterHasTheSameRecordsAtTheSameOffsets() throws Exception {
    Path root = folder.getRoot().toPath();
    String backup = root.resolve("backup").toString();
    Map<String, Object> before;
    String node1 = config(root, "old").toString();
    try (MilenaNode node = node(Path.of(node1)).start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      create(admin);
      write(node, "first");
      ToolProcess.milena("", "backup", backup, "-b", node.bootstrapServers(), "--users-from", node1)
          .printed("Copied 40 new records; 4 topics and 1 groups");
      String rights = PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(backup)));
      assertTrue("others can't read it: " + rights, rights.endsWith("---"));
      write(node, "second");
      admin
          .deleteRecords(Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(3)))
          .all()
          .get();
      // The compacted topic is copied whole.
      ToolProcess.milena("", "backup", backup, "-b", node.bootstrapServers(), "--users-from", node1)
          .printed("Copied 50 new records");
      before = contents(admin, node);
    }
    Path config = config(root, "new");
    ToolProcess.milena("", "restore", backup, "--config", config.toString())
        .printed("Restored 4 topics");
    assertTrue(
        ToolProcess.milena("", "restore", backup, "--config", config.toString())
            .errors()
            .contains("are not empty"));
    try (MilenaNode node = node(config).start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      Map<String, Object> after = contents(admin, node);
      before.forEach((what, was) -> assertEquals(what, was, after.get(what)));
      assertEquals(before.keySet(), after.keySet());
      write(node, "third");
    }
  }

  @Test
  public void aTieredTopicComesBackWholeOnANodeWithoutAStore() throws Exception {
    Path root = folder.getRoot().toPath();
    String backup = root.resolve("backup").toString();
    TopicPartition orders = new TopicPartition("orders", 0);
    Map<String, Object> before;
    try (MilenaNode node =
            node(config(root, "old"))
                .config("milena.tier.store", folder.newFolder().toString())
                .config("remote.log.manager.task.interval.ms", "100")
                .config("log.retention.check.interval.ms", "100")
                .start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      Map<String, String> tiered =
          Map.of("remote.storage.enable", "true", "local.retention.ms", "1");
      admin.createTopics(List.of(new NewTopic("orders", 2, (short) 1).configs(tiered))).all().get();
      write(node, "first");
      Map<TopicPartition, OffsetSpec> onDisk = Map.of(orders, OffsetSpec.earliestLocal());
      Await.until(
          "records have left the disk",
          () -> admin.listOffsets(onDisk).partitionResult(orders).get().offset() > 0);
      ToolProcess.milena("", "backup", backup, "-b", node.bootstrapServers()).printed("40 new");
      before = contents(admin, node);
    }
    Path config = config(root, "new");
    String said = ToolProcess.milena("", "restore", backup, "--config", config.toString()).output();
    try (MilenaNode node = node(config).start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
      Map<String, Object> after = contents(admin, node);
      before.keySet().removeIf(what -> what.startsWith("settings"));
      before.forEach((what, was) -> assertEquals(what, was, after.get(what)));
    }
    assertTrue(said, said.contains("no topic is tiered any more"));
  }

  private static MilenaNode.Builder node(Path config) {
    MilenaNode.Builder builder = MilenaNode.builder().configFile(config);
    SETTINGS.forEach(builder::config);
    return builder;
  }

  private static Path config(Path root, String data) throws IOException {
    return Files.write(
        root.resolve(data + ".properties"),
        List.of(
            "process.roles=broker,controller",
            "node.id=1",
            "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            "controller.listener.names=CONTROLLER",
            "controller.quorum.voters=1@127.0.0.1:0",
            "offsets.topic.replication.factor=1",
            "transaction.state.log.replication.factor=1",
            "transaction.state.log.min.isr=1",
            "log.dirs=" + root.resolve(data) + "," + root.resolve(data + "-too")));
  }

  private static void create(Admin admin) throws Exception {
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.BROKER, ""),
                List.of(
                    new AlterConfigOp(
                        new ConfigEntry("log.cleanup.policy", "compact"),
                        AlterConfigOp.OpType.SET))))
        .all()
        .get();
    admin
        .alterUserScramCredentials(
            List.of(
                new UserScramCredentialUpsertion(
                    "ann", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "secret")))
        .all()
        .get();
    admin
        .createTopics(
            List.of(
                new NewTopic("orders", 2, (short) 1)
                    .configs(Map.of("retention.ms", "-1", "cleanup.policy", "delete")),
                new NewTopic("stamped", 1, (short) 1)
                    .configs(
                        Map.of(
                            "message.timestamp.type", "LogAppendTime",
                            "cleanup.policy", "delete")),
                new NewTopic("compacted", 1, (short) 1)))
        .all()
        .get();
    admin
        .alterConsumerGroupOffsets(
            "classic", Map.of(new TopicPartition("orders", 1), new OffsetAndMetadata(5, "here")))
        .all()
        .get();
  }

  /** Ten records for each partition in a committed transaction, and more in an aborted one. */
  private static void write(MilenaNode node, String text) {
    try (var producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.bootstrapServers(), "transactional.id", "writer"),
            new StringSerializer(),
            new StringSerializer())) {
      producer.initTransactions();
      for (boolean committed : List.of(true, false)) {
        producer.beginTransaction();
        for (int i = 0; i < 10; i++) {
          for (int partition : List.of(0, 1)) {
            producer.send(new ProducerRecord<>("orders", partition, "k", text + i));
          }
          producer.send(new ProducerRecord<>("stamped", "k", text + i));
          producer.send(new ProducerRecord<>("compacted", "k" + i, text + i));
        }
        if (committed) {
          producer.commitTransaction();
        } else {
          producer.flush();
          producer.abortTransaction();
        }
      }
    }
  }

  /** Without aborted records, and where the replicas are. */
  private static Map<String, Object> contents(Admin admin, MilenaNode node) throws Exception {
    Map<String, Object> contents = ClusterContents.of(admin, node.bootstrapServers());
    contents.keySet().removeIf(what -> what.contains("read_uncommitted"));
    contents.remove("replicas");
    return contents;
  }
}
