package milena.bench.load;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * One stock consumer reads records of 1 KiB in a new group of each kind. The time to the first
 * record counts from the subscription, and the rate from the first record.
 *
 * <pre>GroupThroughput SYSTEM SERVERS PIDS TOPIC RECORDS ROUNDS</pre>
 */
public record GroupThroughput(
    String system, String servers, BrokerProcesses broker, String topic, int records) {
  private static final Duration POLL = Duration.ofMillis(100);

  public static void main(String[] args) throws Exception {
    GroupThroughput groups =
        new GroupThroughput(
            args[0], args[1], new BrokerProcesses(args[2]), args[3], Integer.parseInt(args[4]));
    // Round 0 warms the client and the broker, and its share group has the state topic created.
    for (int round = 0; round <= Integer.parseInt(args[5]); round++) {
      for (String kind : List.of("classic", "consumer", "share")) {
        String fields = groups.read(kind);
        if (round > 0) {
          groups.print(kind + " group", fields);
        } else if (kind.equals("share")) {
          groups.print("the cluster's first share group", fields.split(",")[0]);
        }
      }
    }
  }

  private void print(String row, String fields) {
    System.out.printf("{\"system\":\"%s\",\"row\":\"%s\",%s}%n", system, row, fields);
  }

  private String read(String kind) throws Exception {
    String group = kind + "-" + System.nanoTime();
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", servers);
    config.put("group.id", group);
    config.put("key.deserializer", ByteArrayDeserializer.class);
    config.put("value.deserializer", ByteArrayDeserializer.class);
    // As Kafka's tools for measuring have them.
    config.put("receive.buffer.bytes", 2 << 20);
    config.put("check.crcs", false);
    if (kind.equals("share")) {
      shareFromEarliest(group);
      try (var consumer = new KafkaShareConsumer<byte[], byte[]>(config)) {
        consumer.subscribe(List.of(topic));
        return measure(() -> consumer.poll(POLL).count());
      }
    }
    config.put("group.protocol", kind);
    config.put("auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<byte[], byte[]>(config)) {
      consumer.subscribe(List.of(topic));
      return measure(() -> consumer.poll(POLL).count());
    }
  }

  private void shareFromEarliest(String group) throws Exception {
    var entry = new ConfigEntry("share.auto.offset.reset", "earliest");
    var change = new AlterConfigOp(entry, AlterConfigOp.OpType.SET);
    var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }
  }

  private String measure(IntSupplier poll) throws Exception {
    long subscribed = System.nanoTime();
    int first = 0;
    while (first == 0) {
      first = poll.getAsInt();
    }
    long begun = System.nanoTime();
    double cpuBefore = broker.cpu();
    long count = 0;
    while (first + count < records) {
      count += poll.getAsInt();
    }
    return String.format(
        "\"first_record_ms\":%.0f,\"records_per_s\":%.0f,\"cpu_s_per_gb\":%.4g",
        (begun - subscribed) / 1e6,
        count * 1e9 / (System.nanoTime() - begun),
        (broker.cpu() - cpuBefore) / (count * 1024 / 1e9));
  }
}
