package milena.it.tier;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Read;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A tiered topic with one partition. Each record is a batch of the same size, so segments end at
 * known offsets: after each 100, unless a test says otherwise. A record's value and time tell its
 * offset.
 */
final class TieredTopic {
  /** Markers of transactions are 10 bytes shorter, which moves no segment's end. */
  private static final int BATCH_BYTES = 88;

  private static final AtomicInteger CREATED = new AtomicInteger();

  final TopicPartition partition;
  private final TieredCluster cluster;
  private final int number = CREATED.incrementAndGet();
  private final long firstMs = System.currentTimeMillis() - 60_000;

  /**
   * Creates an empty topic.
   *
   * @param replicas the first one leads
   * @param settings names and values in turn
   */
  TieredTopic(TieredCluster cluster, String name, List<Integer> replicas, Object... settings)
      throws Exception {
    this.cluster = cluster;
    this.partition = new TopicPartition(name, 0);
    Map<String, String> all =
        TieredCluster.pairs("remote.storage.enable", true, "internal.segment.bytes", bytes(100));
    all.putAll(TieredCluster.pairs(settings));
    NewTopic topic = new NewTopic(name, Map.of(0, replicas)).configs(all);
    cluster.admin().createTopics(List.of(topic)).all().get();
  }

  /** Creates an empty topic with a name of its own. */
  static TieredTopic empty(TieredCluster cluster, List<Integer> replicas, Object... settings)
      throws Exception {
    return new TieredTopic(cluster, BrokerRule.fresh("tiered"), replicas, settings);
  }

  /** Creates a topic of 250 records, and waits as {@link #moveFirstSegment} does. */
  static TieredTopic moved(TieredCluster cluster, Integer... replicas) throws Exception {
    TieredTopic topic = empty(cluster, List.of(replicas));
    topic.write(0, 250);
    topic.moveFirstSegment();
    return topic;
  }

  /** With 250 records, waits until 0-199 are in the store, and 0-99 only there. */
  void moveFirstSegment() throws Exception {
    awaitStored(0, 100);
    awaitOffset(OffsetSpec.latestTiered(), 199);
    keepOnDisk(140, 100);
  }

  /**
   * Lets local retention delete from all disks what the last records don't need, and then no more.
   * So a replica that copies too much later keeps it, and shows it.
   */
  void keepOnDisk(int records, int localStart) throws Exception {
    set("local.retention.bytes", bytes(records));
    awaitOffset(OffsetSpec.earliestLocal(), localStart);
    for (Node replica : describe().isr()) {
      awaitEqual("the first segment of " + replica, localStart, () -> firstOnDisk(replica.id()));
    }
    set("local.retention.bytes", -2);
  }

  /** The size of so many records in a log. */
  static int bytes(int records) {
    return records * BATCH_BYTES;
  }

  static List<Integer> offsets(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  String name() {
    return partition.topic();
  }

  ConfigResource resource() {
    return new ConfigResource(ConfigResource.Type.TOPIC, name());
  }

  void set(Object... settings) throws Exception {
    cluster.alter(resource(), false, settings).get();
  }

  KafkaProducer<String, String> producer(Object... settings) {
    Properties config = cluster.clientConfig(settings);
    config.putAll(TieredCluster.pairs("batch.size", 0, "linger.ms", 0));
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  /** Writes the records that get these offsets. */
  void write(int from, int to) throws Exception {
    try (var producer = producer()) {
      write(producer, from, to);
    }
  }

  void write(KafkaProducer<String, String> producer, int from, int to) throws Exception {
    List<Future<?>> sent = new ArrayList<>();
    for (int offset = from; offset < to; offset++) {
      sent.add(producer.send(new ProducerRecord<>(name(), 0, timeOf(offset), null, value(offset))));
      if (offset == from) {
        sent.get(0).get(); // a leader that is not ready yet would have later ones overtake it
      }
    }
    for (Future<?> each : sent) {
      each.get();
    }
  }

  long timeOf(int offset) {
    return firstMs + offset;
  }

  private String value(long offset) {
    return "%010d%010d".formatted(number, offset);
  }

  /** A consumer that fails where others would be reset, unless it is told otherwise. */
  KafkaConsumer<String, String> consumer(Object... settings) {
    Properties config = cluster.clientConfig("auto.offset.reset", "none", "fetch.max.wait.ms", 50);
    config.putAll(TieredCluster.pairs(settings));
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }

  /** The offsets that a consumer gets from the beginning on. */
  List<Integer> read(Object... settings) {
    try (var consumer = consumer(settings)) {
      return checked(Read.all(consumer, partition));
    }
  }

  /** The offsets of records, each of which must be the one that was written there. */
  List<Integer> checked(List<ConsumerRecord<String, String>> records) {
    records.forEach(record -> assertEquals(value(record.offset()), record.value()));
    return records.stream().map(record -> (int) record.offset()).toList();
  }

  int offset(OffsetSpec spec) throws Exception {
    var response = cluster.admin().listOffsets(Map.of(partition, spec)).partitionResult(partition);
    return (int) response.get().offset();
  }

  void awaitOffset(OffsetSpec spec, int expected) {
    awaitEqual(spec.getClass().getSimpleName(), expected, () -> offset(spec));
  }

  /** The base offsets of its segments in the store. */
  List<Integer> stored() {
    return cluster.store().segments(name());
  }

  void awaitStored(Integer... baseOffsets) {
    awaitEqual("the store", List.of(baseOffsets), this::stored);
  }

  /** The base offset of the first segment on a node's disk; -1 if it has none. */
  int firstOnDisk(int node) {
    return Stream.ofNullable(cluster.directory(node).resolve("" + partition).toFile().list())
        .flatMap(Stream::of)
        .filter(file -> file.endsWith(".log"))
        .mapToInt(file -> Integer.parseInt(file.substring(0, 20)))
        .min()
        .orElse(-1);
  }

  /** Gives the partition these replicas, and waits until all are in sync and the first leads. */
  void place(Integer... replicas) throws Exception {
    var wanted = Optional.of(new NewPartitionReassignment(List.of(replicas)));
    cluster.admin().alterPartitionReassignments(Map.of(partition, wanted)).all().get();
    awaitEqual("the replicas in sync", replicas.length, () -> describe().isr().size());
    awaitEqual(
        "the leader",
        replicas[0],
        () -> {
          cluster
              .admin()
              .electLeaders(ElectionType.PREFERRED, Set.of(partition))
              .partitions()
              .get();
          // The client may take the brokers and the partition from nodes that disagree.
          return Objects.requireNonNullElse(describe().leader(), Node.noNode()).id();
        });
  }

  /** Waits until the partition has no leader, and only this broker may become it. */
  void awaitOnlyEligible(int broker) {
    awaitEqual(
        "the ISR and the ELR",
        List.of(List.of(), List.of(broker)),
        () -> {
          TopicPartitionInfo now = describe();
          return List.of(now.isr(), now.elr().stream().map(Node::id).toList());
        });
  }

  private TopicPartitionInfo describe() throws Exception {
    var topics = cluster.admin().describeTopics(List.of(name())).allTopicNames().get();
    return topics.get(name()).partitions().get(0);
  }

  private <T> void awaitEqual(String what, T expected, Callable<T> actual) {
    AtomicReference<Object> last = new AtomicReference<>();
    try {
      Await.until(
          what + " of " + partition + " is " + expected,
          () -> {
            try {
              last.set(actual.call());
            } catch (ExecutionException e) {
              if (!(e.getCause() instanceof RetriableException)) {
                throw e;
              }
            }
            return expected.equals(last.get());
          });
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "; it was " + last.get(), e);
    }
  }
}
