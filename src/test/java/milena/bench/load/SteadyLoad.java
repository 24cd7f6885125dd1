package milena.bench.load;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
 * random keys at a fixed rate, and two groups of two consumers read them. Prints JSON fields.
 *
 * <pre>SteadyLoad SERVERS PIDS TOPIC RECORDS-PER-SECOND WARM-UP-SECONDS SECONDS</pre>
 */
public record SteadyLoad(String servers, String topic, LatencySamples latencies) {
  private static final int PRODUCERS = 4;
  private static final int GROUPS = 2;
  private static final int MEMBERS = 2;

  public static void main(String[] args) throws Exception {
    exitOnFailure();
    SteadyLoad load = new SteadyLoad(args[0], args[2], new LatencySamples());
    BrokerProcesses brokers = new BrokerProcesses(args[1]);
    int rate = Integer.parseInt(args[3]);
    int seconds = Integer.parseInt(args[5]);
    for (int i = 0; i < GROUPS * MEMBERS; i++) {
      String group = "steady-" + ProcessHandle.current().pid() + "-" + i % GROUPS;
      new Thread(() -> load.consume(group)).start();
    }
    for (int i = 0; i < PRODUCERS; i++) {
      new Thread(() -> load.produce(rate / PRODUCERS)).start();
    }
    TimeUnit.SECONDS.sleep(Integer.parseInt(args[4]));

    load.latencies.begin();
    double cpuBefore = brokers.cpu();
    TimeUnit.SECONDS.sleep(seconds);
    load.latencies.end();
    System.out.printf(
        "\"cores\":%.3f,\"rss_mib\":%d,\"delivered\":%.3f%s%n",
        (brokers.cpu() - cpuBefore) / seconds,
        brokers.rss(),
        (double) load.latencies.count() / GROUPS / rate / seconds,
        load.latencies.fields(""));
    System.exit(0);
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
      for (long i = 0; ; i++) {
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
      while (true) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          latencies.add(System.nanoTime() - ByteBuffer.wrap(record.value()).getLong());
        }
      }
    }
  }
}
