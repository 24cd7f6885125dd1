package milena.it.restore;

import static milena.it.restore.SingleNode.milena;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.encryption.runtime.TestKeys;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** An operator's mistakes with remote storage: a drill, other settings, a deleted topic. */
@Category(Slow.class)
public class RemoteRestoreSafetyIT extends JUnitSuite {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path root;
  private Path store;

  @Before
  public void haveStorageAndKeys() throws IOException {
    root = folder.getRoot().toPath();
    store = folder.newFolder("store").toPath();
    Files.writeString(root.resolve("keys"), "shop-1 = " + TestKeys.base64(1));
  }

  @Test
  public void aRunningClusterKeepsItsStorageUnlessConfirmedAndGetsItBack() throws Exception {
    try (SingleNode live = SingleNode.start(config("live"))) {
      createOrders(live, Map.of());
      upload(live, "first");
      Path drill = config("drill");
      StockTool rejected = milena("restore", store, "--config", drill);
      assertTrue(rejected.toString(), rejected.errors().contains("seems to be alive"));
      assertFalse(has("owner-1-"));

      milena("restore", store, "--config", drill, "--yes").succeeded();
      Await.until("it has lost its storage", () -> isDispossessed(live));
      assertEquals(1, milena("restore", store, "--config", drill, "--undo").exitCode());
      milena("restore", store, "--config", drill, "--undo", "--yes").printed("previous cluster");
      upload(live, "second");
      assertEquals(List.of("first", "second"), live.read("orders"));
    }
    milena("restore", store, "--config", config("new")).succeeded();
    try (SingleNode restored = SingleNode.start(config("new"))) {
      assertEquals(List.of("first", "second"), restored.read("orders"));
    }
  }

  @Test
  public void theLostFilesRetentionStaysInForce() throws Exception {
    try (SingleNode old = SingleNode.start(config("old", "log.retention.ms=31536000000"))) {
      createOrders(old, Map.of());
      upload(old, "first");
      Await.until("the metadata has the topic", () -> metadataHas("local.retention.ms"));
    }
    Path config = config("new", "log.retention.ms=1");
    milena("restore", store, "--config", config).succeeded();
    try (SingleNode restored = SingleNode.start(config)) {
      assertEquals("31536000000", restored.setting(Type.TOPIC, "orders", "retention.ms"));
      assertEquals(List.of("first"), restored.read("orders"));
    }
  }

  @Test
  public void aDeletedTopicIsUndeletedWithItsIdSettingsAndRecords() throws Exception {
    try (SingleNode node = SingleNode.start(config("node"))) {
      createOrders(node, Map.of("milena.encryption.key", "shop-1"));
      upload(node, "first");
      Uuid id = idOfOrders(node);
      node.admin().deleteTopics(List.of("orders")).all().get();
      Await.until("its objects are marked", () -> has("unused-"));
      node.create("orders", Map.of());
      String rejection = node.run("topics", "undelete", "orders").errors();
      assertTrue(rejection, rejection.contains("delete it first"));
      node.admin().deleteTopics(List.of("orders")).all().get();

      node.run("topics", "undelete", "orders").printed("Undeleted orders.");
      upload(node, "second");
      assertEquals(id, idOfOrders(node));
      assertEquals("shop-1", node.setting(Type.TOPIC, "orders", "milena.encryption.key"));
      assertEquals(List.of("first", "second"), node.read("orders"));
      Await.until("the mark is gone", () -> !has("unused-"));
    }
  }

  private Path config(String name, String... more) throws IOException {
    Stream<String> tiered =
        Stream.of(
            "milena.tier.store=" + store,
            "milena.encryption.key-file=" + root.resolve("keys"),
            "milena.tier.upkeep.interval.ms=200",
            "remote.log.manager.task.interval.ms=100",
            "log.retention.check.interval.ms=100");
    return SingleNode.config(
        root, name, Stream.concat(tiered, Stream.of(more)).toArray(String[]::new));
  }

  private static void createOrders(SingleNode node, Map<String, String> more) throws Exception {
    Map<String, String> settings = new HashMap<>(more);
    settings.putAll(Map.of("remote.storage.enable", "true", "local.retention.ms", "1"));
    node.create("orders", settings);
  }

  /** Writes a record, and waits until only remote storage has it. */
  private void upload(SingleNode node, String value) throws Exception {
    node.write("orders", List.of(value));
    long end = offset(node, OffsetSpec.latest());
    Await.until(value + " is uploaded", () -> offset(node, OffsetSpec.earliestLocal()) == end);
    Await.until("the metadata is uploaded", () -> has("copy-"));
  }

  private static long offset(SingleNode node, OffsetSpec which) throws Exception {
    return node.admin().listOffsets(Map.of(ORDERS, which)).partitionResult(ORDERS).get().offset();
  }

  private static Uuid idOfOrders(SingleNode node) throws Exception {
    return node.admin()
        .describeTopics(List.of("orders"))
        .allTopicNames()
        .get()
        .get("orders")
        .topicId();
  }

  private static boolean isDispossessed(SingleNode node) throws IOException {
    return node.run("cluster", "health").output().contains("was restored from it");
  }

  private List<Path> metadata(String prefix) throws IOException {
    try (Stream<Path> clusters = Files.list(store)) {
      return clusters
          .map(cluster -> cluster.resolve("metadata").toFile())
          .filter(directory -> directory.isDirectory())
          .flatMap(directory -> Stream.of(directory.listFiles()))
          .filter(file -> file.getName().startsWith(prefix))
          .map(file -> file.toPath())
          .toList();
    }
  }

  private boolean has(String prefix) throws IOException {
    return !metadata(prefix).isEmpty();
  }

  private boolean metadataHas(String text) throws IOException {
    for (Path copy : metadata("copy-")) {
      try {
        if (Files.readString(copy, StandardCharsets.ISO_8859_1).contains(text)) {
          return true;
        }
      } catch (NoSuchFileException replaced) {
        // A newer copy has replaced it.
      }
    }
    return false;
  }
}
