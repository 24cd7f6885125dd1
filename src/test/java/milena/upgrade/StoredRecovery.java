package milena.upgrade;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import milena.broker.raft.StoredMetadata;
import milena.it.fixture.Await;
import milena.metadata.ClusterImage;
import milena.metadata.recovery.RecoveryCodec;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

/**
 * This program stores a cluster with a partition in each state of recovery, which release 0.7 wrote
 * down as one state machine. Real faults lead to each state, and a stopped broker keeps the
 * partitions in them. The checks use only what clients and operators see, so they hold for any
 * design of recovery.
 */
final class StoredRecovery {
  private static final int CONTROLLER = 1;

  /** Returns from a clean shutdown with damaged files. */
  private static final int DAMAGED = 2;

  /** These two stop first, and so miss what happens next. */
  private static final int EARLY = 3;

  private static final int PAUSED = 4;
  private static final int POWERLESS = 5;

  /** Stays stopped. It has the highest id, so that a smaller cluster lacks it. */
  private static final int ABSENT = 6;

  private static final int RECORDS = 10;
  private static final int KEPT = 4;
  private static final String FIRST_SEGMENT = "00000000000000000000.log";

  /** A topic with one partition, and the state in which release 0.7 leaves that partition. */
  private record Case(String topic, String state, List<Integer> replicas) {}

  private static final Case REPAIRING =
      new Case("repairing", "Repairing", List.of(CONTROLLER, DAMAGED, ABSENT));
  private static final Case AWAITING =
      new Case("awaiting", "AwaitingCandidate", List.of(ABSENT, EARLY));
  private static final Case COMPARING =
      new Case("comparing", "Comparing", List.of(DAMAGED, ABSENT));
  private static final Case UNCLEAN =
      new Case("unclean", "ComparingRunning", List.of(ABSENT, EARLY, PAUSED));
  private static final Case POWER_LOSS =
      new Case("power-loss", "AfterPowerLoss", List.of(POWERLESS, ABSENT));
  private static final Case UNDELETED = new Case("undeleted", "Undeleted", List.of(ABSENT));

  /** Each replica has acknowledged records that the other lacks. Release 0.7 has stopped it. */
  private static final Case DISPUTED = new Case("disputed", "Serving", List.of(DAMAGED, EARLY));

  /** Its leader lost records unnoticed, and the replica that still has them is stopped. */
  private static final Case UNVERIFIED =
      new Case("unverified", "Serving", List.of(DAMAGED, ABSENT));

  /** An unclean election gave up records, which their broker has set aside since. */
  private static final Case SET_ASIDE = new Case("set-aside", "Serving", List.of(DAMAGED, EARLY));

  private static final List<Case> CASES =
      List.of(
          REPAIRING,
          AWAITING,
          COMPARING,
          UNCLEAN,
          POWER_LOSS,
          UNDELETED,
          DISPUTED,
          UNVERIFIED,
          SET_ASIDE);

  private final Path directory;
  private final MilenaCluster cluster;
  private final String servers;
  private final Admin admin;

  private StoredRecovery(Path directory, MilenaCluster cluster, Admin admin) {
    this.directory = directory;
    this.cluster = cluster;
    this.servers = cluster.node(CONTROLLER).bootstrapServers();
    this.admin = admin;
  }

  private interface Step {
    void run(StoredRecovery stored) throws Exception;
  }

  private static void inCluster(Path directory, int lastBroker, Step step) throws Exception {
    MilenaCluster.Builder plan =
        StoredCluster.plan(directory, 1)
            .brokers(lastBroker - 1)
            // No wait for a stopped broker may end by itself.
            .config("broker.session.timeout.ms", "120000")
            .config("auto.leader.rebalance.enable", "false")
            .config("milena.deleted.topics.ms", Long.toString(Long.MAX_VALUE / 2));
    try (MilenaCluster cluster = plan.start();
        Admin admin =
            Admin.create(
                Map.of("bootstrap.servers", cluster.node(CONTROLLER).bootstrapServers()))) {
      step.run(new StoredRecovery(directory, cluster, admin));
    }
  }

  /**
   * @param args the directory
   */
  public static void main(String[] args) throws Exception {
    Path directory = Files.createDirectories(Path.of(args[0]));
    inCluster(directory, ABSENT, StoredRecovery::fill);
    assertEquals(expectedStates(), statesIn(directory));
    Runtime.getRuntime().halt(0);
  }

  private void fill() throws Exception {
    for (Case each : CASES) {
      var replicas = Map.of(0, each.replicas());
      admin.createTopics(List.of(new NewTopic(each.topic(), replicas))).all().get();
    }
    Await.allInSync(servers);
    for (Case each : CASES) {
      write(each, "old", RECORDS);
    }
    admin.deleteTopics(List.of(UNDELETED.topic())).all().get();
    Await.until("the files are kept", () -> has(ABSENT, "undeleted-0.*kept-delete"));

    cluster.stopNode(EARLY);
    cluster.stopNode(PAUSED);
    write(AWAITING, "later", RECORDS);
    write(SET_ASIDE, "lost", RECORDS);
    cluster.stopNode(ABSENT);
    cluster.stopNode(DAMAGED);
    cluster.killNode(POWERLESS);

    corrupt(REPAIRING, DAMAGED);
    shorten(COMPARING, DAMAGED);
    shortenUnnoticed(DISPUTED, DAMAGED);
    shortenUnnoticed(UNVERIFIED, DAMAGED);
    shortenUnnoticed(POWER_LOSS, POWERLESS);
    Files.writeString(home(POWERLESS).resolve("milena.boot"), UUID.randomUUID() + "\n");

    cluster.startNode(EARLY);
    elect(SET_ASIDE);
    cluster.stopNode(EARLY);
    cluster.startNode(DAMAGED);
    write(DISPUTED, "other", 2);
    for (int id : List.of(EARLY, PAUSED, POWERLESS)) {
      cluster.startNode(id);
    }
    var undelete = Map.of("milena.undelete", "");
    admin
        .createTopics(
            List.of(
                new NewTopic(UNDELETED.topic(), Optional.empty(), Optional.empty())
                    .configs(undelete)))
        .all()
        .get();
    Map<String, String> states = expectedStates();
    states.put(UNCLEAN.topic(), AWAITING.state());
    Await.until("the states are " + states, () -> statesIn(directory).equals(states));
    Await.until("records are set aside", () -> has(DAMAGED, "set-aside-0.*truncated"));

    // The election waits for the report of a broker that is still registered.
    cluster.pauseNode(PAUSED);
    admin.electLeaders(ElectionType.UNCLEAN, Set.of(partition(UNCLEAN)));
    Await.until("the election runs", () -> statesIn(directory).equals(expectedStates()));
    // Without its controller, the cluster stays as it is.
    cluster.stopNode(CONTROLLER);
    List.of(DAMAGED, EARLY, PAUSED, POWERLESS).parallelStream().forEach(cluster::stopNode);
  }

  /** Opens the stored cluster, first without the stopped broker, and then with it. */
  static void goesOn(Path directory) throws Exception {
    inCluster(directory, ABSENT - 1, StoredRecovery::waitsForTheStoppedBroker);
    inCluster(directory, ABSENT, StoredRecovery::recoversWithTheStoppedBroker);
  }

  private void waitsForTheStoppedBroker() throws Exception {
    // The stored request for an election is still carried out.
    awaitValues(UNCLEAN, values("old", RECORDS));
    awaitValues(REPAIRING, values("old", RECORDS));
    awaitValues(SET_ASIDE, values("old", RECORDS));
    awaitValues(UNVERIFIED, values("old", KEPT));
    for (Case each : List.of(AWAITING, COMPARING, POWER_LOSS, UNDELETED)) {
      assertEquals(each.topic() + " would lose records", Optional.empty(), leaderOf(each));
    }
  }

  private void recoversWithTheStoppedBroker() throws Exception {
    Map<Case, List<String>> expected = new TreeMap<>((a, b) -> a.topic().compareTo(b.topic()));
    CASES.forEach(each -> expected.put(each, new ArrayList<>(values("old", RECORDS))));
    expected.get(AWAITING).addAll(values("later", RECORDS));
    expected.put(DISPUTED, new ArrayList<>(values("old", KEPT)));
    expected.get(DISPUTED).addAll(values("other", 2));
    for (Case each : CASES) {
      awaitValues(each, expected.get(each));
    }

    for (Case each : CASES) {
      write(each, "new", 1);
      expected.get(each).addAll(values("new", 1));
      awaitValues(each, expected.get(each));
      Await.until(
          "all replicas of " + each.topic() + " have these records",
          () -> {
            for (int id : each.replicas()) {
              if (!valuesOnDisk(home(id).resolve(each.topic() + "-0"))
                  .equals(Optional.of(expected.get(each)))) {
                return false;
              }
            }
            return true;
          });
    }
    Await.allInSync(servers);
    assertEquals(values("old", RECORDS).subList(KEPT, RECORDS), valuesSetAside(DISPUTED, EARLY));
    assertEquals(
        values("lost", RECORDS),
        valuesSetAside(SET_ASIDE, DAMAGED).stream()
            .filter(each -> !each.startsWith("old"))
            .toList());
  }

  private static Map<String, String> expectedStates() {
    Map<String, String> states = new TreeMap<>();
    CASES.forEach(each -> states.put(each.topic(), each.state()));
    return states;
  }

  private static Map<String, String> statesIn(Path directory) throws IOException {
    ClusterImage image = StoredMetadata.read(directory.resolve("" + CONTROLLER));
    Map<String, String> states = new TreeMap<>();
    for (Case each : CASES) {
      var state = RecoveryCodec.read(image, image.partitionId(each.topic(), 0)).state();
      states.put(each.topic(), state.getClass().getSimpleName());
    }
    return states;
  }

  // Clients.

  private static TopicPartition partition(Case of) {
    return new TopicPartition(of.topic(), 0);
  }

  private static List<String> values(String prefix, int count) {
    return Stream.iterate(0, i -> i + 1).limit(count).map(i -> prefix + "-" + i).toList();
  }

  /** Writes one batch for each record. */
  private void write(Case to, String prefix, int count) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", servers);
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (String value : values(prefix, count)) {
        producer.send(new ProducerRecord<>(to.topic(), "key", value)).get();
      }
    }
  }

  private Optional<Integer> leaderOf(Case of) throws Exception {
    var topic = admin.describeTopics(List.of(of.topic())).allTopicNames().get().get(of.topic());
    return Optional.ofNullable(topic.partitions().get(0).leader())
        .map(node -> node.id())
        .filter(id -> id >= 0);
  }

  private void elect(Case of) throws Exception {
    admin.electLeaders(ElectionType.UNCLEAN, Set.of(partition(of))).partitions().get();
    Await.until(of.topic() + " has a leader", () -> leaderOf(of).isPresent());
  }

  private void awaitValues(Case of, List<String> values) {
    Await.until(
        of.topic() + " has " + values,
        () -> {
          try {
            return leaderOf(of).isPresent()
                && StoredCluster.records(servers, "reader", of.topic()).stream()
                    .skip(1)
                    .map(fact -> fact.split(" ")[5])
                    .toList()
                    .equals(values);
          } catch (KafkaException e) {
            // The damaged replica may lead until an intact one has been scanned.
            if (of == REPAIRING) {
              return false;
            }
            throw e;
          }
        });
  }

  // Files.

  private Path home(int id) {
    return directory.resolve("" + id);
  }

  private static List<Path> list(Path parent, String pattern) throws IOException {
    try (Stream<Path> files = Files.list(parent)) {
      return files.filter(each -> each.getFileName().toString().matches(pattern)).sorted().toList();
    }
  }

  private boolean has(int id, String pattern) throws IOException {
    return !list(home(id), pattern).isEmpty();
  }

  private List<String> valuesSetAside(Case of, int id) throws IOException {
    List<Path> found = list(home(id), of.topic() + "-0.*truncated");
    assertEquals(found.toString(), 1, found.size());
    return valuesOnDisk(found.get(0)).orElseThrow();
  }

  /** Returns empty if a batch is damaged. */
  private static Optional<List<String>> valuesOnDisk(Path log) throws IOException {
    List<String> values = new ArrayList<>();
    for (Path segment : list(log, "\\d+\\.log")) {
      for (var batch : read(segment).batches()) {
        if (!batch.isValid()) {
          return Optional.empty();
        }
        batch.forEach(each -> values.add(Utils.utf8(each.value())));
      }
    }
    return Optional.of(values);
  }

  private static MemoryRecords read(Path segment) throws IOException {
    return MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment)));
  }

  private Path segment(Case of, int id) {
    return home(id).resolve(of.topic() + "-0").resolve(FIRST_SEGMENT);
  }

  private static int endOfKeptBatches(Path segment) throws IOException {
    int end = 0;
    for (var batch : read(segment).batches()) {
      end += batch.baseOffset() < KEPT ? batch.sizeInBytes() : 0;
    }
    return end;
  }

  private void corrupt(Case of, int id) throws IOException {
    byte[] bytes = Files.readAllBytes(segment(of, id));
    bytes[endOfKeptBatches(segment(of, id)) - 2] ^= 1;
    Files.write(segment(of, id), bytes);
    Files.deleteIfExists(home(id).resolve("milena.scan-offsets"));
  }

  private void shorten(Case of, int id) throws IOException {
    try (FileChannel file = FileChannel.open(segment(of, id), StandardOpenOption.WRITE)) {
      file.truncate(endOfKeptBatches(segment(of, id)));
    }
  }

  /** Leaves the files as they were after the first records, like an older snapshot. */
  private void shortenUnnoticed(Case of, int id) throws IOException {
    shorten(of, id);
    for (Path file : list(segment(of, id).getParent(), ".*\\.(snapshot|index|timeindex)")) {
      Files.delete(file);
    }
    for (Path file : list(home(id), "(replication|recovery-point)-offset-checkpoint")) {
      String entry = "(?m)^(" + of.topic() + " 0) \\d+$";
      Files.writeString(file, Files.readString(file).replaceFirst(entry, "$1 " + KEPT));
    }
  }
}
