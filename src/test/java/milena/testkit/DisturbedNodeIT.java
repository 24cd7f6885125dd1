package milena.testkit;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import milena.testing.Described;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Paused and cut-off nodes: the others continue, and the nodes themselves do afterwards. */
@Category(Slow.class)
public class DisturbedNodeIT extends JUnitSuite {
  private static final TopicPartition PARTITION = new TopicPartition("kept", 0);

  private static final int LIMIT_SECONDS = 90;

  /** A node counts as dead after ten of these, which is longer than any test here takes. */
  private static final int SESSION_MS = 10_000;

  @Test
  public void aPausedLeaderIsReplacedAndBecomesAFollower() throws Exception {
    leaderIsReplaced(MilenaCluster::pauseNode);
  }

  @Test
  public void aCutOffLeaderIsReplacedAndBecomesAFollower() throws Exception {
    leaderIsReplaced(MilenaCluster::cutNode);
  }

  /**
   * The node leads the partition, and perhaps the metadata quorum. Only fencing it can replace the
   * leader in time, since nothing else detects a silent node so soon.
   */
  private static void leaderIsReplaced(BiConsumer<MilenaCluster, Integer> disturb)
      throws Exception {
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .nodes(3)
                .config("min.insync.replicas", "2")
                .config("broker.session.timeout.ms", "" + SESSION_MS)
                .config("broker.heartbeat.interval.ms", "" + SESSION_MS / 6)
                .config("milena.akka.cluster.failure-detector.acceptable-heartbeat-pause", "1h")
                .start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 3))).all().get();
      send(cluster, 0, 50);
      awaitInSync(admin, Set.of(1, 2, 3));
      int leader = partition(admin).leader().id();
      disturb.accept(cluster, leader);
      Set<Integer> others = new TreeSet<>(Set.of(1, 2, 3));
      others.remove(leader);
      send(cluster, 50, 100, others);
      cluster.healNode(leader);
      awaitInSync(admin, Set.of(1, 2, 3));
      send(cluster, 100, 150);
      List<String> expected = IntStream.range(0, 150).mapToObj(Integer::toString).toList();
      assertEquals(expected, read(cluster, expected.size()));
    }
  }

  @Test
  public void brokersServeWhileTheControllersArePaused() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().controllers(1).brokers(2).start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      assertEquals(List.of(1, 2, 3), cluster.nodeIds());
      assertEquals(1, cluster.controllerId());
      admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 2))).all().get();
      awaitInSync(admin, Set.of(2, 3));
      awaitBrokers(admin, 2);
      // The producer gets its id from the controller first.
      try (KafkaProducer<String, String> producer = producer(cluster.bootstrapServers())) {
        send(producer, 0, 20);
        // Without a controller metadata can't change, but leaders still serve.
        cluster.pauseNode(1);
        send(producer, 20, 40);
      }
      assertEquals(40, read(cluster, 40).size());
      cluster.healNode(1);
      assertEquals(2, partition(admin).replicas().size());
    }
  }

  @Test
  public void aLeaderTellsItsEndOffsetWhileOnlyTheQuorumIsDown() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().controllers(1).brokers(3).start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      admin
          .createTopics(List.of(new NewTopic(PARTITION.topic(), Map.of(0, List.of(2, 3, 4)))))
          .all()
          .get();
      send(cluster, 0, 20, Set.of(2));
      cluster.pauseNode(1);
      cluster.killNode(4);
      try (KafkaConsumer<String, String> consumer = consumer(cluster.node(2).bootstrapServers())) {
        // The lease lapses during this loop; a rejection would last for 30 s.
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(8);
        while (System.nanoTime() < endNanos) {
          assertEquals(
              Map.of(PARTITION, 20L),
              consumer.endOffsets(List.of(PARTITION), Duration.ofSeconds(15)));
        }
      }
    }
  }

  private static KafkaConsumer<String, String> consumer(String servers) {
    return new KafkaConsumer<>(
        Map.of("bootstrap.servers", servers), new StringDeserializer(), new StringDeserializer());
  }

  private static TopicPartitionInfo partition(Admin admin) throws Exception {
    return Described.partition(admin, PARTITION);
  }

  /** Brokers learn of a new broker shortly after the controller. */
  private static void awaitBrokers(Admin admin, int expected) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    int there = 0;
    while (there != expected) {
      assertTrue("There are " + there, System.nanoTime() < deadline);
      there = admin.describeCluster().nodes().get().size();
    }
  }

  private static void awaitInSync(Admin admin, Set<Integer> expected) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    Set<Integer> inSync = Set.of();
    while (!inSync.equals(expected)) {
      assertTrue("In sync are " + inSync, System.nanoTime() < deadline);
      inSync = new TreeSet<>();
      for (var each : partition(admin).isr()) {
        inSync.add(each.id());
      }
    }
  }

  private static void send(MilenaCluster cluster, int from, int until) throws Exception {
    send(cluster, from, until, Set.copyOf(cluster.nodeIds()));
  }

  /** Uses a new producer, which knows no leader yet. */
  private static void send(MilenaCluster cluster, int from, int until, Set<Integer> through)
      throws Exception {
    String servers =
        String.join(",", through.stream().map(id -> cluster.node(id).bootstrapServers()).toList());
    try (KafkaProducer<String, String> producer = producer(servers)) {
      send(producer, from, until);
    }
  }

  private static KafkaProducer<String, String> producer(String servers) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", servers, "request.timeout.ms", 2000),
        new StringSerializer(),
        new StringSerializer());
  }

  private static void send(KafkaProducer<String, String> producer, int from, int until)
      throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (int i = from; i < until; i++) {
      sent.add(producer.send(new ProducerRecord<>(PARTITION.topic(), 0, null, "" + i)));
    }
    for (Future<RecordMetadata> each : sent) {
      each.get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }
  }

  private static List<String> read(MilenaCluster cluster, int count) {
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = consumer(cluster.bootstrapServers())) {
      consumer.assign(List.of(PARTITION));
      consumer.seekToBeginning(List.of(PARTITION));
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
      while (values.size() < count && System.nanoTime() < deadline) {
        for (ConsumerRecord<String, String> each : consumer.poll(Duration.ofMillis(200))) {
          values.add(each.value());
        }
      }
    }
    return values;
  }
}
