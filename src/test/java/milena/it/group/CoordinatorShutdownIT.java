package milena.it.group;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** A coordinator's graceful shutdown loses no acknowledged offset commit. */
@Category(Slow.class)
public class CoordinatorShutdownIT extends JUnitSuite {
  private static final String GROUP = "billing";
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

  @Test
  public void eachCommitOfAManualAssignmentCanBeReadBack() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().topic(PARTITION.topic(), 1).start();
        Admin admin = Admin.create(cluster.clientProperties());
        var consumer = consumer(cluster)) {
      consumer.assign(List.of(PARTITION));
      long offset = 0;
      commitAndVerify(consumer, admin, ++offset);
      int coordinator =
          admin.describeConsumerGroups(List.of(GROUP)).all().get().get(GROUP).coordinator().id();

      var shutdown = CompletableFuture.runAsync(() -> cluster.stopNode(coordinator));
      while (!shutdown.isDone()) {
        commitAndVerify(consumer, admin, ++offset);
      }
      shutdown.get();

      assertEquals(offset, committed(admin));
      commitAndVerify(consumer, admin, ++offset);
    }
  }

  private static void commitAndVerify(KafkaConsumer<?, ?> consumer, Admin admin, long offset)
      throws Exception {
    consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(offset)));
    assertEquals(offset, committed(admin));
  }

  private static long committed(Admin admin) throws Exception {
    return admin
        .listConsumerGroupOffsets(GROUP)
        .partitionsToOffsetAndMetadata()
        .get()
        .get(PARTITION)
        .offset();
  }

  private static KafkaConsumer<String, String> consumer(MilenaCluster cluster) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            cluster.bootstrapServers(),
            "group.id",
            GROUP,
            "group.protocol",
            "consumer",
            "enable.auto.commit",
            false);
    return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
  }
}
