package milena.bench.load;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes ten records a second with acks=all to each of two partitions per broker, from a producer
 * each. It prints the controller's id, and reads a line when a fault begins and another when it is
 * repaired. Then it prints JSON fields: the pauses of more than a second during the fault, added up
 * by partition, and the lost records.
 *
 * <pre>WritePauses SERVERS BROKERS stock|impatient</pre>
 */
public final class WritePauses {
  private static final String TOPIC = "pauses";
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final int START_LIMIT_MS = 240_000;
  private static final String PADDING = " ".repeat(2_000);

  /** With these, the pauses are the cluster's and not the client's. */
  private static final Map<String, Object> IMPATIENT =
      Map.of(
          "request.timeout.ms", 3_000,
          "metadata.max.age.ms", 1_000,
          "retry.backoff.max.ms", 200,
          "reconnect.backoff.max.ms", 500,
          "socket.connection.setup.timeout.ms", 1_000,
          "socket.connection.setup.timeout.max.ms", 1_000);

  private final Map<String, Object> config = new HashMap<>();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final List<NavigableSet<Long>> acknowledgedNanos = new ArrayList<>();
  private volatile boolean isWriting = true;

  private WritePauses() {}

  public static void main(String[] args) throws Exception {
    WritePauses load = new WritePauses();
    load.config.put("bootstrap.servers", args[0]);
    load.config.putAll(args[2].equals("stock") ? Map.of() : IMPATIENT);
    load.run(Integer.parseInt(args[1]));
    System.exit(0);
  }

  private void run(int brokers) throws Exception {
    try (Admin admin =
        Admin.create(
            Map.of(
                "bootstrap.servers",
                config.get("bootstrap.servers"),
                "default.api.timeout.ms",
                START_LIMIT_MS))) {
      while (admin.describeCluster().nodes().get().size() < brokers) {
        Thread.sleep(200);
      }
      admin.createTopics(List.of(new NewTopic(TOPIC, 2 * brokers, (short) 3))).all().get();
      IntStream.range(0, 2 * brokers).forEach(this::startProducer);
      awaitWrites(50);
      System.out.println(admin.describeMetadataQuorum().quorumInfo().get().leaderId());
    }
    var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    lines.readLine();
    long fromNanos = System.nanoTime();
    lines.readLine();
    long toNanos = System.nanoTime();
    awaitWrites(5);
    isWriting = false;
    DoubleSummaryStatistics paused =
        acknowledgedNanos.stream()
            .mapToDouble(each -> pausedSeconds(each, fromNanos, toNanos))
            .summaryStatistics();
    System.out.printf(
        Locale.ROOT,
        "\"worst_s\":%.1f,\"mean_s\":%.1f,\"lost\":%d%n",
        paused.getMax(),
        paused.getAverage(),
        lost());
  }

  private void startProducer(int partition) {
    NavigableSet<Long> times = new ConcurrentSkipListSet<>();
    acknowledgedNanos.add(times);
    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    Runnable writing =
        () -> {
          for (int count = 0; isWriting; count++) {
            String key = partition + "-" + count;
            try {
              producer.send(new ProducerRecord<>(TOPIC, partition, key, PADDING)).get();
              acknowledged.add(key);
              times.add(System.nanoTime());
              Thread.sleep(100);
            } catch (ExecutionException | InterruptedException e) {
              System.err.println("Record " + key + " is not acknowledged: " + e);
            }
          }
        };
    new Thread(writing).start();
  }

  private void awaitWrites(int count) throws InterruptedException {
    long nowNanos = System.nanoTime();
    while (acknowledgedNanos.stream().anyMatch(each -> each.tailSet(nowNanos).size() < count)) {
      Thread.sleep(100);
    }
  }

  private static double pausedSeconds(NavigableSet<Long> times, long fromNanos, long toNanos) {
    long pausedNanos = 0;
    for (long last = fromNanos; last < toNanos; ) {
      long next = Math.min(times.higher(last), toNanos);
      pausedNanos += next - last > SECOND ? next - last : 0;
      last = next;
    }
    return (double) pausedNanos / SECOND;
  }

  private int lost() {
    Set<String> missing = new HashSet<>(acknowledged);
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(
          IntStream.range(0, acknowledgedNanos.size())
              .mapToObj(each -> new TopicPartition(TOPIC, each))
              .toList());
      consumer.seekToBeginning(consumer.assignment());
      long deadline = System.nanoTime() + 60 * SECOND;
      while (!missing.isEmpty() && System.nanoTime() < deadline) {
        consumer.poll(Duration.ofMillis(100)).forEach(each -> missing.remove(each.key()));
      }
    }
    return missing.size();
  }
}
