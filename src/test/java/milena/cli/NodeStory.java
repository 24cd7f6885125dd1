package milena.cli;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotNull;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import milena.backup.node.Restore;
import milena.backup.restore.BackupDirectory;
import milena.broker.raft.ImportedLog;
import milena.broker.raft.StoredMetadata;
import milena.common.config.LogConfig;
import milena.encryption.runtime.KeyFile;
import milena.log.PartitionLog;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.journal.JournalReplay;
import milena.metadata.kafka.KafkaCluster;
import milena.node.KafkaImport;
import milena.node.MilenaNode;
import milena.power.Disk;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Assert;

/** What a whole node and the commands promise. What they have answered outlasts a loss of power. */
public final class NodeStory {
  private static final TopicPartition NAME = new TopicPartition("orders", 0);
  private static final String KEY = "shop-1";
  private static final int RECORDS = 3;
  private static final String KAFKAS_LOG = "__cluster_metadata-0";

  private NodeStory() {}

  /**
   * A node that flushes each record is filled and backed up with a new key, and the backup is
   * restored.
   */
  public static void served(Disk disk, Random random) throws Exception {
    Path backup = disk.root().resolve("backup");
    Path keys = disk.root().resolve("keys");
    assertEquals(0, Main.run("keys", "new", KEY, "--key-file", keys.toString()));
    disk.promise(
        "the time after a new key",
        root ->
            assertNotNull("the key is lost", KeyFile.read(root.resolve("keys")).keys().get(KEY)));
    try (MilenaNode node =
        MilenaNode.builder()
            .config("log.flush.interval.messages", "1")
            .config("offsets.topic.num.partitions", "1")
            .dataDir(disk.root().resolve("data"))
            .start()) {
      Map<String, Object> settings = Map.of("bootstrap.servers", node.bootstrapServers());
      try (var producer =
              new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
          Admin admin = Admin.create(settings)) {
        for (int i = 0; i < RECORDS; i++) {
          long end = producer.send(new ProducerRecord<>(NAME.topic(), "paid")).get().offset() + 1;
          disk.promise(
              "the time after a record", root -> requireNode(root.resolve("data"), 0, end));
        }
        admin.deleteRecords(Map.of(NAME, RecordsToDelete.beforeOffset(1))).all().get();
      }
      disk.promise("a backup", root -> requireNode(root.resolve("data"), 1, RECORDS));
      assertEquals(
          0,
          Main.run(
              "backup",
              backup.toString(),
              "--bootstrap",
              node.bootstrapServers(),
              "--key",
              KEY,
              "--key-file",
              keys.toString()));
      disk.promise("the time after a backup", root -> requireBackup(root.resolve("backup")));
    }
    new Restore(
            settings(disk.root(), "restored", "1@127.0.0.1:1"),
            Map.of(),
            List.of(),
            new Restore.Operator(false, Assert::fail, line -> {}))
        .fromBackup(backup);
    disk.promise(
        "the time after a restore", root -> requireNode(root.resolve("restored"), 1, RECORDS));
  }

  /**
   * One of Kafka's three controllers is taken over. It has Kafka's metadata log, or a whole one.
   */
  public static void imported(Disk disk, Random random) throws Exception {
    Path data = disk.root().resolve("data");
    Path log = Files.createDirectories(data.resolve(KAFKAS_LOG)).resolve("0".repeat(20) + ".log");
    try (InputStream records = KafkaCluster.class.getResourceAsStream("records.log")) {
      Files.copy(records, log);
    }
    Files.createFile(data.resolve(".kafka_cleanshutdown"));
    Files.writeString(
        data.resolve("meta.properties"),
        "version=1\ncluster.id=a\ndirectory.id=AAAAAAAAAAcAAAAAAAAAAQ\nnode.id=1\n");
    Path settings = settings(disk.root(), "data", "1@127.0.0.1:1,2@127.0.0.1:2,3@127.0.0.1:3");
    disk.settle();
    disk.promise(
        "an import",
        root -> {
          if (!Files.exists(root.resolve("data").resolve(KAFKAS_LOG))) {
            requireImported(root.resolve("data"));
          }
        });
    try (KafkaImport found = KafkaImport.open(settings, Map.of())) {
      found.run();
    }
    disk.promise("the time after an import", root -> requireImported(root.resolve("data")));
  }

  private static Path settings(Path root, String directory, String voters) throws IOException {
    return Files.write(
        root.resolve("server.properties"),
        List.of(
            "process.roles=broker,controller",
            "node.id=1",
            "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:1",
            "controller.listener.names=CONTROLLER",
            "controller.quorum.voters=" + voters,
            "log.dirs=" + root.resolve(directory)));
  }

  private static void requireImported(Path data) throws IOException {
    assertTrue("Kafka's log is in the way", Files.notExists(data.resolve(KAFKAS_LOG)));
    assertNotNull(StoredMetadata.read(data).topic(NAME.topic()));
    assertTrue(ImportedLog.find(data).isPresent());
  }

  private static void requireBackup(Path backup) throws IOException {
    assertNotNull(BackupDirectory.image(backup).topic(NAME.topic()));
    requireRecords(backup, 1, RECORDS);
    assertTrue("the next backup takes it for plain", Files.size(backup.resolve("key.id")) > 0);
    try (LogDirectory directory = LogDirectory.open(backup)) {
      assertTrue("the backup counts as unfinished", directory.wasStoppedCleanly());
    }
  }

  private static void requireNode(Path data, long start, long end) throws IOException {
    assertNotNull("the topic is lost", StoredMetadata.read(data).topic(NAME.topic()));
    requireRecords(data, start, end);
  }

  private static void requireRecords(Path data, long start, long end) throws IOException {
    try (LogDirectory directory = LogDirectory.open(data)) {
      JournalReplay.run(directory);
      long savedStart = directory.readCheckpoint(Checkpoint.LOG_START).getOrDefault(NAME, 0L);
      assertTrue("deleted records are back", savedStart >= start);
      var found = directory.partitions().stream().filter(each -> each.name().equals(NAME));
      var dir = found.findAny().orElseThrow();
      var unknown = new PartitionLog.OpenOptions(0, 0, 0, false, Integer.MAX_VALUE);
      try (PartitionLog log =
          PartitionLog.open(dir.path(), NAME, dir.topicId(), LogConfig.DEFAULT, unknown, 0)) {
        assertTrue("records are lost", log.logEndOffset() >= end);
      }
    }
  }
}
