package milena.bench.scale;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.node.MessageCounts;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Runs a controller and many brokers in this JVM. They take writes, lose a rack and recover; then
 * every acknowledged record must be readable. The arguments are the session timeout in ms, and
 * numbers of brokers.
 */
public final class ManyBrokers {
  private static final String TOPIC = "load";
  private static final int RACKS = 3;
  private static final int PARTITIONS_PER_BROKER = 10;
  private static final int RECORDS_PER_PARTITION = 5;
  private static final Duration IDLE = Duration.ofSeconds(10);

  private final int brokers;
  private final int partitions;
  private final Set<String> acknowledged = new HashSet<>();

  private ManyBrokers(int brokers) {
    this.brokers = brokers;
    this.partitions = brokers * PARTITIONS_PER_BROKER;
  }

  public static void main(String[] arguments) throws Exception {
    for (int i = 1; i < arguments.length; i++) {
      new ManyBrokers(Integer.parseInt(arguments[i])).run(arguments[0]);
    }
  }

  private interface Step {
    void run() throws Exception;
  }

  private void run(String sessionMs) throws Exception {
    MilenaCluster.Builder builder =
        MessageCounts.in(MilenaCluster.builder())
            .controllers(1)
            .brokers(brokers)
            .startTimeout(Duration.ofMinutes(10))
            .config("broker.session.timeout.ms", sessionMs)
            .config("broker.heartbeat.interval.ms", "" + Long.parseLong(sessionMs) / 6)
            .config("min.insync.replicas", "2")
            .config("log.cleaner.dedupe.buffer.size", "" + (2 << 20));
    List<Integer> ids = IntStream.rangeClosed(2, brokers + 1).boxed().toList();
    ids.forEach(id -> builder.config(id, "broker.rack", "rack-" + id % RACKS));
    List<Integer> rack = ids.stream().filter(id -> id % RACKS == 0).toList();

    long beganNanos = System.nanoTime();
    MessageCounts.takeOfControllers();
    try (MilenaCluster cluster = builder.start();
        Admin admin = Admin.create(cluster.clientProperties())) {
      report("all start at once", beganNanos);
      admin.createTopics(List.of(new NewTopic(TOPIC, partitions, (short) RACKS))).all().get();
      measure("writes", () -> write(cluster, "before"));
      Await.allInSync(cluster.bootstrapServers());
      measure("idle", () -> Thread.sleep(IDLE.toMillis()));
      measure(
          "a rack is killed, and writes",
          () -> {
            atOnce(rack, cluster::killNode);
            write(cluster, "during");
          });
      measure("idle without the rack", () -> Thread.sleep(IDLE.toMillis()));
      measure(
          "the rack is back in all ISRs",
          () -> {
            atOnce(rack, cluster::startNode);
            Await.allInSync(cluster.bootstrapServers());
          });
      write(cluster, "after");
      measure("all " + acknowledged.size() + " records are read", () -> readAll(cluster));
    }
  }

  private static void atOnce(List<Integer> nodes, IntConsumer action) {
    CompletableFuture.allOf(
            nodes.stream()
                .map(
                    id ->
                        CompletableFuture.runAsync(
                            () -> action.accept(id), task -> new Thread(task).start()))
                .toArray(CompletableFuture[]::new))
        .join();
  }

  private void measure(String name, Step step) throws Exception {
    MessageCounts.takeOfControllers();
    long beganNanos = System.nanoTime();
    step.run();
    report(name, beganNanos);
  }

  private void report(String name, long beganNanos) {
    double seconds = (System.nanoTime() - beganNanos) / 1e9;
    System.out.printf(
        "%d brokers, %s: %.1f s, %.0f controller messages/s%n",
        brokers, name, seconds, MessageCounts.takeOfControllers() / seconds);
  }

  private void write(MilenaCluster cluster, String phase) throws Exception {
    try (var producer =
        new KafkaProducer<>(
            cluster.clientProperties(), new StringSerializer(), new StringSerializer())) {
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (int i = 0; i < partitions * RECORDS_PER_PARTITION; i++) {
        sent.add(producer.send(new ProducerRecord<>(TOPIC, i % partitions, null, phase + i)));
      }
      for (int i = 0; i < sent.size(); i++) {
        sent.get(i).get();
        acknowledged.add(phase + i);
      }
    }
  }

  private void readAll(MilenaCluster cluster) {
    Set<String> missing = new HashSet<>(acknowledged);
    Map<String, Object> settings = cluster.clientProperties();
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(
          IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(TOPIC, i)).toList());
      consumer.seekToBeginning(List.of());
      Await.until(
          "every acknowledged record is read",
          () -> {
            for (var records = consumer.poll(Duration.ofSeconds(1));
                !records.isEmpty();
                records = consumer.poll(Duration.ofSeconds(1))) {
              records.forEach(record -> missing.remove(record.value()));
            }
            return missing.isEmpty();
          });
    }
  }
}
