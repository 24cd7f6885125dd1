package milena.testing;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/** This fixture is the tiered topic {@code orders}, whose records leave the local disks at once. */
public final class TieredOrders {
  public static final List<String> VALUES =
      IntStream.range(0, 30).mapToObj(i -> "order " + i + ".").toList();

  private TieredOrders() {}

  public static MilenaCluster.Builder cluster(Path store) {
    return MilenaCluster.builder()
        .config("milena.tier.store", store.toString())
        .config("remote.log.manager.task.interval.ms", "50")
        .config("log.retention.check.interval.ms", "50")
        .config("log.initial.task.delay.ms", "0")
        .topic(
            "orders",
            1,
            Map.of(
                "remote.storage.enable",
                "true",
                "local.retention.bytes",
                "1",
                "internal.segment.bytes",
                "500"));
  }

  /** Writes the values, and waits until the leader has most of them only in the store. */
  public static void moveToTheStore(MilenaCluster cluster) throws Exception {
    Map<String, Object> servers = Map.of("bootstrap.servers", cluster.bootstrapServers());
    try (var producer =
            new KafkaProducer<>(servers, new StringSerializer(), new StringSerializer());
        Admin admin = Admin.create(servers)) {
      for (String value : VALUES) {
        producer.send(new ProducerRecord<>("orders", value)).get();
      }
      TopicPartition orders = new TopicPartition("orders", 0);
      var localStart = Map.of(orders, OffsetSpec.earliestLocal());
      Await.until(
          "most records have left the disk",
          () -> admin.listOffsets(localStart).partitionResult(orders).get().offset() > 15);
    }
  }
}
