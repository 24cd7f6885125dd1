package milena.node;

import static milena.node.ReplicaFiles.delete;
import static milena.node.ReplicaFiles.files;
import static milena.node.ReplicaFiles.flipBit;
import static milena.node.ReplicaFiles.restore;
import static milena.node.ReplicaFiles.restoreBlocks;
import static milena.node.ReplicaFiles.shorten;
import static milena.node.ReplicaFiles.values;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.broker.partition.PartitionHandle;
import milena.common.Problem;
import milena.it.fixture.Await;
import milena.it.fixture.ToolProcess;
import milena.metadata.PartitionImage;
import milena.record.RecordBatch;
import milena.testing.SideBySide;
import milena.testing.Slow;
import milena.testing.WireClient;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.junit.runner.RunWith;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Brokers return with less than they had. Node 1 is the controller. The model check and the
 * simulation cover the orders of faults; these tests add real files, clients and health reports.
 */
@RunWith(SideBySide.class)
@Category(Slow.class)
public class ReturningReplicasIT extends JUnitSuite {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);
  private static final String SEGMENT = "t-0/00000000000000000000.log";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private MilenaCluster cluster;

  @After
  public void stopCluster() {
    cluster.close();
  }

  @Test
  public void replicasAreCompleteWithoutMetaProperties() throws Exception {
    start(MilenaCluster.builder().nodes(1).brokers(1), 2, 1, 2);
    write(1, 5);
    cluster.stopNode(2);
    cluster.stopNode(1);
    Files.delete(data(1).resolve("meta.properties"));
    Files.delete(data(2).resolve("meta.properties"));

    cluster.startNode(1);
    await(now -> now.leader() == 1);
    cluster.startNode(2);

    assertNothingLost(5, 1, 2);
  }

  @Test
  public void aCopyOfARunningLeaderDoesNotLead() throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(2), 2, 3, 2);
    write(1, 5);
    Path snapshot = snapshot(data(3));
    write(6, 10);
    kill(2);
    kill(3);
    restore(snapshot, data(3));

    cluster.startNode(3);
    assertFalse(await(now -> true).hasLeader());
    cluster.startNode(2);

    assertNothingLost(10, 2, 3);
  }

  @Test
  public void metadataThatAreOlderThanTheLogsReuseNoLeaderEpochOrProducerId() throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(2), 2, 2, 3);
    write(1, 5);
    Path snapshot = snapshot(data(1));
    for (int broker : List.of(2, 3, 2, 3)) {
      cluster.stopNode(broker);
      cluster.startNode(broker);
      awaitInSync(2, 3);
    }
    write(6, 10);
    int lastEpoch = await(now -> true).leaderEpoch();
    List.of(3, 2, 1).forEach(cluster::stopNode);
    restore(snapshot, data(1));

    List.of(1, 2, 3).forEach(cluster::startNode);

    await(now -> now.leaderEpoch() > lastEpoch && now.isr().size() == 2);
    ToolProcess.milena("", "cluster", "accept-rollback", "--yes", "-b", cluster.bootstrapServers())
        .printed("Accepted the rollback");
    write(11, 12);
    assertNothingLost(12, 2, 3);
  }

  @Test
  public void aLeaderWithoutTheControllerResetsNoConsumerThatIsAhead() throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(1), 1, 2);
    write(1, 5);
    assertEquals(Errors.OFFSET_OUT_OF_RANGE, fetchError(9));

    cluster.stopNode(1);

    Await.until("the leader is in doubt", () -> fetchError(9) == Errors.NOT_LEADER_OR_FOLLOWER);
    assertEquals(Errors.NONE, fetchError(4));
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, epochEndError(7));
    assertEquals(Errors.NONE, epochEndError(0));
    cluster.startNode(1);
    Await.until("the leader is sure", () -> fetchError(9) == Errors.OFFSET_OUT_OF_RANGE);
  }

  @Test
  public void aLeaderWithAnUnnoticedLossLetsConsumersWaitBrieflyForItsFollower() throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(2), 2, 2, 3);
    write(1, 10);
    stopOnceCommitted(3, 10);
    loseTail(2, 8, 8);

    cluster.startNode(2);
    Await.until("the leader serves", () -> fetchError(4) == Errors.NONE);
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, epochEndError(0));
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, fetchError(10));
    Await.until("the wait ends", () -> epochEndError(0) == Errors.NONE);
    assertEquals(Errors.OFFSET_OUT_OF_RANGE, fetchError(10));
    cluster.startNode(3);
    assertNothingLost(10, 2, 3);
  }

  /** A client without leader epochs takes it for the leader a little longer, and would reset. */
  @Test
  public void aLeaderThatIsReplacedForAnUnnoticedLossResetsNoConsumer() throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(2), 2, 2, 3);
    write(1, 10);
    stopOnceCommitted(3, 10);
    loseTail(2, 8, 8);
    cluster.startNode(2);
    Await.until("the leader serves", () -> fetchError(4) == Errors.NONE);

    CompletableFuture<Void> started = CompletableFuture.runAsync(() -> cluster.startNode(3));
    Set<Errors> errors = new HashSet<>();
    Await.until(
        "the records are back",
        () -> {
          errors.add(fetchError(10));
          return errors.contains(Errors.NONE);
        });
    started.join();
    assertEquals(Set.of(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NONE), errors);
  }

  /** The log directory's high watermark is a later log's, and makes the record look committed. */
  @Test
  public void anUncommittedRecordInARestoredPartitionIsSetAside() throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(2), 1, 2, 3);
    write(1, 5);
    cluster.stopNode(2);
    Path older = snapshot(data(2).resolve("t-0"));
    appendUncommitted(older, 5);
    write(6, 10);
    cluster.startNode(2);
    awaitInSync(2, 3);
    Await.until("all is committed", () -> replica(2).view().highWatermark() == 10);

    cluster.stopNode(2);
    Utils.delete(data(2).resolve("t-0").toFile());
    Files.move(older, data(2).resolve("t-0"));
    cluster.startNode(2);

    awaitInSync(2, 3);
    assertEquals(numbers(1, 10), values(data(2).resolve("t-0")));
    assertEquals(numbers(1, 10), read(10));
    assertEquals(numbers(1, 1), setAside(2));
    awaitProblem(2, Problem.Kind.DATA_LOSS, "harmless if this replica was restored");
  }

  @Test
  public void theLaterEpochOfAnOlderCopyDoesNotMakeItTheLongestLog() throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(2), 1, 2, 3);
    write(1, 10);
    Await.until("all is committed", () -> replica(3).view().highWatermark() == 10);
    cluster.stopNode(3);
    cluster.stopNode(2);
    byte[] bytes = Files.readAllBytes(data(2).resolve(SEGMENT));
    int last = 0;
    for (int i = 0; i < 9; i++) {
      last += RecordBatch.at(ByteBuffer.wrap(bytes), last).sizeInBytes();
    }
    ByteBuffer.wrap(bytes).putInt(last + 12, 1); // the leader epoch of the last batch
    Files.write(data(2).resolve(SEGMENT), bytes);
    Files.writeString(data(2).resolve("t-0/leader-epoch-checkpoint"), "0\n2\n0 0\n1 9\n");

    cluster.startNode(2);
    cluster.startNode(3);

    awaitInSync(2, 3);
    assertEquals(3, await(now -> true).leader());
    assertEquals(numbers(1, 10), read(10));
  }

  @Test
  public void anOlderCopyDoesNotReplaceALogWhoseRecordsAreAllDeleted() throws Exception {
    restoreAfterDeletingAll(2);
  }

  @Test
  public void anOlderCopyIsNotLongerThanALogWhoseRecordsAreAllDeleted() throws Exception {
    restoreAfterDeletingAll(1); // without an ELR, the controller compares the logs
  }

  private void restoreAfterDeletingAll(int minInSync) throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(2), minInSync, 2, 3);
    write(1, 5);
    cluster.stopNode(2);
    Path older = snapshot(data(2).resolve("t-0"));
    appendUncommitted(older, 5);
    appendUncommitted(older, 6);
    cluster.startNode(2);
    awaitInSync(2, 3);
    write(6, 6);
    Await.until("all is committed", () -> replica(2).view().highWatermark() == 6);
    cluster.stopNode(2);
    cluster.startNode(2);
    awaitInSync(2, 3);
    deleteBefore(6);
    cluster.stopNode(3);
    cluster.stopNode(2);

    Utils.delete(data(2).resolve("t-0").toFile());
    Files.move(older, data(2).resolve("t-0"));
    cluster.startNode(2);
    cluster.startNode(3);
    awaitInSync(2, 3);
    assertEquals(3, await(now -> true).leader());
    assertEquals(6, replica(3).view().log().logStartOffset());
    assertEquals(6, replica(3).view().log().logEndOffset());
    Await.until(
        "the idle log is complete", () -> Files.notExists(data(2).resolve("t-0/incomplete")));
  }

  private void deleteBefore(long offset) throws Exception {
    try (Admin admin = admin()) {
      admin
          .deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(offset)))
          .all()
          .get(60, TimeUnit.SECONDS);
    }
  }

  /** Appends the first batch again, at this offset. */
  private static void appendUncommitted(Path partition, long offset) throws IOException {
    Path segment = partition.resolve(Path.of(SEGMENT).getFileName());
    byte[] bytes = Files.readAllBytes(segment);
    byte[] batch = Arrays.copyOf(bytes, RecordBatch.at(ByteBuffer.wrap(bytes), 0).sizeInBytes());
    ByteBuffer.wrap(batch).putLong(0, offset);
    Files.write(segment, batch, StandardOpenOption.APPEND);
  }

  /** Only this error makes librdkafka leave its preferred replica for the leader. */
  @Test
  public void aFollowerOutsideTheIsrReportsAnOffsetPastItsEndAsOutOfRange() throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(2), 1, 3, 2);
    write(1, 5);
    assertEquals(Errors.OFFSET_OUT_OF_RANGE, fetchError(9));
    kill(2);
    write(6, 10);
    kill(3);

    cluster.startNode(2);
    Await.until("the replica serves", () -> fetchError(0) == Errors.NONE);
    assertEquals(Errors.OFFSET_OUT_OF_RANGE, fetchError(9));
  }

  private Errors epochEndError(int leaderEpoch) throws IOException {
    OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData();
    OffsetForLeaderPartition partition = new OffsetForLeaderPartition().setLeaderEpoch(leaderEpoch);
    request
        .topics()
        .add(new OffsetForLeaderTopic().setTopic("t").setPartitions(List.of(partition)));
    try (WireClient client = connect()) {
      OffsetForLeaderEpochResponseData response =
          client.call(OffsetForLeaderEpochResponseData.class, request, 4);
      return Errors.forCode(response.topics().find("t").partitions().get(0).errorCode());
    }
  }

  /** Connects to broker 2. */
  private WireClient connect() throws IOException {
    int port = Integer.parseInt(cluster.node(2).bootstrapServers().split(":")[1]);
    return new WireClient(new InetSocketAddress("127.0.0.1", port));
  }

  private Errors fetchError(long offset) throws IOException {
    FetchPartition partition =
        new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1024);
    FetchTopic topic = new FetchTopic().setTopic("t").setPartitions(List.of(partition));
    try (WireClient client = connect()) {
      FetchResponseData response =
          client.call(
              FetchResponseData.class, new FetchRequestData().setTopics(List.of(topic)), 11);
      return Errors.forCode(response.responses().get(0).partitions().get(0).errorCode());
    }
  }

  @Test
  public void theLastLeaderWaitsForTheOthersWhenItsPartitionIsShortOrGone() throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(2), 1, 2, 3);
    write(1, 10);
    cluster.stopNode(3);
    cluster.stopNode(2);
    shorten(data(2).resolve(SEGMENT));
    cluster.startNode(2);
    awaitProblem(2, Problem.Kind.DATA_AT_RISK, "Start or upgrade brokers [3]");
    cluster.stopNode(2); // the first start has hidden the gap behind a new segment
    cluster.startNode(2);
    cluster.startNode(3);
    assertNothingLost(10, 2, 3);

    cluster.stopNode(2);
    cluster.stopNode(3);
    delete(data(3).resolve("t-0"));
    cluster.startNode(3);
    awaitProblem(3, Problem.Kind.DATA_AT_RISK, "Start or upgrade brokers [2]");
    cluster.startNode(2);
    assertNothingLost(10, 2, 3);
  }

  @Test
  public void aKilledLeaderWithoutACompactedSegmentFetchesItAgain() throws Exception {
    MilenaCluster.Builder builder = MilenaCluster.builder().controllers(1).brokers(2);
    builder.config("log.cleanup.policy", "compact").config("log.cleaner.backoff.ms", "600000");
    start(builder.config("log.roll.ms", "1"), 1, 2, 3);
    for (int i = 1; i <= 5; i++) {
      write(i, i); // a segment each
    }
    cluster.stopNode(3);
    kill(2);
    Files.delete(data(2).resolve("t-0/00000000000000000002.log"));
    cluster.startNode(2);
    cluster.startNode(3);
    assertNothingLost(5, 2, 3);
  }

  @Test
  public void committedRecordsThatTheLeaderHasReplacedAreSetAsideAndReported() throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(2), 1, 2, 3);
    write(1, 5);
    Path snapshot = snapshot(data(2));
    write(6, 10);
    stopOnceCommitted(3, 10);
    kill(2);
    restoreBlocks(snapshot, data(2));
    cluster.startNode(2);
    write(11, 12);

    cluster.startNode(3);

    awaitInSync(2, 3);
    assertEquals(List.of("1", "2", "3", "4", "5", "11", "12"), read(7));
    awaitProblem(3, Problem.Kind.DATA_LOSS, "set aside offsets 5 to 9");
    cluster.stopNode(3);
    cluster.startNode(3);
    awaitProblem(3, Problem.Kind.DATA_AT_RISK, "may be the only copy");
    assertEquals(numbers(6, 10), setAside(3));
  }

  @Test
  public void aReplicaThatReturnsLateAfterAPowerLossSetsItsTailAside() throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(3), 2, 2, 3, 4);
    write(1, 10);
    losePower(2, 10, 10);
    losePower(3, 9, 9);
    losePower(4, 9, 9);

    cluster.startNode(3);
    cluster.startNode(4);
    write(11, 12);
    cluster.startNode(2);
    awaitInSync(2, 3, 4);
    assertEquals(numbers(11, 12), read(11).subList(9, 11));
    awaitProblem(2, Problem.Kind.DATA_LOSS, "power failure. Broker 2 has set aside offsets 9 to 9");
    assertEquals(numbers(10, 10), setAside(2));
  }

  /** Kills the broker, and leaves its files as after a reboot. */
  private void losePower(int node, int keptRecords, int checkpoint) throws Exception {
    loseTail(node, keptRecords, checkpoint);
    Files.writeString(data(node).resolve("milena.boot"), "another\n");
  }

  /** Kills the broker, and truncates its log. Each record is a batch. */
  private void loseTail(int node, int keptRecords, int checkpoint) throws Exception {
    kill(node);
    byte[] bytes = Files.readAllBytes(data(node).resolve(SEGMENT));
    int size = 0;
    for (int i = 0; i < keptRecords; i++) {
      size += RecordBatch.at(ByteBuffer.wrap(bytes), size).sizeInBytes();
    }
    Files.write(data(node).resolve(SEGMENT), Arrays.copyOf(bytes, size));
    Files.writeString(
        data(node).resolve("replication-offset-checkpoint"), "0\n1\nt 0 " + checkpoint + "\n");
    Files.deleteIfExists(data(node).resolve("milena.committed-epochs"));
  }

  @Test
  public void segmentsThatAllReplicasLackAreNotFetchedAgain() throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(2).config("log.roll.ms", "1"), 2, 2, 3);
    for (int i = 1; i <= 5; i++) {
      write(i, i); // a segment each
    }
    for (int node : List.of(3, 2)) {
      cluster.stopNode(node);
      Files.delete(data(node).resolve(SEGMENT));
      Files.delete(data(node).resolve("t-0/00000000000000000001.log"));
    }

    cluster.startNode(2);
    cluster.startNode(3);
    write(6, 6);
    assertEquals(numbers(3, 6), read(6));
    awaitProblem(await(now -> true).leader(), Problem.Kind.DATA_LOSS, "offsets 0 to 1 are missing");
    assertEquals(List.of(), files(data(2), "-truncated"));
    assertEquals(List.of(), files(data(3), "-truncated"));
  }

  @Test
  public void aSingleReplicaComesBackShorterAndSaysSo() throws Exception {
    start(MilenaCluster.builder().controllers(1).brokers(1), 1, 2);
    write(1, 5);
    cluster.stopNode(2);
    Path snapshot = snapshot(data(2));
    cluster.startNode(2);
    write(6, 10);
    kill(2);
    restore(snapshot, data(2));

    cluster.startNode(2);

    assertEquals(numbers(1, 5), read(5));
    awaitProblem(2, Problem.Kind.DATA_LOSS, "Its log ends at offset 5");
  }

  @Test
  public void damagedReplicasAreRepairedOnlyFromAnIntactOne() throws Exception {
    MilenaCluster.Builder builder = MilenaCluster.builder().controllers(1).brokers(2);
    start(builder.config("log.roll.ms", "1"), 2, 2, 3);
    for (int i = 1; i <= 5; i++) {
      write(i, i); // a segment each
    }
    Path followers = data(3).resolve("t-0/00000000000000000003.log");
    byte[] intact = Files.readAllBytes(followers);
    int epoch = await(now -> true).leaderEpoch();
    flipBit(followers, intact.length - 2); // only the checksum shows this
    flipBit(data(2).resolve(SEGMENT), RecordBatch.MAGIC);
    assertEquals(Errors.CORRUPT_MESSAGE, fetchError(0));

    awaitProblem(2, Problem.Kind.UNREADABLE, "Offsets 0 to 0 of t-0 are damaged");
    awaitProblem(3, Problem.Kind.DATA_AT_RISK, "Offsets 3 to 3 of t-0 are damaged");
    write(6, 6);
    assertEquals(epoch, await(now -> true).leaderEpoch());
    assertEquals(List.of(), files(data(2), "-truncated"));
    assertEquals(List.of(), files(data(3), "-truncated"));

    Files.write(followers, intact, StandardOpenOption.WRITE);
    await(now -> now.leader() == 3);
    assertNothingLost(6, 2, 3);
    assertEquals(6, files(files(data(2), "-truncated").get(0), ".log").size());

    shorten(data(2).resolve("t-0/00000000000000000004.log"));
    replica(2).suspectDamage();
    await(now -> now.leaderEpoch() == epoch + 2);
    assertNothingLost(6, 2, 3);
  }

  private void start(MilenaCluster.Builder builder, int minInSync, Integer... replicas)
      throws Exception {
    cluster = builder.directory(folder.getRoot().toPath()).start();
    NewTopic topic =
        new NewTopic(PARTITION.topic(), Map.of(0, List.of(replicas)))
            .configs(Map.of("min.insync.replicas", "" + minInSync));
    try (Admin admin = admin()) {
      admin.createTopics(List.of(topic)).all().get(60, TimeUnit.SECONDS);
    }
  }

  private Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
  }

  private void kill(int node) throws Exception {
    cluster.killNode(node);
    await(now -> !now.isr().contains(node));
  }

  private void stopOnceCommitted(int follower, long end) {
    Await.until(
        "the follower knows the high watermark",
        () -> replica(follower).view().highWatermark() == end);
    cluster.stopNode(follower);
  }

  private void write(int first, int last) throws Exception {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers()),
            new StringSerializer(),
            new StringSerializer())) {
      for (String value : numbers(first, last)) {
        producer.send(new ProducerRecord<>("t", 0, value, value)).get(60, TimeUnit.SECONDS);
      }
    }
  }

  private List<String> read(long end) {
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", cluster.bootstrapServers(), "fetch.max.wait.ms", "20"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(PARTITION));
      consumer.seek(PARTITION, 0);
      Await.until(
          "offset " + end + " is read",
          () -> {
            consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
            return consumer.position(PARTITION) >= end;
          });
    }
    return values;
  }

  private static List<String> numbers(int first, int last) {
    return IntStream.rangeClosed(first, last).mapToObj(String::valueOf).toList();
  }

  private void assertNothingLost(int records, Integer... replicas) throws Exception {
    awaitInSync(replicas);
    for (int node : replicas) {
      assertEquals(numbers(1, records), values(data(node).resolve("t-0")));
    }
    assertEquals(numbers(1, records), read(records));
    for (int node : replicas) {
      Await.until("no records are at risk", () -> texts(node, Problem.Kind.DATA_AT_RISK).isEmpty());
      assertEquals(List.of(), texts(node, Problem.Kind.DATA_LOSS));
    }
  }

  private PartitionImage await(Predicate<PartitionImage> condition) throws Exception {
    return ImageWait.until(
            NodeRuns.runOf(cluster.node(1)).core().images(),
            now -> condition.test(now.topic("t").partition(0)))
        .topic("t")
        .partition(0);
  }

  private void awaitInSync(Integer... replicas) throws Exception {
    await(now -> Set.copyOf(now.isr()).equals(Set.of(replicas)));
  }

  private PartitionHandle replica(int node) {
    return NodeRuns.runOf(cluster.node(node)).parts().registry().all().stream()
        .filter(replica -> replica.view().name().equals(PARTITION))
        .findAny()
        .orElseThrow();
  }

  private List<String> texts(int node, Problem.Kind kind) {
    return NodeRuns.runOf(cluster.node(node)).core().problems().own().stream()
        .filter(problem -> problem.kind() == kind)
        .map(Problem::text)
        .toList();
  }

  private void awaitProblem(int node, Problem.Kind kind, String part) {
    Await.until(part, () -> texts(node, kind).stream().anyMatch(text -> text.contains(part)));
  }

  private Path data(int node) {
    return folder.getRoot().toPath().resolve("" + node);
  }

  private List<String> setAside(int node) throws IOException {
    List<Path> kept = files(data(node), "-truncated");
    assertEquals(1, kept.size());
    return values(kept.get(0));
  }

  private Path snapshot(Path directory) throws IOException {
    Path copy = folder.newFolder().toPath().resolve("snapshot");
    try (Stream<Path> files = Files.walk(directory)) {
      // Closing a copy's source would release the running node's lock.
      for (Path file : files.filter(each -> !each.toString().matches(".*\\.(lock|tmp)")).toList()) {
        Files.copy(file, copy.resolve(directory.relativize(file)));
      }
    }
    return copy;
  }
}
