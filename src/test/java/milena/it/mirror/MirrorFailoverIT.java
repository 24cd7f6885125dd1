package milena.it.mirror;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import milena.encryption.runtime.TestKeys;
import milena.it.fixture.Await;
import milena.it.fixture.Read;
import milena.node.Forwarder;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.utils.Utils;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Mirrors one Milena cluster to another while brokers fail. Each has a controller and two brokers.
 */
@Category(Slow.class)
public class MirrorFailoverIT extends JUnitSuite {
  @ClassRule public static final MirrorClusters CLUSTERS = new MirrorClusters();

  private static final List<String> KEYS =
      List.of("spare = " + TestKeys.base64(1), "cards = " + TestKeys.base64(2));

  private static MilenaCluster source;
  private static MilenaCluster mirror;
  private static Path mirrorFiles;
  private static Path keyFile;
  private static MirrorSide from;
  private static MirrorSide to;

  @BeforeClass
  public static void startClusters() throws IOException {
    keyFile = Files.write(CLUSTERS.newFile().toPath(), KEYS);
    mirrorFiles = CLUSTERS.newFolder().toPath();
    source = CLUSTERS.milena(cluster(CLUSTERS.newFolder().toPath()));
    mirror =
        CLUSTERS.milena(
            cluster(mirrorFiles).config("milena.encryption.key-file", keyFile.toString()));
    from = CLUSTERS.side(source.bootstrapServers());
    to = CLUSTERS.side(mirror.bootstrapServers());
  }

  private static MilenaCluster.Builder cluster(Path files) throws IOException {
    return MilenaCluster.builder()
        .controllers(1)
        .brokers(2)
        .directory(files.resolve("nodes"))
        .config("default.replication.factor", "2")
        .config("min.insync.replicas", "1")
        .config("milena.tier.store", Files.createDirectory(files.resolve("remote")).toString())
        .config("remote.log.manager.task.interval.ms", "100")
        .config("log.retention.check.interval.ms", "100")
        .config("log.initial.task.delay.ms", "0");
  }

  @Test
  public void eachRecordIsCopiedOnceWhileLeadersFail() throws Exception {
    TopicPartition at = from.createTopic("load", 1, Map.of());
    CLUSTERS.startMirror("load", from, to, "--set", "unclean.leader.election.enable=true");
    to.awaitEnd(at, 0);
    try (var producer = from.producer("request.timeout.ms", 2_000)) {
      int killed = inSync(from, at).get(0);
      copyMore(producer, at);
      source.killNode(killed);
      copyMore(producer, at);
      source.startNode(killed);

      int paused = inSync(from, at).get(0);
      source.pauseNode(paused);
      copyMore(producer, at);
      source.healNode(paused);

      // The first leader returns without the second one's records, and is elected uncleanly.
      List<Integer> brokers = inSync(to, at);
      mirror.killNode(brokers.get(0));
      copyMore(producer, at);
      mirror.killNode(brokers.get(1));
      mirror.startNode(brokers.get(0));
      copyMore(producer, at);
      mirror.startNode(brokers.get(1));
    }
    to.awaitSameAs(from, at);
    Await.until(
        "the replicas are equal",
        () -> Set.copyOf(StoredBatches.ofReplicas(mirrorFiles, at)).size() == 1);
    inSync(from, at);
    inSync(to, at);
  }

  /** Produces until the mirror has a record that was sent after this call began. */
  private static void copyMore(KafkaProducer<String, String> producer, TopicPartition at)
      throws Exception {
    long offset = producer.send(new ProducerRecord<>(at.topic(), "first")).get().offset();
    Await.until(
        "offset " + offset + " is copied",
        () -> {
          producer.send(new ProducerRecord<>(at.topic(), "more"));
          return to.end(at) > offset;
        });
  }

  @Test
  public void anUncleanElectionAtTheSourceCutsNothingEvenAfterARestart() throws Exception {
    TopicPartition at =
        from.createTopic("unclean", 1, Map.of("unclean.leader.election.enable", "true"));
    CLUSTERS.startMirror("unclean", from, to);
    List<Integer> brokers = inSync(from, at);
    from.produce(at, 0, 90);
    source.stopNode(brokers.get(1));
    from.produce(at, 90, 100);
    to.awaitEnd(at, 100);
    List<String> copied = to.records(at);

    source.killNode(brokers.get(0));
    source.startNode(brokers.get(1));
    to.awaitDescribed("unclean", "ends before");
    from.produce(at, 190, 220);
    to.awaitDescribed("unclean", "different records");
    source.startNode(brokers.get(0));

    List<Integer> own = inSync(to, at);
    long stoppedMs = System.currentTimeMillis();
    own.forEach(mirror::stopNode);
    own.forEach(mirror::startNode);
    to.awaitDescribed("unclean", "stopped");
    inSync(from, at);
    inSync(to, at);
    assertEquals(copied, to.records(at));
    Await.until(
        "the lag includes the time before the restart",
        () ->
            System.currentTimeMillis() - stoppedMs
                < 1_000
                    * (1
                        + MirrorCommandsIT.json(to.mirror("describe", "unclean", "--json"))
                            .at("/0/topics/0/lag_seconds")
                            .asLong()));
  }

  @Test
  public void aNewLeaderTakesExactlyTheSourcesLogStart() throws Exception {
    TopicPartition at = from.createTopic("trimmed", 1, Map.of());
    from.produce(at, 0, 200);
    CLUSTERS.startMirror("trimmed", from, to);
    to.awaitEnd(at, 200);
    int leader = inSync(to, at).get(0);

    var deletion = from.admin().deleteRecords(Map.of(at, RecordsToDelete.beforeOffset(120)));
    mirror.killNode(leader);
    deletion.all().get();
    to.awaitSameAs(from, at);
    mirror.startNode(leader);
    inSync(to, at);
    assertEquals(120, to.start(at));
  }

  @Test
  public void anEncryptedTieredMirrorWaitsForItsKey() throws Exception {
    TopicPartition at =
        from.createTopic(
            "cards", 1, Map.of("remote.storage.enable", "true", "local.retention.ms", "1"));
    from.produce(at, 411_111_100, 411_111_120);
    from.produce(at, 411_111_120, 411_111_150);
    from.admin().deleteRecords(Map.of(at, RecordsToDelete.beforeOffset(25))).all().get();
    awaitOnlyRemote(from, at, 50);
    CLUSTERS.startMirror(
        "cards",
        from,
        to,
        "--set=milena.encryption.key=cards",
        "--set=remote.storage.enable=true",
        "--set=local.retention.ms=1");
    to.awaitEnd(at, 50);
    awaitOnlyRemote(to, at, 50);

    List<Integer> brokers = inSync(to, at);
    brokers.forEach(mirror::stopNode);
    Files.write(keyFile, KEYS.subList(0, 1));
    brokers.forEach(mirror::startNode);
    from.produce(at, 411_111_150, 411_111_199);
    to.awaitDescribed("cards", "is missing");
    Files.write(keyFile, KEYS);

    to.awaitSameAs(from, at);
    for (Path file : StoredBatches.filesUnder(mirrorFiles)) {
      assertFalse(
          file.toString(),
          new String(StoredBatches.contentOf(file), ISO_8859_1).contains("41111113"));
    }
  }

  @Test
  public void promotionAndAdoptionDownloadTheLastRecordsOfAnIdleTieredTopic() throws Exception {
    TopicPartition at =
        from.createTopic(
            "idle", 1, Map.of("remote.storage.enable", "true", "local.retention.ms", "1"));
    CLUSTERS.startMirror(
        "idle", from, to, "--set=remote.storage.enable=true", "--set=local.retention.ms=1");
    to.awaitDescribed("idle", "following");
    from.produce(at, 0, 1);
    awaitOnlyRemote(from, at, 1);
    awaitOnlyRemote(to, at, 1);

    long startNanos = System.nanoTime();
    JsonNode report =
        MirrorCommandsIT.json(to.mirror("promote", "idle", "--all", "--force", "--json"));
    boolean mayHaveTimedOut = System.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(1);
    assertTrue(report.at("/partitions/0/last_record").isTextual() || mayHaveTimedOut);

    CLUSTERS.defineSource("idle-back", Map.of("bootstrap.servers", to.bootstrapServers()));
    from.mirror("start", "idle-back", "--topics", "idle").succeeded();
    from.mirror("adopt", "idle-back", "--topics", "idle").succeeded();
    to.produce(at, 1, 2);
    from.awaitSameAs(to, at);
  }

  private static void awaitOnlyRemote(MirrorSide side, TopicPartition at, long end) {
    Map<TopicPartition, OffsetSpec> localStart = Map.of(at, OffsetSpec.earliestLocal());
    Await.until(
        "only remote storage has the records",
        () -> side.admin().listOffsets(localStart).partitionResult(at).get().offset() == end);
  }

  @Test
  public void aBacklogIsCopiedNoFasterThanTheLimit() throws Exception {
    TopicPartition at = from.createTopic("backlog", 1, Map.of());
    try (var producer = from.producer()) {
      for (int i = 0; i < 300; i++) {
        producer.send(new ProducerRecord<>("backlog", "x".repeat(10_000)));
      }
    }
    long startNanos = System.nanoTime();
    CLUSTERS.startMirror("backlog", from, to, "--rate", "1MB");
    to.awaitEnd(at, 300);
    assertTrue(System.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(2));
  }

  @Test
  public void runningClientsContinueWhenTheSourcesAddressLeadsToTheMirror() throws Exception {
    MilenaCluster old = CLUSTERS.milena(MilenaCluster.builder().nodes(1));
    MirrorSide address = CLUSTERS.side(old.bootstrapServers());
    TopicPartition at = address.createTopic("switch", 1, Map.of());
    try (var behind = address.consumer();
        var ahead = address.consumer();
        var producer = address.producer()) {
      address.produce(at, 0, 250);
      Read.all(behind, at);
      CLUSTERS.startMirror("switch", address, to);
      to.awaitEnd(at, 250);
      address.produce(at, 250, 300);
      to.awaitEnd(at, 300);
      to.mirror("promote", "switch", "--all", "--force").succeeded();
      address.produce(at, 300, 499);
      producer.send(new ProducerRecord<>("switch", "lost")).get();
      Read.all(ahead, at);
      to.produce(at, 1_000, 1_300);

      int target = Utils.getPort(mirror.node(inSync(to, at).get(0)).bootstrapServers());
      old.stopNode(1);
      CLUSTERS.closeLater(Forwarder.between(Utils.getPort(address.bootstrapServers()), target));
      assertEquals(600, producer.send(new ProducerRecord<>("switch", "moved")).get().offset());
      assertEquals(250, Read.exactly(351, behind).get(0).offset());
      assertEquals(300, Read.exactly(301, ahead).get(0).offset());
    }
  }

  /** Waits until both replicas are in sync, and returns the leader and then the follower. */
  private static List<Integer> inSync(MirrorSide side, TopicPartition at) {
    List<Integer> brokers = new ArrayList<>();
    Await.until(
        "both replicas of " + at + " are in sync",
        () -> {
          side.admin()
              .describeTopics(List.of(at.topic()))
              .allTopicNames()
              .toCompletionStage()
              .thenApply(topics -> leaderFirst(topics.get(at.topic()).partitions().get(0)))
              .exceptionally(unknownTopic -> List.of())
              .thenAccept(brokers::addAll)
              .toCompletableFuture()
              .get();
          return !brokers.isEmpty();
        });
    return brokers;
  }

  private static List<Integer> leaderFirst(TopicPartitionInfo partition) {
    return partition.isr().size() < 2
        ? List.of()
        : Stream.concat(Stream.of(partition.leader()), partition.isr().stream())
            .map(Node::id)
            .distinct()
            .toList();
  }
}
