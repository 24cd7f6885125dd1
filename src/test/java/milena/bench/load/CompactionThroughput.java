package milena.bench.load;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/**
 * {@code CompactionThroughput SERVER TOPIC RECORDS}: fills the one partition of a topic on node 1
 * with records of 1 KiB, each key twice, and prints how fast the node compacts it.
 */
public final class CompactionThroughput {
  /** Half of the records go, but none of the active segment. */
  private static final double SHRUNK = 0.56;

  private static final int POLL_MS = 20;

  private CompactionThroughput() {}

  public static void main(String[] args) throws ExecutionException, InterruptedException {
    String topic = args[1];
    try (KafkaProducer<Integer, byte[]> producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", args[0], "batch.size", 262_144, "linger.ms", 20),
            new IntegerSerializer(),
            new ByteArraySerializer())) {
      byte[] value = new byte[1024];
      for (int i = 0; i < Integer.parseInt(args[2]); i++) {
        producer.send(new ProducerRecord<>(topic, i / 2, value));
      }
    }
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", args[0]))) {
      long bytes = size(admin, topic);
      AlterConfigOp compact =
          new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET);
      ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
      admin.incrementalAlterConfigs(Map.of(resource, List.of(compact))).all().get();
      long startNanos = System.nanoTime();
      while (size(admin, topic) > bytes * SHRUNK) {
        Thread.sleep(POLL_MS);
      }
      System.out.printf(
          "\"compacted_mb_per_s\":%.0f%n", bytes * 1e3 / (System.nanoTime() - startNanos));
    }
  }

  private static long size(Admin admin, String topic)
      throws ExecutionException, InterruptedException {
    return admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1).values().stream()
        .mapToLong(directory -> directory.replicaInfos().get(new TopicPartition(topic, 0)).size())
        .sum();
  }
}
