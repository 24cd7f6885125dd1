package milena.bench.load;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * Runs one stock producer with keyed records of 1 KiB, or a {@link FleetLoad}, against three
 * brokers. One JVM runs all rounds, and prints JSON fields for each line of its input.
 *
 * <pre>SYSTEM SERVERS ROW SECONDS PIDS...</pre>
 */
public final class ReplicatedLoad {
  private static final List<Integer> BROKERS = List.of(1, 2, 3);
  private static final int UNLIMITED = 0;
  private static final int REASSIGNED_RECORDS = 500_000;
  private static final Scanner INPUT = new Scanner(System.in, StandardCharsets.UTF_8);
  private static final List<byte[]> VALUES =
      IntStream.range(0, 1024).mapToObj(ReplicatedLoad::json).toList();

  private final Admin admin;
  private final KafkaProducer<Integer, byte[]> producer;
  private final String topic;
  private final BrokerProcesses brokers;
  private final LatencySamples latencies = new LatencySamples();

  private ReplicatedLoad(
      Admin admin, KafkaProducer<Integer, byte[]> producer, String topic, BrokerProcesses brokers) {
    this.admin = admin;
    this.producer = producer;
    this.topic = topic;
    this.brokers = brokers;
  }

  public static void main(String[] args) throws Exception {
    SteadyLoad.exitOnFailure();
    for (int round = 0; INPUT.hasNext(); round++) {
      String system = INPUT.next();
      String servers = INPUT.next();
      String row = INPUT.next();
      int seconds = INPUT.nextInt();
      BrokerProcesses brokers = new BrokerProcesses(INPUT.nextLine());
      if (row.startsWith("fleet-")) {
        System.out.println(FleetLoad.measure(system, servers, row, seconds, brokers));
        continue;
      }
      Map<String, Object> config =
          Map.of(
              "bootstrap.servers",
              servers,
              "compression.type",
              row.equals("zstd") ? "zstd" : "none");
      // Rows with a fixed rate keep their topic, which stays small and may take long to create.
      boolean keepsTopic = row.endsWith("-2000");
      String topic = keepsTopic ? row : row + "-" + round;
      try (Admin admin = Admin.create(ClientLatency.config(servers));
          var producer =
              new KafkaProducer<>(config, new IntegerSerializer(), new ByteArraySerializer())) {
        String fields = new ReplicatedLoad(admin, producer, topic, brokers).run(row, seconds);
        if (!keepsTopic) {
          admin.deleteTopics(List.of(topic)).all().get();
        }
        System.out.println(fields);
      }
    }
  }

  private static byte[] json(int seed) {
    Random random = new Random(seed);
    StringBuilder text = new StringBuilder();
    while (text.length() < 1024) {
      text.append(
          "{\"account\":%d,\"state\":\"settled\",\"amount\":%d}\n"
              .formatted(random.nextInt(), random.nextInt(10_000)));
    }
    return text.substring(0, 1024).getBytes(StandardCharsets.UTF_8);
  }

  private String run(String row, int seconds) throws Exception {
    return switch (row) {
      case "peak", "zstd" -> produce(12, UNLIMITED, seconds);
      case "plain-peak", "fsync-peak" -> produce(48, UNLIMITED, seconds);
      case "plain-2000", "fsync-2000" -> produce(48, 2000, seconds);
      case "wide-2000", "fsync-wide-2000" -> produce(1000, 2000, seconds);
      case "reassign" -> reassign();
      case "restart" -> restart();
      default -> throw new IllegalArgumentException("Unknown row: " + row);
    };
  }

  private String produce(int partitions, int rate, int seconds) throws Exception {
    Map<String, String> config =
        topic.startsWith("fsync") ? Map.of("flush.messages", "1") : Map.of();
    open(new NewTopic(topic, partitions, (short) 3).configs(config), 3);
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    return brokers.cost(() -> send(rate, sent -> System.nanoTime() < endNanos))
        + latencies.fields("");
  }

  /** Takes one partition from one replica to three, without a throttle. */
  private String reassign() throws Exception {
    open(new NewTopic(topic, Map.of(0, List.of(1))).configs(Map.of("min.insync.replicas", "1")), 1);
    send(UNLIMITED, sent -> sent < REASSIGNED_RECORDS);
    var target = Optional.of(new NewPartitionReassignment(BROKERS));
    return brokers.cost(
        () -> {
          admin
              .alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), target))
              .all()
              .get();
          ClusterWait.inSync(admin, topic, 3);
          return REASSIGNED_RECORDS;
        });
  }

  /** Prints each broker's id, and expects a line when that broker has stopped and been launched. */
  private String restart() throws Exception {
    open(new NewTopic(topic, 48, (short) 3), 3);
    AtomicBoolean isDone = new AtomicBoolean();
    var load = CompletableFuture.runAsync(() -> send(500, sent -> !isDone.get()));
    long startNanos = System.nanoTime();
    for (int broker : BROKERS) {
      System.out.println(broker);
      INPUT.nextLine();
      ClusterWait.inSync(admin, topic, 2);
      ClusterWait.inSync(admin, topic, 3);
    }
    long durationMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    isDone.set(true);
    load.get();
    return "\"duration_ms\":" + durationMs + latencies.fields("");
  }

  /** Returns when each partition has acknowledged a record. */
  private void open(NewTopic wanted, int replicas) throws Exception {
    if (!admin.listTopics().names().get().contains(topic)) {
      admin.createTopics(List.of(wanted)).all().get();
    }
    ClusterWait.inSync(admin, topic, replicas);
    for (PartitionInfo each : producer.partitionsFor(topic)) {
      producer.send(new ProducerRecord<>(topic, each.partition(), 0, VALUES.get(0)));
    }
    producer.flush();
  }

  /** Returns the number of records. A record's latency counts from when it was due. */
  private int send(int rate, IntPredicate continues) {
    latencies.begin();
    FixedRate pace = new FixedRate(Math.max(1, rate));
    for (int i = 0; continues.test(i); i++) {
      long dueNanos = rate == UNLIMITED ? System.nanoTime() : pace.await(i);
      producer.send(
          new ProducerRecord<>(topic, i, VALUES.get(i % VALUES.size())),
          (sent, failure) -> {
            SteadyLoad.exitIfFailed(failure);
            latencies.add(System.nanoTime() - dueNanos);
          });
    }
    producer.flush();
    return latencies.count();
  }
}
