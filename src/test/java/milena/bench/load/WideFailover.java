package milena.bench.load;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Kills one of three brokers that hold many partitions, and then writes a record to each. Prints
 * JSON fields: the time until all are acknowledged, and the same without a fault. The broker is not
 * the controller, and the cluster must be new.
 *
 * <pre>WideFailover SERVERS PIDS THOUSANDS-OF-PARTITIONS</pre>
 */
public final class WideFailover {
  private static final int PARTITIONS_EACH = 1_000;
  private static final int TIMEOUT_MS = 600_000;

  private WideFailover() {}

  public static void main(String[] args) throws Exception {
    List<String> topics =
        IntStream.range(0, Integer.parseInt(args[2])).mapToObj(i -> "wide-" + i).toList();
    Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", args[0]));
    try (Admin admin = Admin.create(config)) {
      // Each partition's batch takes this much of the producer's buffer.
      config.putAll(Map.of("batch.size", 256, "max.block.ms", TIMEOUT_MS));
      config.put("delivery.timeout.ms", TIMEOUT_MS);
      try (var producer =
          new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
        System.out.println(measure(admin, producer, topics, args[1].split(" ")));
      }
    }
  }

  private static String measure(
      Admin admin, KafkaProducer<byte[], byte[]> producer, List<String> topics, String[] pids)
      throws Exception {
    ClusterWait.brokers(admin, 3);
    for (String topic : topics) {
      admin.createTopics(List.of(new NewTopic(topic, PARTITIONS_EACH, (short) 3))).all().get();
      writeAll(producer, List.of(topic));
    }
    writeAll(producer, topics);
    for (String topic : topics) {
      ClusterWait.inSync(admin, topic, 3);
    }
    long healthyMs = writeAll(producer, topics);
    int victim = admin.describeMetadataQuorum().quorumInfo().get().leaderId() % 3 + 1;
    ProcessHandle.of(Long.parseLong(pids[victim - 1])).orElseThrow().destroyForcibly();
    return "\"gap_ms\":%d,\"healthy_ms\":%d,\"partitions\":%d"
        .formatted(writeAll(producer, topics), healthyMs, topics.size() * PARTITIONS_EACH);
  }

  /** Returns the milliseconds until each partition has acknowledged a record. */
  private static long writeAll(KafkaProducer<byte[], byte[]> producer, List<String> topics)
      throws Exception {
    long startNanos = System.nanoTime();
    List<Future<RecordMetadata>> results = new ArrayList<>();
    for (String topic : topics) {
      for (int partition = 0; partition < PARTITIONS_EACH; partition++) {
        results.add(producer.send(new ProducerRecord<>(topic, partition, null, new byte[100])));
      }
    }
    for (Future<RecordMetadata> result : results) {
      result.get();
    }
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
  }
}
