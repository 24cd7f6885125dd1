package milena.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.PartitionInfo;

/**
 * This program measures the time until each partition of a topic acknowledges a record (acks=all):
 * {@code TimeToWritable SERVERS TOPIC BEGAN}, with the nodes' start in epoch milliseconds.
 */
public final class TimeToWritable {
  private TimeToWritable() {}

  public static void main(String[] args) throws Exception {
    await(args[0], args[1]);
    System.out.printf("\"writable_ms\":%d%n", System.currentTimeMillis() - Long.parseLong(args[2]));
  }

  /** Writes a record to each partition. */
  static void await(String servers, String topic) throws Exception {
    try (KafkaProducer<byte[], byte[]> producer =
        ClientLatency.producer(servers, "max.block.ms", 900_000, "delivery.timeout.ms", 900_000)) {
      List<Future<?>> sent = new ArrayList<>();
      for (PartitionInfo each : producer.partitionsFor(topic)) {
        sent.add(producer.send(new ProducerRecord<>(topic, each.partition(), null, new byte[1])));
      }
      for (Future<?> each : sent) {
        each.get();
      }
    }
  }
}
