package milena.it.restore;

import static milena.it.restore.SingleNode.config;
import static milena.it.restore.SingleNode.milena;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import milena.common.config.DeliveryDelay;
import milena.encryption.runtime.TestKeys;
import milena.it.fixture.StockTool;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource.Type;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Neither a repeated backup nor its restore destroys records or settings. */
@Category(Slow.class)
public class RepeatedBackupIT extends JUnitSuite {
  private static final String KEY = "milena.encryption.key";
  private static final String KEY_FILE = "milena.encryption.key-file=";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path root;
  private Path backup;

  @Before
  public void nameDirectories() {
    root = folder.getRoot().toPath();
    backup = root.resolve("backup");
  }

  @Test
  public void aFailedBackupLeavesThePreviousOneRestorable() throws Exception {
    Path keys = Files.writeString(root.resolve("keys"), "shop-1 = " + TestKeys.base64(1));
    List<String> orders = large(12);
    try (SingleNode old = SingleNode.start(config(root, "old", KEY_FILE + keys))) {
      old.create("cards", Map.of(KEY, "shop-1", "cleanup.policy", "compact"));
      old.create("orders", Map.of());
      old.write("cards", List.of("card"));
      old.write("orders", orders.subList(0, 11));
      old.run("backup", backup, "--plaintext").printed("Copied 12 new");
      old.write("orders", orders.subList(11, 12));
      old.run("backup", backup, "--plaintext").printed("Copied 2 new");
      old.write("orders", List.of("too late"));
    }
    try (SingleNode old = SingleNode.start(config(root, "old"))) {
      assertFails(
          old.run("backup", backup, "--plaintext", "--timeout", 2),
          "Timed out while reading cards-0");
    }
    milena("log", "verify", backup).printed("all valid");
    try (SingleNode restored = restore("new", KEY_FILE + keys)) {
      assertEquals(List.of("card"), restored.read("cards"));
      assertTrue(orders.equals(restored.read("orders")));
    }
  }

  @Test
  public void recordsThatOnlyTheBackupHasAreSetAsideOrNeedConfirmation() throws Exception {
    Path older = root.resolve("older");
    try (SingleNode old = SingleNode.start(config(root, "old"))) {
      for (String topic : List.of("deleted", "emptied", "orders")) {
        old.create(topic, Map.of());
        old.write(topic, List.of("first"));
      }
      old.run("backup", older).succeeded();
      old.run("backup", backup).succeeded();
      old.admin().deleteTopics(List.of("deleted")).all().get();
      old.admin()
          .deleteRecords(Map.of(new TopicPartition("emptied", 0), RecordsToDelete.beforeOffset(1)))
          .all()
          .get();
      old.write("orders", List.of("second"));
      Path expired = Files.createDirectory(backup.resolve("backup.dropped-1"));
      StockTool nightly = old.run("backup", backup);
      nightly.printed("Copied 1 new");
      assertTrue(
          nightly.errors(), nightly.errors().contains("deleted (deleted), emptied (emptied"));
      assertTrue(Files.notExists(backup.resolve("deleted-0")) && Files.notExists(expired));
      old.run("backup", backup).succeeded();
      old.admin().deleteTopics(List.of("emptied", "orders")).all().get();
      assertFails(old.run("backup", backup), "orders (deleted)");
    }
    Path dropped;
    try (var all = Files.newDirectoryStream(backup, "backup.dropped-*")) {
      dropped = all.iterator().next();
    }
    milena("restore", dropped, "--config", config(root, "dropped")).succeeded();
    try (SingleNode restored = SingleNode.start(config(root, "dropped"))) {
      assertEquals(List.of("first"), restored.read("deleted"));
      assertEquals(List.of("first"), restored.read("emptied"));
    }
    milena("restore", older, "--config", config(root, "new")).succeeded();
    try (SingleNode restored = SingleNode.start(config(root, "new"))) {
      assertFails(restored.run("backup", backup), "orders (ends at a lower offset");
      restored.write("orders", List.of("another second", "third"));
      assertFails(restored.run("backup", backup), "orders (has other records");
      restored.run("backup", backup, "--yes").succeeded();
    }
    milena("log", "show", backup.resolve("orders-0"), "--records").printed("another second");
  }

  @Test
  public void aMistakenDeletionOfSomeRecordsDoesNotReachTheBackup() throws Exception {
    try (SingleNode old = SingleNode.start(config(root, "old"))) {
      old.create("orders", Map.of("retention.bytes", "1000"));
      old.create("events", Map.of());
      old.write("orders", List.of("first", "second"));
      old.write("events", List.of("event"));
      old.run("backup", backup).succeeded();
      old.run("configs", "set", "topic", "events", "cleanup.policy=compact", "--yes").succeeded();
      old.admin()
          .deleteRecords(Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(1)))
          .all()
          .get();
      old.run("backup", backup).succeeded();
    }
    try (var dropped = Files.newDirectoryStream(backup, "backup.dropped-*")) {
      backup = dropped.iterator().next();
    }
    try (SingleNode restored = restore("new")) {
      assertEquals(List.of("first", "second"), restored.read("orders"));
      assertEquals(List.of("event"), restored.read("events"));
    }
  }

  @Test
  public void aRestoredClusterKeepsRetentionGroupSettingsAndTheTopicsOwnKeys() throws Exception {
    String lines = "ann = %s\nbackup = %s\n".formatted(TestKeys.base64(1), TestKeys.base64(2));
    Path backupKeys = Files.writeString(root.resolve("backup-keys"), lines);
    Path keys = Files.writeString(root.resolve("keys"), lines + "bob = " + TestKeys.base64(3));
    try (SingleNode old =
        SingleNode.start(config(root, "old", KEY_FILE + keys, "log.retention.ms=-1"))) {
      for (String customer : List.of("ann", "bob")) {
        old.create(customer, Map.of(KEY, customer));
        old.write(customer, List.of("secret"));
      }
      old.run("configs", "set", "group", "workers", "share.auto.offset.reset=earliest").succeeded();
      String rejection =
          old.run("backup", backup, "--key", "backup", "--key-file", backupKeys).errors();
      assertTrue(rejection, rejection.contains("erasing bob wouldn't reach it: bob."));
      old.run("backup", backup, "--key", "backup", "--key-file", backupKeys, "--yes").succeeded();
    }
    Files.writeString(
        keys, Files.readString(keys).replace(TestKeys.base64(1), "erased " + TestKeys.key(1).id()));
    Path config =
        config(root, "new", KEY_FILE + keys, "log.retention.ms=1", "log.cleanup.policy=compact");
    String report = milena("restore", backup, "--config", config, "--yes").succeeded();
    try (SingleNode restored = SingleNode.start(config)) {
      assertEquals(
          List.of("-1", "delete", "earliest", List.of(), List.of("secret")),
          List.of(
              restored.setting(Type.TOPIC, "bob", "retention.ms"),
              restored.setting(Type.TOPIC, "bob", "cleanup.policy"),
              restored.setting(Type.GROUP, "workers", "share.auto.offset.reset"),
              restored.read("ann"),
              restored.read("bob")));
    }
    assertTrue(report, report.contains("backup's key " + TestKeys.key(2).id() + ": bob."));
  }

  /** Values that don't compress. Eleven fill a segment that the next backup shares. */
  private static List<String> large(int count) {
    Random random = new Random(1);
    List<String> values = new ArrayList<>();
    while (values.size() < count) {
      byte[] bytes = new byte[300_000];
      random.nextBytes(bytes);
      values.add(Base64.getEncoder().encodeToString(bytes));
    }
    return values;
  }

  private SingleNode restore(String name, String... settings) throws Exception {
    Path config = config(root, name, settings);
    milena("restore", backup, "--config", config, "--yes").succeeded();
    return SingleNode.start(config);
  }

  private static void assertFails(StockTool command, String words) {
    assertTrue(command.toString(), command.exitCode() == 1 && command.errors().contains(words));
  }

  @Test
  public void waitingRecordsAreBackedUpAndStillWaitAfterARestore() throws Exception {
    Path root = folder.getRoot().toPath();
    Path copy = root.resolve("delayed-backup");
    try (SingleNode old = SingleNode.start(SingleNode.config(root, "delayed-old"))) {
      old.create("timeouts", Map.of(DeliveryDelay.SETTING, "3600000"));
      old.write("timeouts", List.of("a", "b"));
      old.run("backup", copy).printed("Copied 2 new records");
      old.write("timeouts", List.of("c"));
      old.run("backup", copy).printed("Copied 1 new record");
    }

    Path config = SingleNode.config(root, "delayed-new");
    SingleNode.milena("restore", copy, "--config", config).succeeded();

    try (SingleNode restored = SingleNode.start(config)) {
      assertEquals(List.of(), restored.read("timeouts"));
      assertEquals(
          List.of("a", "b", "c"), restored.run("consume", "timeouts", "--include-waiting").lines());
    }
  }
}
