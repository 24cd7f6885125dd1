package milena.node;

import static milena.node.ReplicaFiles.files;
import static org.junit.Assert.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import milena.common.Problem;
import milena.it.fixture.Await;
import milena.log.LogView;
import milena.metadata.PartitionImage;
import milena.testing.SideBySide;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.junit.runner.RunWith;
import org.scalatestplus.junit.JUnitSuite;

/**
 * A log is compacted while a replica is away. Node 1 is the controller and the coordinator, and
 * brokers 2 and 3 have the partition.
 */
@RunWith(SideBySide.class)
@Category(Slow.class)
public class CompactedReplicasIT extends JUnitSuite {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private MilenaCluster cluster;
  private Admin admin;
  private KafkaProducer<String, String> plain;

  @Before
  public void start() throws Exception {
    cluster =
        MilenaCluster.builder()
            .nodes(1)
            .brokers(2)
            .config("log.cleaner.backoff.ms", "50")
            .config("transaction.state.log.num.partitions", "1")
            .config("transaction.state.log.replication.factor", "3")
            .config("transaction.state.log.min.isr", "1")
            .directory(folder.getRoot().toPath())
            .start();
    admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    Map<String, String> configs =
        Map.of(
            "cleanup.policy", "compact",
            "delete.retention.ms", "0",
            "segment.ms", "1",
            "min.cleanable.dirty.ratio", "0",
            "min.insync.replicas", "1");
    NewTopic topic = new NewTopic("t", Map.of(0, List.of(2, 3))).configs(configs);
    admin.createTopics(List.of(topic)).all().get(60, TimeUnit.SECONDS);
    // Compaction would keep an idempotent producer's last batch.
    plain = producer("enable.idempotence", "false");
  }

  @After
  public void stop() {
    plain.close();
    admin.close();
    cluster.close();
  }

  @Test
  public void aReplicaThatHasMissedATombstoneAndAbortMarkersServesNoneOfTheirRecords()
      throws Exception {
    try (KafkaProducer<String, String> continuing = producer("transactional.id", "continuing");
        KafkaProducer<String, String> leaving = producer("transactional.id", "leaving")) {
      write(plain, "kept", "1");
      write(plain, "deleted", "1");
      for (KafkaProducer<String, String> each : List.of(continuing, leaving)) {
        each.initTransactions();
        each.beginTransaction();
        write(each, "aborted", "1");
      }
      cluster.stopNode(3);
      write(plain, "deleted", null);
      continuing.abortTransaction();
      leaving.abortTransaction();
      Await.until("both markers are written", () -> log(2).logEndOffset() == 7);
      Await.until(
          "the tombstone and the markers are removed",
          () -> {
            write(plain, "filler", "1");
            return log(2).compaction().removedTo() == 7;
          });
      continuing.beginTransaction();
      write(continuing, "committed", "1");
      continuing.commitTransaction();
    }

    cluster.startNode(3);
    awaitInSync(2, 3);
    cluster.stopNode(2);

    assertEquals(Map.of("kept", "1", "filler", "1", "committed", "1"), readCommitted());
    assertEquals(List.of(), problems(3));
  }

  @Test
  public void aNewReplicaOfALogThatWasCompactedKnowsItsEmptiedEpochs() throws Exception {
    write(plain, "first", "1");
    cluster.stopNode(2);
    write(plain, "key", "1");
    cluster.startNode(2);
    awaitInSync(2, 3);
    cluster.stopNode(3);
    write(plain, "key", "2");
    Await.until(
        "the second epoch is emptied",
        () -> {
          write(plain, "filler", "1");
          return log(2).compaction().compactedTo() > 2;
        });
    ConfigEntry policy = new ConfigEntry("cleanup.policy", "delete");
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.TOPIC, "t"),
                List.of(new AlterConfigOp(policy, AlterConfigOp.OpType.SET))))
        .all()
        .get(60, TimeUnit.SECONDS);
    NewPartitionReassignment replicas = new NewPartitionReassignment(List.of(2, 1, 3));
    admin
        .alterPartitionReassignments(Map.of(PARTITION, Optional.of(replicas)))
        .all()
        .get(60, TimeUnit.SECONDS);
    awaitInSync(1, 2);
    long end = log(2).logEndOffset();
    assertEquals(log(2).epochs().truncatedTo(end), log(1).epochs());

    cluster.stopNode(2);
    cluster.startNode(3);

    awaitInSync(1, 3);
    assertEquals(Map.of("first", "1", "key", "2", "filler", "1"), readCommitted());
    assertEquals(List.of(), files(data(3), "-truncated"));
    assertEquals(List.of(), problems(1));
  }

  private KafkaProducer<String, String> producer(String setting, String value) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.bootstrapServers(), setting, value),
        new StringSerializer(),
        new StringSerializer());
  }

  private static void write(KafkaProducer<String, String> producer, String key, String value)
      throws Exception {
    producer.send(new ProducerRecord<>("t", 0, key, value)).get(60, TimeUnit.SECONDS);
  }

  /** The latest value of each key that is not deleted. */
  private Map<String, String> readCommitted() {
    Map<String, String> values = new HashMap<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers", cluster.bootstrapServers(),
                "isolation.level", "read_committed",
                "fetch.max.wait.ms", "20"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(PARTITION));
      consumer.seek(PARTITION, 0);
      long end = log(await(PartitionImage::hasLeader).leader()).logEndOffset();
      Await.until(
          "offset " + end + " is read",
          () -> {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(50))) {
              values.compute(record.key(), (key, before) -> record.value());
            }
            return consumer.position(PARTITION) >= end;
          });
    }
    return values;
  }

  private PartitionImage await(Predicate<PartitionImage> condition) {
    Await.until("the partition's state is reached", () -> condition.test(partition()));
    return partition();
  }

  private PartitionImage partition() {
    return NodeRuns.runOf(cluster.node(1)).core().images().current().topic("t").partition(0);
  }

  private void awaitInSync(Integer... replicas) {
    await(now -> Set.copyOf(now.isr()).equals(Set.of(replicas)));
  }

  private LogView log(int node) {
    return NodeRuns.runOf(cluster.node(node)).parts().registry().all().stream()
        .filter(replica -> replica.view().name().equals(PARTITION))
        .findAny()
        .orElseThrow()
        .view()
        .log();
  }

  private List<Problem> problems(int node) {
    return NodeRuns.runOf(cluster.node(node)).core().problems().own().stream()
        .filter(problem -> problem.kind() != Problem.Kind.NODE_DOWN)
        .toList();
  }

  private Path data(int node) {
    return folder.getRoot().toPath().resolve("" + node);
  }
}
