package milena.bench.load;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * Runs an everyday load with default client settings: four producers write records of 1 KiB with
 * random keys at a fixed rate, and two groups of two consumers read them. One JVM runs all rounds,
 * so that the clients are warm, too. It prints JSON fields for each line of its input:
 *
 * <pre>SERVERS TOPIC RECORDS-PER-SECOND SECONDS PIDS...</pre>
 */
public final class SteadyLoad {
  private static final int PRODUCERS = 4;
  private static final int GROUPS = 2;
  private static final int MEMBERS = 2;

  /** A group's first member learns of the second at its next heartbeat, after up to 3 s. */
  private static final int REBALANCE_SECONDS = 5;

  private final String servers;
  private final String topic;
  private final LatencySamples latencies = new LatencySamples();
  private volatile boolean over;

  private SteadyLoad(String servers, String topic) {
    this.servers = servers;
    this.topic = topic;
  }

  public static void main(String[] args) throws Exception {
    exitOnFailure();
    Scanner rounds = new Scanner(System.in, StandardCharsets.UTF_8);
    while (rounds.hasNext()) {
      SteadyLoad load = new SteadyLoad(rounds.next(), rounds.next());
      System.out.println(
          load.measure(rounds.nextInt(), rounds.nextInt(), new BrokerProcesses(rounds.nextLine())));
    }
  }

  private String measure(int rate, int seconds, BrokerProcesses brokers) throws Exception {
    List<Thread> clients = new ArrayList<>();
    UUID round = UUID.randomUUID();
    for (int i = 0; i < GROUPS * MEMBERS; i++) {
      String group = round + "-" + i % GROUPS;
      clients.add(new Thread(() -> consume(group)));
    }
    for (int i = 0; i < PRODUCERS; i++) {
      clients.add(new Thread(() -> produce(rate / PRODUCERS)));
    }
    clients.forEach(Thread::start);
    TimeUnit.SECONDS.sleep(REBALANCE_SECONDS);

    latencies.begin();
    BrokerProcesses self = new BrokerProcesses("self");
    double clientCpuBefore = self.cpu();
    double cpuBefore = brokers.cpu();
    TimeUnit.SECONDS.sleep(seconds);
    latencies.end();
    double cores = (brokers.cpu() - cpuBefore) / seconds;
    double clientCores = (self.cpu() - clientCpuBefore) / seconds;
    over = true;
    for (Thread client : clients) {
      client.join();
    }
    double delivered = (double) latencies.count() / GROUPS / rate / seconds;
    return "\"cores\":%.3f,\"client_cores\":%.3f,\"rss_mib\":%d,\"delivered\":%.3f%s"
        .formatted(cores, clientCores, brokers.rss(), delivered, latencies.fields(""));
  }

  /** A load that has lost one of its clients must not report a result. */
  static void exitOnFailure() {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> exitIfFailed(failure));
  }

  static void exitIfFailed(Throwable failure) {
    if (failure != null) {
      failure.printStackTrace();
      System.exit(1);
    }
  }

  /** A record carries the time when it was due, so a blocked producer shows as latency. */
  private void produce(int rate) {
    try (var producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", servers),
            new IntegerSerializer(),
            new ByteArraySerializer())) {
      producer.partitionsFor(topic);
      FixedRate pace = new FixedRate(rate);
      for (long i = 0; !over; i++) {
        byte[] value = ByteBuffer.allocate(1024).putLong(pace.await(i)).array();
        producer.send(
            new ProducerRecord<>(topic, ThreadLocalRandom.current().nextInt(), value),
            (sent, failure) -> exitIfFailed(failure));
      }
    }
  }

  private void consume(String group) {
    Map<String, Object> config = Map.of("bootstrap.servers", servers, "group.id", group);
    try (var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (!over) {
        for (var record : consumer.poll(Duration.ofMillis(200))) {
          latencies.add(System.nanoTime() - ByteBuffer.wrap(record.value()).getLong());
        }
      }
    }
  }
}
