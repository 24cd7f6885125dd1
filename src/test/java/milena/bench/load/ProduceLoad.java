package milena.bench.load;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * Runs one stock producer with keyed records of 1 KiB. A record's latency counts from when it was
 * due. One JVM runs all rounds, and prints JSON fields for each line of its input. A rate of 0 is
 * unlimited.
 *
 * <pre>SERVERS TOPIC RECORDS-PER-SECOND SECONDS PIDS...</pre>
 */
public final class ProduceLoad {
  private static final byte[] VALUE = new byte[1024];

  private ProduceLoad() {}

  public static void main(String[] args) throws Exception {
    SteadyLoad.exitOnFailure();
    Scanner rounds = new Scanner(System.in, StandardCharsets.UTF_8);
    while (rounds.hasNext()) {
      try (var producer =
          new KafkaProducer<>(
              Map.<String, Object>of("bootstrap.servers", rounds.next()),
              new IntegerSerializer(),
              new ByteArraySerializer())) {
        System.out.println(
            measure(
                producer,
                rounds.next(),
                rounds.nextInt(),
                rounds.nextInt(),
                new BrokerProcesses(rounds.nextLine())));
      }
    }
  }

  private static String measure(
      KafkaProducer<Integer, byte[]> producer,
      String topic,
      int rate,
      int seconds,
      BrokerProcesses brokers)
      throws Exception {
    for (PartitionInfo each : producer.partitionsFor(topic)) {
      producer.send(new ProducerRecord<>(topic, each.partition(), 0, VALUE));
    }
    producer.flush();
    LatencySamples latencies = new LatencySamples();
    latencies.begin();
    double cpuBefore = brokers.cpu();
    FixedRate pace = new FixedRate(Math.max(1, rate));
    long startNanos = System.nanoTime();
    for (int i = 0; System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(seconds); i++) {
      long dueNanos = rate == 0 ? System.nanoTime() : pace.await(i);
      producer.send(
          new ProducerRecord<>(topic, i, VALUE),
          (sent, failure) -> {
            SteadyLoad.exitIfFailed(failure);
            latencies.add(System.nanoTime() - dueNanos);
          });
    }
    producer.flush();
    return String.format(
        Locale.ROOT,
        "\"records_per_s\":%.0f,\"cpu_us_per_record\":%.1f%s",
        latencies.count() * 1e9 / (System.nanoTime() - startNanos),
        (brokers.cpu() - cpuBefore) * 1e6 / latencies.count(),
        latencies.fields(""));
  }
}
