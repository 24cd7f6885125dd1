package milena.it.restore;

import static milena.it.restore.SingleNode.milena;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.encryption.runtime.TestKeys;
import milena.it.fixture.Await;
import milena.it.fixture.RegistryNode;
import milena.it.fixture.ToolProcess;
import milena.testing.Slow;
import milena.tiering.core.upkeep.SnapshotObject;
import org.apache.kafka.common.Uuid;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A restored registry keeps its ids, and skips those that the lost cluster may have assigned. */
@Category(Slow.class)
public class SchemaRestoreIT extends JUnitSuite {

  private static final String REST = "milena.rest.listener=127.0.0.1:0";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void schemasSurviveARestoreFromABackupAndThenFromEncryptedRemoteStorage()
      throws Exception {
    Path root = folder.getRoot().toPath();
    Path store = folder.newFolder("store").toPath();
    String[] tiered = {
      REST,
      "milena.tier.store=" + store,
      "milena.tier.upkeep.interval.ms=200",
      "milena.encryption.key=shop-1",
      "milena.encryption.key-file="
          + Files.writeString(root.resolve("keys"), "shop-1 = " + TestKeys.base64(1))
    };
    long startMs = System.currentTimeMillis();
    try (SingleNode first = SingleNode.start(SingleNode.config(root, "first", REST))) {
      assertEquals(1, new RegistryNode(first.node()).register("a-value", "A"));
      first.create("a", Map.of());
      ToolProcess.milena("{}", "produce", "a", "--encode", "-b", first.node().bootstrapServers())
          .succeeded();
      first.run("backup", root.resolve("backup"), "--plaintext").succeeded();
    }

    long backupMs = System.currentTimeMillis();
    Await.until("the backup is a second old", () -> System.currentTimeMillis() > backupMs + 1000);
    Path config = SingleNode.config(root, "second", tiered);
    milena("restore", root.resolve("backup"), "--config", config, "--yes").succeeded();
    int idOfB;
    try (SingleNode second = SingleNode.start(config)) {
      assertEquals("{}", second.run("consume", "a").succeeded().strip());
      idOfB = new RegistryNode(second.node()).register("b", "B");
      long maxAgeMs = System.currentTimeMillis() - startMs;
      assertTrue(
          "each second of the backup's age leaves room for 10,000 ids: " + idOfB,
          idOfB > 1_010_002 && idOfB <= 1_000_002 + 10 * maxAgeMs);
      Path cluster = store.resolve(second.admin().describeCluster().clusterId().get());
      Uuid id =
          second
              .admin()
              .describeTopics(List.of("_schemas"))
              .allTopicNames()
              .get()
              .get("_schemas")
              .topicId();
      Await.until("the metadata is uploaded", () -> hasSnapshot(cluster.resolve("metadata"), 0));
      Await.until(
          "all three records are uploaded",
          () -> hasSnapshot(cluster.resolve("_schemas." + id + "/0"), 3));
    }

    config = SingleNode.config(root, "third", tiered);
    milena("restore", store, "--config", config, "--yes").printed("_schemas: the schemas");
    try (SingleNode third = SingleNode.start(config)) {
      RegistryNode registry = new RegistryNode(third.node());
      registry.assertHas(1, "A");
      registry.assertHas(idOfB, "B");
      assertEquals(idOfB + 1_000_001, registry.register("c", "C"));
    }

    config = SingleNode.config(root, "again", REST);
    milena("restore", root.resolve("backup"), "--config", config, "--yes").succeeded();
    try (SingleNode again = SingleNode.start(config)) {
      int id = new RegistryNode(again.node()).register("d", "D");
      assertTrue("a second restore of the backup starts above the first: " + id, id > idOfB);
    }
  }

  private static boolean hasSnapshot(Path directory, long minEnd) {
    String[] names = directory.toFile().list();
    return names != null
        && SnapshotObject.among(List.of(names)).stream().anyMatch(copy -> copy.end() >= minEnd);
  }
}
