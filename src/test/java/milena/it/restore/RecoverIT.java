package milena.it.restore;

import static milena.it.restore.SingleNode.milena;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.broker.coordinator.Coordinators;
import milena.broker.raft.RaftSettings;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.log.disk.LogFiles;
import milena.node.CannotStart;
import milena.node.FreePorts;
import milena.node.storage.HistoryMark;
import milena.testing.Prerequisite;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import org.junit.After;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** {@code milena recover} brings every record back, from whatever is left. */
@Category(Slow.class)
public class RecoverIT extends JUnitSuite {
  private static final List<String> VALUES =
      IntStream.range(0, 20).mapToObj(i -> "value-" + i).toList();
  private static final String LOG = RaftSettings.DIRECTORY;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final Map<Integer, SingleNode> running = new ConcurrentHashMap<>();

  @After
  public void killAll() {
    running.values().forEach(each -> each.node().kill());
    running.values().forEach(each -> each.admin().close(Duration.ZERO));
    running.clear();
  }

  @Test
  public void oneSurvivorContinuesAndOldControllersDoNotUndoIt() throws Exception {
    configureThree();
    start(1, 2, 3);
    create("orders", List.of(2, 3, 1));
    rejected(recover(1, "--yes"), "another node is using it");
    running.remove(1).close();
    rejected(recover(1, "--yes"), "A node is running at");
    start(1);
    awaitInSync("orders", 3);
    running.get(2).node().kill();
    running.get(3).node().kill();
    killAll();

    rejected(recover(1), "add --yes");
    recover(1, "--yes").printed("continue without brokers [2, 3]");
    start(1);
    assertEquals(VALUES, node().read("orders"));
    create("later", List.of(1));

    start(2, 3);
    awaitInSync("orders", 3);
    acceptRollback(3);
    assertEquals(VALUES, running.get(2).read("orders"));
    assertEquals(VALUES, running.get(3).read("later"));
  }

  @Test
  public void aSurvivorContinuesFromACopyOfItsDisk() throws Exception {
    configureThree();
    start(1, 2, 3);
    create("orders", List.of(2, 3, 1));
    killAll();
    for (String directory : List.of("1", "1b")) {
      // A copy is told from the original by this file's inode.
      Path mark = path(directory + "/milena.boot");
      Files.move(Files.copy(mark, path("copy")), mark, StandardCopyOption.REPLACE_EXISTING);
    }

    recover(1, "--yes").printed("continue without brokers [2, 3]");
    start(1);

    awaitInSync("orders", 1);
    assertEquals(VALUES, node().read("orders"));
  }

  @Test
  public void partitionDirectoriesOfSeveralBrokersAreEnough() throws Exception {
    configureThree();
    start(1, 2, 3);
    create("everywhere", List.of(1, 2, 3));
    create("elsewhere", List.of(2));
    create("stray", List.of(3));
    var offsets = Map.of(new TopicPartition("everywhere", 0), new OffsetAndMetadata(7));
    node().admin().alterConsumerGroupOffsets("billing", offsets).all().get();
    running.remove(1).close();
    running.get(2).write("everywhere", VALUES);
    killAll();
    for (int id = 1; id <= 3; id++) {
      Utils.delete(path(id + "/" + LOG).toFile());
    }
    Path stray = Files.exists(path("3/stray-0")) ? path("3/stray-0") : path("3b/stray-0");
    Files.move(stray, stray.resolveSibling("stray-0.id-stray"));

    Path ofKilledRun = Files.writeString(path("2.json.tmp"), "secrets");
    recover(2, "--prepare", path("2.json"), "--yes").succeeded();
    assertTrue(Files.notExists(ofKilledRun));
    assertEquals(
        "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path("2.json"))));
    recover(3, "--prepare", path("3.json"), "--yes").succeeded();
    recover(1, path("2.json"), path("3.json"), "--yes")
        .printed("No metadata", "Recovered 4 topics");
    start(1, 2, 3);

    awaitInSync("everywhere", 3);
    node().write("everywhere", VALUES);
    assertEquals(3 * VALUES.size(), node().read("everywhere").size());
    assertEquals(VALUES, node().read("elsewhere"));
    assertEquals(VALUES, node().read("stray"));
    assertEquals("-1", setting("stray", "retention.ms"));
    assertEquals(
        offsets,
        node().admin().listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata().get());
    acceptRollback(3);
  }

  @Test
  public void encryptedTieredAndCompactedTopicsKeepTheirRecords() throws Exception {
    milena("keys", "new", "shop", "--key-file", path("keys")).succeeded();
    SingleNode.config(
        path(""),
        "1",
        "milena.encryption.key-file=" + path("keys"),
        "milena.tier.store=" + Files.createDirectory(path("store")),
        "remote.log.manager.task.interval.ms=100",
        "log.retention.check.interval.ms=100",
        "log.initial.task.delay.ms=0",
        "log.cleaner.backoff.ms=100");
    start(1);
    node().create("secret", Map.of("milena.encryption.key", "shop"));
    node()
        .create(
            "tiered",
            Map.of("remote.storage.enable", "true", "segment.ms", "1", "local.retention.ms", "1"));
    node()
        .create(
            "latest",
            Map.of(
                "cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
    node().create("deleted", Map.of());
    for (String topic : List.of("secret", "tiered", "latest", "latest", "latest", "deleted")) {
      node().write(topic, VALUES);
    }
    node().admin().deleteTopics(List.of("deleted")).all().get();
    Await.until("the topic is deleted", () -> Files.notExists(path("1/deleted-0")));
    Await.until(
        "a segment is only remote",
        () -> Files.notExists(LogFiles.path(path("1/tiered-0"), 0, LogFiles.LOG)));
    Await.until("the log is compacted", () -> node().read("latest").size() <= 2 * VALUES.size());
    running.remove(1).close();
    Utils.delete(path("1/" + LOG).toFile());
    for (Path copy : find("store", "copy-")) {
      Files.delete(copy);
    }
    startFails();

    recover(1, "--yes").printed("secret (shop)", "Recovered 3 topics");
    start(1);
    Await.until(
        "health reports the files of the topic whose deletion was lost",
        () -> node().run("cluster", "health").output().contains("-stray"));
    Utils.delete(find("1", "deleted-0").get(0).toFile());
    acceptRollback(1);

    assertEquals(VALUES, node().read("secret"));
    assertEquals(VALUES, node().read("tiered"));
    assertEquals(Set.copyOf(VALUES), Set.copyOf(node().read("latest")));
    assertEquals("shop", setting("secret", "milena.encryption.key"));
  }

  @Test
  public void aPurgeErasesATopicBeforeTheRollbackIsAccepted() throws Exception {
    SingleNode.config(path(""), "1");
    start(1);
    for (String topic : List.of("earlier", "later", "spared")) {
      create(topic, List.of(1));
    }
    node().admin().deleteTopics(List.of("earlier", "spared")).all().get();
    Await.until("the files are kept", () -> Files.notExists(path("1/earlier-0")));
    Await.until("the files are kept", () -> Files.notExists(path("1/spared-0")));
    running.remove(1).close();
    recover(1, "--yes").succeeded();
    start(1);
    assertEquals(VALUES, node().read("later"));

    node().admin().deleteTopics(List.of("later")).all().get();
    node().run("topics", "purge", "later", "--yes").printed("Purged later");
    node().run("topics", "purge", "earlier", "--yes").printed("Purged earlier");

    Await.until(
        "only the files of the other topic are left",
        () ->
            LogFiles.namesIn(path("1")).stream()
                .noneMatch(name -> name.matches("(earlier|later)-0.*")));
    node().run("topics", "undelete", "spared").succeeded();
    assertEquals(VALUES, node().read("spared"));
    acceptRollback(1);
  }

  @Test
  public void groupsKeepTheirOffsetsIfTheLastPartitionAndTheSettingAreLost() throws Exception {
    SingleNode.config(path(""), "1", "offsets.topic.num.partitions=3");
    start(1);
    create("orders", List.of(1));
    var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(7));
    List<String> groups = IntStream.range(0, 12).mapToObj(i -> "group" + i).toList();
    for (String group : groups) {
      node().admin().alterConsumerGroupOffsets(group, offsets).all().get();
    }
    running.remove(1).close();
    Utils.delete(path("1/" + LOG).toFile());
    Utils.delete(path("1/__consumer_offsets-2").toFile());
    SingleNode.config(path(""), "1");

    recover(1, "--yes").printed("__consumer_offsets-2");
    start(1);

    for (String group : groups) {
      assertEquals(
          Coordinators.partitionFor(group, 3) == 2 ? Map.of() : offsets,
          node().admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get());
    }
  }

  @Test
  public void aBusyGroupDoesNotHideTheGroupThatContradictsARaisedSetting() throws Exception {
    SingleNode.config(path(""), "1", "offsets.topic.num.partitions=3");
    start(1);
    node().admin().createTopics(List.of(new NewTopic("orders", 50, (short) 1))).all().get();
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (int partition = 0; partition < 50; partition++) {
      offsets.put(new TopicPartition("orders", partition), new OffsetAndMetadata(7));
    }
    for (int commit = 0; commit < 210; commit++) {
      node().admin().alterConsumerGroupOffsets(groupIn(0, 6), offsets).all().get();
    }
    node().admin().alterConsumerGroupOffsets(groupIn(3, 6), offsets).all().get();
    running.remove(1).close();
    Utils.delete(path("1/" + LOG).toFile());
    SingleNode.config(path(""), "1", "offsets.topic.num.partitions=6");

    recover(1, "--yes").printed("__consumer_offsets gets 3 partitions");
    start(1);

    assertEquals(
        offsets,
        node()
            .admin()
            .listConsumerGroupOffsets(groupIn(3, 6))
            .partitionsToOffsetAndMetadata()
            .get());
  }

  private static String groupIn(int partition, int partitions) {
    return Stream.iterate(0, i -> i + 1)
        .map(i -> "group" + i)
        .filter(group -> Coordinators.partitionFor(group, partitions) == partition)
        .findFirst()
        .orElseThrow();
  }

  @Test
  public void aSingleNodeDoesNotServeWithAnEmptiedLog() throws Exception {
    SingleNode.config(path(""), "1");
    start(1);
    create("orders", List.of(1));
    killAll();
    Files.delete(find("1/" + LOG, "log_inprogress").get(0));
    startFails();
    recover(1, "--yes").printed("No metadata was found", "Recovered 1 topics");
  }

  @Test
  public void aControllerWithoutPartitionsDoesNotCreateItsClusterAgain() throws Exception {
    SingleNode.config(path(""), "1");
    start(1);
    Await.until("it has a history", () -> HistoryMark.read(List.of(path("1"))).isPresent());
    killAll();
    Files.move(path("1/" + LOG), path("moved"));
    startFails();
  }

  @Test
  public void aDamagedLogIsSalvagedAlsoAfterInterruptions() throws Exception {
    SingleNode.config(path(""), "1");
    start(1);
    create("unreadable", List.of(1));
    node().create("after", Map.of("retention.ms", "123456789"));
    killAll();
    Path segment = find("1/" + LOG, "log_inprogress").get(0);
    byte[] damaged = Files.readAllBytes(segment);
    damaged[new String(damaged, StandardCharsets.ISO_8859_1).indexOf("unreadable")] ^= 1;
    Files.write(segment, damaged);
    Files.move(path("1/unreadable-0"), path("1/unreadable-0.id-stray"));

    recover(1, "--dry-run").printed("1 unreadable entries", "unreadable (partitions: 1)");
    startFails();
    recover(1, "--yes").succeeded();
    // As after a crash between the two renames.
    Files.move(path("1/" + LOG), Files.createDirectory(path("1/recover.unfinished")).resolve(LOG));
    startFails();
    recover(1, "--yes").printed("Recovered 2 topics");
    recover(1, "--yes").printed("Recovered 2 topics");
    start(1);

    assertEquals(VALUES, node().read("unreadable"));
    assertEquals("123456789", setting("after", "retention.ms"));
    assertEquals("both old logs are kept", 2, find("1", LOG + ".").size());
  }

  @Test
  public void aRecoveryThatFailsOnAFullDiskLeavesTheNodeAsItWas() throws Exception {
    SingleNode.config(path(""), "1");
    start(1);
    create("orders", List.of(1));
    running.remove(1).close();
    Files.move(path("1"), path("files"));
    String disk = Files.createDirectory(path("1")).toString();
    List<String> mount = List.of("mount", "-t", "tmpfs", "-o", "size=40m", "it", disk);
    Prerequisite.require("the right to mount a tmpfs", StockTool.run("", mount).exitCode() == 0);
    try {
      StockTool.run("", List.of("cp", "-a", path("files") + "/.", disk)).succeeded();
      long freeBytes = Files.getFileStore(path("1")).getUsableSpace();
      Path filler = Files.write(path("1/filler"), new byte[(int) freeBytes - 100_000]);

      rejected(recover(1, "--yes"), "full");
      Files.delete(filler);

      start(1);
      assertEquals(VALUES, node().read("orders"));
    } finally {
      killAll();
      StockTool.run("", List.of("umount", "-l", disk)).succeeded();
    }
  }

  private void configureThree() throws IOException {
    List<Integer> ports = FreePorts.some(6);
    for (int id = 1; id <= 3; id++) {
      SingleNode.config(
          path(""),
          "" + id,
          "node.id=" + id,
          "listeners=PLAINTEXT://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d"
              .formatted(ports.get(id + 2), ports.get(id - 1)),
          "controller.quorum.voters=1@127.0.0.1:%d,2@127.0.0.1:%d,3@127.0.0.1:%d"
              .formatted(ports.toArray()),
          "offsets.topic.num.partitions=3",
          "log.dirs=" + path("" + id) + "," + path(id + "b"));
    }
  }

  private void start(int... ids) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Future<?>> starts = new ArrayList<>();
      for (int id : ids) {
        starts.add(
            threads.submit(() -> running.put(id, SingleNode.start(path(id + ".properties")))));
      }
      for (Future<?> start : starts) {
        start.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private void startFails() {
    String message =
        Assert.assertThrows(CannotStart.class, () -> SingleNode.start(path("1.properties")))
            .getMessage();
    assertTrue(message, message.contains("'milena recover'"));
  }

  private void create(String topic, List<Integer> replicas) throws Exception {
    node().admin().createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)))).all().get();
    node().write(topic, VALUES);
  }

  private void awaitInSync(String topic, int replicas) {
    Await.until(
        "all replicas are in sync",
        () ->
            node()
                    .admin()
                    .describeTopics(List.of(topic))
                    .allTopicNames()
                    .get()
                    .get(topic)
                    .partitions()
                    .get(0)
                    .isr()
                    .size()
                == replicas);
  }

  private void acceptRollback(int voters) {
    Await.until(
        "all controllers vote",
        () -> node().admin().describeMetadataQuorum().quorumInfo().get().voters().size() == voters);
    assertEquals(1, node().run("cluster", "health").exitCode());
    node().run("cluster", "accept-rollback", "--yes").printed("Accepted");
    Await.until("all is well", () -> node().run("cluster", "health").exitCode() == 0);
  }

  private StockTool recover(int id, Object... arguments) {
    return milena(
        Stream.concat(
                Stream.of("recover", "--config", path(id + ".properties")), Stream.of(arguments))
            .toArray());
  }

  private static void rejected(StockTool run, String message) {
    assertTrue(run.toString(), run.exitCode() == 1 && run.errors().contains(message));
  }

  private String setting(String topic, String name) throws Exception {
    return node().setting(ConfigResource.Type.TOPIC, topic, name);
  }

  private List<Path> find(String directory, String prefix) throws IOException {
    try (Stream<Path> files = Files.walk(path(directory))) {
      return files.filter(file -> file.getFileName().toString().startsWith(prefix)).toList();
    }
  }

  private SingleNode node() {
    return running.get(1);
  }

  private Path path(String name) {
    return folder.getRoot().toPath().resolve(name);
  }
}
