package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.broker.controller.Controller;
import milena.common.Problems;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.log.ClosedLog;
import milena.metadata.ClusterImage;
import milena.metadata.Rollback;
import milena.node.storage.HistoryMark;
import milena.testing.FileTrees;
import milena.testing.LogLines;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DeleteTopicsOptions;
import org.apache.kafka.clients.admin.DeleteTopicsResult;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.After;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Controllers return with older metadata, and no acknowledged record is lost because of that. */
@Category(Slow.class)
public class MetadataRollbackIT extends JUnitSuite {
  private static final String TOPIC = "orders";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  private static final ConfigResource CONFIG = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
  private static final long HOUR_MS = 3_600_000;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final List<Integer> ports = FreePorts.some(6);
  private final Map<Integer, CompletableFuture<MilenaNode>> nodes = new TreeMap<>();
  private final List<Thread> starters = new ArrayList<>();
  private final Map<String, String> settings = new HashMap<>();
  private List<Integer> controllers = List.of(1, 2, 3);
  private List<Integer> brokers = List.of(1, 2, 3);

  @After
  public void killAll() throws InterruptedException {
    for (Thread starter : starters) {
      starter.interrupt();
      starter.join();
    }
    nodes.values().forEach(node -> node.thenAccept(MilenaNode::kill));
  }

  @Test
  public void brokersRevealEachRollbackOfTheirController() throws Exception {
    controllers = List.of(1);
    brokers = List.of(2, 3);
    start(1, 2, 3);
    create(TOPIC, 2);
    snapshot(1);
    create("newer", 2);
    keepForever();
    write();

    ClusterImage lost = image(2);
    kill(1);
    restoreBlocks(1);
    start(1);
    awaitRollbackOf(lost);
    write();

    lost = image(2);
    kill(1, 2, 3);
    restoreBlocks(1);
    start(1, 2, 3);
    awaitRollbackOf(lost);
    write();

    try (Admin admin = admin()) {
      var producers = admin.describeProducers(List.of(PARTITION)).partitionResult(PARTITION).get();
      assertEquals(3, producers.activeProducers().size());
    }
    assertEquals(30, records());
    StockTool unconfirmed = run("cluster", "accept-rollback");
    assertEquals(1, unconfirmed.exitCode());
    assertTrue(unconfirmed.errors(), unconfirmed.errors().contains("30 records of orders expire"));
    run("cluster", "accept-rollback", "--dry-run").printed("30 records of orders expire");
    assertEquals(1, run("cluster", "health").exitCode());

    run("cluster", "accept-rollback", "--yes").printed("Accepted the rollback");
    Await.until("retention resumes", () -> records() == 0);
    Path emptied = data(image(2).topic(TOPIC).partition(0).leader()).resolve(PARTITION.toString());
    assertEquals(30, ClosedLog.end(emptied).offset());
    awaitHealth("All is well");
    run("cluster", "accept-rollback").printed("No rollback");
  }

  @Test
  public void aBrokerWithoutItsControllerDoesNotClaimThatATopicIsDeleted() throws Exception {
    controllers = List.of(1);
    brokers = List.of(2);
    start(1, 2);
    try (Admin admin = admin()) {
      assertEquals(
          UnknownTopicOrPartitionException.class, failureOf(admin.deleteTopics(List.of(TOPIC))));
      kill(1);
      var brief = new DeleteTopicsOptions().timeoutMs(1_000);
      assertEquals(TimeoutException.class, failureOf(admin.deleteTopics(List.of(TOPIC), brief)));
    }
  }

  private static Class<?> failureOf(DeleteTopicsResult result) {
    return Assert.assertThrows(ExecutionException.class, result.all()::get).getCause().getClass();
  }

  @Test
  public void aRestoredVoterWaitsForTheVoterThatHasTheCommittedMetadata() throws Exception {
    commitOnTheFirstTwoOnly();
    restoreFiles(2);
    startUntilTheCopyWaits(2, 3);
    start(1);

    assertEquals("-1", image(3).config(CONFIG).get("retention.ms"));
    assertFalse(Rollback.isPending(image(3)));
    assertEquals(10, records());
  }

  @Test
  public void aVoterWhoseLogHasForkedKeepsItAndRejoins() throws Exception {
    ClusterImage lost = commitOnTheFirstTwoOnly();
    restoreBlocks(2);
    start(2, 3);
    start(1);

    awaitRollbackOf(lost);
    awaitHealth("controller 1 had forked");
    assertTrue(
        metadataFiles(data(1)).stream()
            .anyMatch(file -> file.toString().matches(".*-forked/.*/log_.*")));
    assertEquals(10, records());
    kill(2);
    Await.until("broker 2 is fenced", () -> image(1).brokers().get(2).fenced());
    create("needs-the-first-voter", 2);
  }

  @Test
  public void theNewestCopyWinsAlthoughItStartsLast() throws Exception {
    start(1, 2, 3);
    snapshot(1);
    create(TOPIC, 3);
    snapshot(2);
    keepForever();
    write();
    snapshot(3);
    ClusterImage lost = image(3);
    kill(1, 2, 3);
    for (int id : controllers) {
      restoreFiles(id);
    }
    startUntilTheCopyWaits(1, 2);
    start(3);

    awaitRollbackOf(lost);
    assertEquals("-1", image(1).config(CONFIG).get("retention.ms"));
    assertEquals(10, records());
  }

  @Test
  public void aStoppedClusterMovesToOtherDisksWithoutAnAlarm() throws Exception {
    start(1, 2, 3);
    create(TOPIC, 3);
    for (int id : controllers) {
      nodes.remove(id).join().stop();
      snapshot(id);
      restoreFiles(id);
    }
    start(1, 2, 3);
    awaitHealth("All is well");
  }

  @Test
  public void aKilledSingleNodeMovesToAnotherDiskWithoutAnAlarm() throws Exception {
    controllers = List.of(1);
    brokers = List.of(1);
    start(1);
    create(TOPIC, 1);
    keepForever();
    write();
    ClusterImage before = image(1);
    kill(1);
    snapshot(1);
    restoreFiles(1);
    try (LogLines problems = new LogLines(Problems.class);
        LogLines elections = new LogLines(Controller.class)) {
      start(1);
      write();
      assertEquals(List.of(), problems.containing("may be lost"));
      assertEquals(List.of(), elections.containing("may be lost"));
    }

    assertFalse(Rollback.isPending(image(1)));
    awaitHealth("Node 1 has started from a copy");
    Await.until("health passes", () -> run("cluster", "health").exitCode() == 0);
    assertEquals(20, records());
    assertTrue(
        "the original may have gone on",
        image(1).topic(TOPIC).partition(0).leaderEpoch() >= Rollback.EPOCHS_SKIPPED
            && image(1).nextProducerId() > before.nextProducerId() + 1_000_000);
  }

  @Test
  public void aCopiedSingleNodeNoticesATopicThatWasCopiedAfterItsMetadata() throws Exception {
    controllers = List.of(1);
    brokers = List.of(1);
    start(1);
    create(TOPIC, 1);
    snapshot(1);
    create("newer", 1);
    Await.until(
        "its files exist", () -> Files.exists(data(1).resolve("newer-0/partition.metadata")));
    kill(1);
    FileTrees.copy(data(1).resolve("newer-0"), data(1).resolveSibling("snapshot-1/newer-0"));
    restoreFiles(1);

    start(1);

    assertTrue(Rollback.isPending(image(1)));
  }

  @Test
  public void aSingleNodeNoticesThatOnlyItsMetadataLogWasRestored() throws Exception {
    controllers = List.of(1);
    brokers = List.of(1);
    start(1);
    create(TOPIC, 1);
    snapshot(1);
    keepForever();
    write();
    ClusterImage lost = image(1);
    Await.until(
        "the node has stored its history",
        () -> HistoryMark.read(List.of(data(1))).orElseThrow().sequence() >= lost.lastSequence());
    kill(1);
    Path log = data(1).resolve("__metadata.raft");
    Files.move(log, folder.newFolder().toPath().resolve("replaced"));
    Files.move(data(1).resolveSibling("snapshot-1").resolve(log.getFileName()), log);
    start(1);

    awaitRollbackOf(lost);
    assertEquals(10, records());
  }

  @Test
  public void aSingleNodeNoticesAMissingSegment() throws Exception {
    controllers = List.of(1);
    brokers = List.of(1);
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("allow.everyone.if.no.acl.found", "true");
    start(1);
    create(TOPIC, 1);
    nodes.remove(1).join().stop();
    start(1);
    keepForever();
    write();
    ClusterImage lost = image(1);
    kill(1);
    for (Path file : metadataFiles(data(1))) {
      if (file.getFileName().toString().startsWith("log_inprogress_")) {
        Files.delete(file);
      }
    }
    start(1);

    awaitRollbackOf(lost);
    assertEquals(10, records());

    run("acls", "allow", "ann", "read", "--topic", TOPIC).succeeded();
    Await.until("the topic is hidden", () -> !run("topics", "list").output().contains(TOPIC));
    StockTool blind = run("cluster", "accept-rollback", "--yes");
    assertTrue(blind.toString(), blind.errors().contains("DESCRIBE_CONFIGS on all topics"));
    assertTrue(Rollback.isPending(image(1)));
  }

  @Test
  public void remoteRecordsSurviveARollbackToBeforeTieringWasEnabled() throws Exception {
    controllers = List.of(1);
    brokers = List.of(2);
    settings.put("milena.tier.store", folder.newFolder("remote").toString());
    settings.put("remote.log.manager.task.interval.ms", "100");
    start(1, 2);
    create(TOPIC, 1);
    keepForever();
    snapshot(1);
    run(
            "configs",
            "set",
            "topic",
            TOPIC,
            "remote.storage.enable=true",
            "local.retention.ms=1",
            "segment.ms=100")
        .succeeded();
    write();
    try (Admin admin = admin()) {
      Await.until(
          "only remote storage has records", () -> offset(admin, OffsetSpec.earliestLocal()) == 10);
    }
    assertEquals(10, ClosedLog.end(data(2).resolve(PARTITION.toString())).offset());
    ClusterImage lost = image(2);
    kill(1);
    restoreBlocks(1);
    start(1);

    awaitRollbackOf(lost);
    assertEquals(10, records());
    StockTool rejected = run("cluster", "accept-rollback", "--yes");
    assertEquals(1, rejected.exitCode());
    assertTrue(rejected.errors(), rejected.errors().contains("10 records of orders"));
    run("configs", "set", "topic", TOPIC, "remote.storage.enable=true").succeeded();
    brokers = List.of(2, 3);
    start(3);
    try (Admin admin = admin()) {
      var both = Optional.of(new NewPartitionReassignment(brokers));
      admin.alterPartitionReassignments(Map.of(PARTITION, both)).all().get();
    }
    Await.until(
        "a new follower catches up", () -> image(2).topic(TOPIC).partition(0).isr().contains(3));
    run("cluster", "accept-rollback", "--yes").succeeded();
    assertEquals(10, run("consume", TOPIC).lines().size());
    awaitHealth("All is well");
  }

  /** Leaves all nodes stopped, with an earlier snapshot of node 2. Returns the last metadata. */
  private ClusterImage commitOnTheFirstTwoOnly() throws Exception {
    start(1, 2, 3);
    create(TOPIC, 3);
    snapshot(2);
    kill(3);
    Await.until("broker 3 is fenced", () -> image(1).brokers().get(3).fenced());
    keepForever();
    write();
    ClusterImage last = image(1);
    kill(1, 2);
    return last;
  }

  private void startUntilTheCopyWaits(int... ids) {
    try (LogLines log = new LogLines(Problems.class)) {
      launch(ids);
      Await.until(
          "a restored voter reports that it waits",
          () -> {
            assertFalse("a copy has voted", nodes.get(ids[0]).isDone());
            return !log.containing("is a copy or was shortened").isEmpty();
          });
    }
  }

  /** Waits until all brokers serve again, with numbers above those of the lost metadata. */
  private void awaitRollbackOf(ClusterImage lost) {
    for (int id : brokers) {
      Await.until(
          "broker " + id + " has reloaded",
          () ->
              Rollback.of(image(id)).epoch() > Rollback.of(lost).epoch()
                  && image(id).topic(TOPIC).partition(0).isr().size() == brokers.size());
      ClusterImage now = image(id);
      assertTrue(now.brokers().get(id).epoch() > lost.brokers().get(id).epoch());
      assertTrue(now.nextProducerId() > lost.nextProducerId());
      assertTrue(
          now.topic(TOPIC).partition(0).leaderEpoch()
              > lost.topic(TOPIC).partition(0).leaderEpoch());
    }
    awaitHealth("milena cluster accept-rollback");
  }

  private void start(int... ids) throws Exception {
    launch(ids);
    for (CompletableFuture<MilenaNode> node : nodes.values()) {
      node.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private void launch(int... ids) {
    for (int id : ids) {
      nodes.put(id, CompletableFuture.supplyAsync(builder(id)::start, this::onNewThread));
    }
  }

  private void onNewThread(Runnable task) {
    Thread starter = new Thread(task);
    starters.add(starter);
    starter.start();
  }

  private MilenaNode.Builder builder(int id) {
    Map<String, String> listeners = new TreeMap<>();
    if (brokers.contains(id)) {
      listeners.put("broker", "PLAINTEXT://" + address(id));
    }
    if (controllers.contains(id)) {
      listeners.put("controller", "CONTROLLER://" + address(id + 3));
    }
    MilenaNode.Builder builder = MilenaNode.builder();
    LocalTimeouts.SHORT_SESSION.forEach(builder::config);
    settings.forEach(builder::config);
    return builder
        .config("node.id", "" + id)
        .config("process.roles", String.join(",", listeners.keySet()))
        .config("listeners", String.join(",", listeners.values()))
        .config("controller.listener.names", "CONTROLLER")
        .config(
            "controller.quorum.voters",
            controllers.stream()
                .map(each -> each + "@" + address(each + 3))
                .collect(Collectors.joining(",")))
        .config("log.dirs", data(id).toString())
        .config("log.initial.task.delay.ms", "0")
        .config("log.retention.check.interval.ms", "100");
  }

  private String address(int number) {
    return "127.0.0.1:" + ports.get(number - 1);
  }

  private String bootstrap() {
    return brokers.stream()
        .filter(nodes::containsKey)
        .map(this::address)
        .collect(Collectors.joining(","));
  }

  private void kill(int... ids) {
    for (int id : ids) {
      nodes.remove(id).join().kill();
    }
  }

  private ClusterImage image(int id) {
    return NodeRuns.runOf(nodes.get(id).join()).core().images().current();
  }

  private Path data(int id) {
    return folder.getRoot().toPath().resolve("" + id);
  }

  private void snapshot(int id) {
    Path copy = data(id).resolveSibling("snapshot-" + id);
    Await.until(
        "no file is renamed during the copy",
        () -> {
          Utils.delete(copy.toFile());
          try {
            FileTrees.copy(data(id), copy);
            return true;
          } catch (NoSuchFileException | UncheckedIOException renamed) {
            return false;
          }
        });
  }

  /** The old files stay, so that the copies can't get their inodes. */
  private void restoreFiles(int id) throws IOException {
    Files.move(data(id), folder.newFolder().toPath().resolve("replaced"));
    FileTrees.copy(data(id).resolveSibling("snapshot-" + id), data(id));
  }

  /** Without the recorded inodes, a copy is as undetectable as a block-level snapshot. */
  private void restoreBlocks(int id) throws IOException {
    restoreFiles(id);
    Files.deleteIfExists(data(id).resolve("__metadata.raft/voter"));
    Files.deleteIfExists(data(id).resolve("milena.boot.inode"));
  }

  private static List<Path> metadataFiles(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    try (var logs = Files.newDirectoryStream(directory, "__metadata.raft*")) {
      for (Path log : logs) {
        try (Stream<Path> files = Files.walk(log)) {
          files.forEach(found::add);
        }
      }
    }
    return found;
  }

  private Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", bootstrap()));
  }

  private void create(String name, int replicas) throws Exception {
    try (Admin admin = admin()) {
      NewTopic topic = new NewTopic(name, 1, (short) replicas);
      admin.createTopics(List.of(topic.configs(Map.of("retention.ms", "" + HOUR_MS)))).all().get();
    }
    Await.until(
        "the replicas exist",
        () ->
            brokers.stream()
                    .filter(id -> Files.exists(data(id).resolve(name + "-0/partition.metadata")))
                    .count()
                == replicas);
  }

  private void keepForever() throws Exception {
    try (Admin admin = admin()) {
      var set = new AlterConfigOp(new ConfigEntry("retention.ms", "-1"), AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(CONFIG, List.of(set))).all().get();
    }
    for (int id : nodes.keySet()) {
      Await.until("the change is applied", () -> image(id).config(CONFIG).containsValue("-1"));
    }
  }

  /** A new idempotent producer writes ten records that are past the topic's first retention. */
  private void write() throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", bootstrap());
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < 10; i++) {
        long timestampMs = System.currentTimeMillis() - 2 * HOUR_MS;
        producer.send(new ProducerRecord<>(TOPIC, 0, timestampMs, "key", "value")).get();
      }
    }
  }

  private long records() throws Exception {
    try (Admin admin = admin()) {
      return offset(admin, OffsetSpec.latest()) - offset(admin, OffsetSpec.earliest());
    }
  }

  private static long offset(Admin admin, OffsetSpec which) throws Exception {
    return admin.listOffsets(Map.of(PARTITION, which)).partitionResult(PARTITION).get().offset();
  }

  private StockTool run(String... command) {
    return ToolProcess.milena(
        "", Stream.concat(Stream.of(command), Stream.of("-b", bootstrap())).toArray(String[]::new));
  }

  private void awaitHealth(String expected) {
    Await.until(
        "health says " + expected, () -> run("cluster", "health").output().contains(expected));
  }
}
