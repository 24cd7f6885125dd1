package milena.bench.load;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Gives each log directory of broker 1 two producers, which write to the topic's partitions there.
 * Prints the produce latencies as JSON fields that start with the directory's name.
 *
 * <pre>DirectoryLatency SERVER TOPIC WARM-UP-SECONDS SECONDS</pre>
 */
public final class DirectoryLatency {
  private static final int PRODUCERS = 2;
  private static final int RECORDS_PER_SECOND = 500;

  private DirectoryLatency() {}

  public static void main(String[] args) throws Exception {
    SteadyLoad.exitOnFailure();
    Map<Path, LatencySamples> byDirectory = new TreeMap<>();
    try (Admin admin = Admin.create(ClientLatency.config(args[0]))) {
      for (var directory :
          admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1).entrySet()) {
        List<TopicPartition> partitions =
            directory.getValue().replicaInfos().keySet().stream()
                .filter(each -> each.topic().equals(args[1]))
                .toList();
        LatencySamples latencies = new LatencySamples();
        byDirectory.put(Path.of(directory.getKey()).getFileName(), latencies);
        for (int i = 0; i < PRODUCERS; i++) {
          new Thread(() -> produce(args[0], partitions, latencies)).start();
        }
      }
    }
    TimeUnit.SECONDS.sleep(Integer.parseInt(args[2]));
    byDirectory.values().forEach(LatencySamples::begin);
    TimeUnit.SECONDS.sleep(Integer.parseInt(args[3]));
    StringBuilder fields = new StringBuilder();
    byDirectory.forEach((name, latencies) -> fields.append(latencies.fields(name + "_")));
    System.out.println(fields.substring(1));
    System.exit(0);
  }

  private static void produce(
      String server, List<TopicPartition> partitions, LatencySamples latencies) {
    try (var producer = ClientLatency.producer(server)) {
      FixedRate pace = new FixedRate(RECORDS_PER_SECOND);
      for (int i = 0; ; i++) {
        long dueNanos = pace.await(i);
        TopicPartition to = partitions.get(i % partitions.size());
        producer.send(
            new ProducerRecord<>(to.topic(), to.partition(), null, new byte[1024]),
            (sent, failure) -> {
              SteadyLoad.exitIfFailed(failure);
              latencies.add(System.nanoTime() - dueNanos);
            });
      }
    }
  }
}
