package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.broker.raft.ImportedLog;
import milena.broker.raft.RaftSettings;
import milena.common.OffsetAndEpoch;
import milena.log.disk.LogDirectory;
import milena.metadata.kafka.KafkaCluster;
import milena.tiering.store.plugin.MemoryMetadata;
import milena.tiering.store.plugin.MemoryStorage;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * What keeps Milena from taking over a node of Apache Kafka, and what a controller brings along.
 */
public class KafkaImportTest extends JUnitSuite {
  private static final String ALONE = "1@127.0.0.1:1";
  private static final String THREE = ALONE + ",2@127.0.0.1:2,3@127.0.0.1:3";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path data;

  @Before
  public void makeData() throws IOException {
    data = folder.getRoot().toPath().resolve("data");
    Files.createDirectories(data.resolve("__cluster_metadata-0"));
    Files.createDirectory(data.resolve("orders-0"));
    Files.createFile(data.resolve(".kafka_cleanshutdown"));
    identify(1);
    putMetadata("records.log");
  }

  private void identify(int node) throws IOException {
    Files.writeString(
        data.resolve("meta.properties"),
        "version=1\ncluster.id=a\ndirectory.id=AAAAAAAAAAcAAAAAAAAAAQ\nnode.id=" + node + "\n");
  }

  private void putMetadata(String name) throws IOException {
    Path log = data.resolve("__cluster_metadata-0/00000000000000000000.log");
    Files.deleteIfExists(log);
    try (InputStream file = KafkaCluster.class.getResourceAsStream(name)) {
      Files.copy(file, log);
    }
  }

  private KafkaImport open(String voters) {
    return open(voters, Map.of());
  }

  private KafkaImport open(String voters, Map<String, String> settings) {
    Path config = folder.getRoot().toPath().resolve("server.properties");
    try {
      Files.write(
          config,
          List.of(
              "process.roles=broker,controller",
              "node.id=1",
              "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:1",
              "controller.listener.names=CONTROLLER",
              "controller.quorum.voters=" + voters,
              "log.dirs=" + data));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return KafkaImport.open(config, settings);
  }

  @Test
  public void obstaclesAreNamedWithWhatToDo() throws IOException {
    try (KafkaImport found = open(ALONE)) {
      assertEquals(List.of(), found.obstacles());
    }
    Files.delete(data.resolve(".kafka_cleanshutdown"));
    Files.write(data.resolve("orders-0/00000000000000000000.log"), new byte[100]);
    putMetadata("unfinished.log");
    try (KafkaImport found = open(ALONE)) {
      assertObstacles(
          found,
          "was not closed cleanly: start Kafka once more",
          "Replicas of orders are being moved",
          "orders-0 has records in the format of Kafka 0.10",
          "tiered has segments in tiered storage, which only Kafka's plugins can read");
      rejects(found::run, "was not closed cleanly");
    }
    assertFalse(Files.exists(data.resolve(RaftSettings.DIRECTORY)));
  }

  @Test
  public void aTieredTopicNeedsPlugInsThatCanBeLoaded() throws IOException {
    putMetadata("unfinished.log");
    String moves = "Replicas of orders are being moved";
    try (KafkaImport found = open(ALONE, Map.of("milena.tier.store", "" + folder.newFolder()))) {
      assertObstacles(found, moves, "and don't set milena.tier.store");
    }
    try (KafkaImport found = open(ALONE, plugIn("com.example.Store"))) {
      assertObstacles(found, "there is no RemoteStorageManager named com.example.Store", moves);
    }
    try (KafkaImport found = open(ALONE, plugIn(MemoryStorage.class.getName()))) {
      assertObstacles(found, moves);
    }
  }

  private static Map<String, String> plugIn(String name) {
    return Map.of(
        "remote.log.storage.system.enable",
        "true",
        "remote.log.storage.manager.class.name",
        name,
        "remote.log.metadata.manager.class.name",
        MemoryMetadata.class.getName());
  }

  private static void assertObstacles(KafkaImport found, String... parts) {
    assertEquals(found.obstacles().toString(), parts.length, found.obstacles().size());
    for (int i = 0; i < parts.length; i++) {
      String said = found.obstacles().get(i);
      assertTrue(said, said.contains(parts[i]));
    }
  }

  @Test
  public void whatIsNotThisNodesIsRejected() throws IOException {
    identify(2);
    rejects(() -> open(ALONE), "belongs to node 2, and node.id is 1");
    identify(1);
    try (LogDirectory running = LogDirectory.open(data)) {
      assertEquals(data, running.path());
      rejects(() -> open(ALONE), "is in use: stop the node first");
    }
    Files.delete(data.resolve("__cluster_metadata-0/00000000000000000000.log"));
    rejects(() -> open(ALONE), "There is no metadata log of Apache Kafka");
    Files.delete(data.resolve("meta.properties"));
    rejects(() -> open(ALONE), "holds no data of Apache Kafka");
  }

  /** Which of them counts is settled when all have started. */
  @Test
  public void eachOfSeveralControllersBringsItsMetadata() throws IOException {
    try (KafkaImport found = open(THREE)) {
      found.run();
    }
    ImportedLog log = ImportedLog.find(data).orElseThrow();
    assertEquals(new OffsetAndEpoch(36, 3), log.end());
    assertEquals(ImportedLog.UNKNOWN, log.founder());
    assertTrue(Files.exists(data.resolve("__cluster_metadata-0.kafka")));
    rejects(() -> open(THREE), "There is no metadata log of Apache Kafka");

    log.settle(2, 1);
    assertEquals(2, ImportedLog.find(data).orElseThrow().founder());
    assertEquals("only that", 1, log.directory().toFile().list().length);
  }

  private static void rejects(org.junit.function.ThrowingRunnable attempt, String why) {
    String said = Assert.assertThrows(CannotStart.class, attempt).getMessage();
    assertTrue(said, said.contains(why));
  }
}
