package milena.it.tools;

import java.util.List;
import java.util.Map;
import milena.it.fixture.ToolProcess;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** {@code milena groups describe} finds a group's coordinator by itself. */
@Category(Slow.class)
public class DescribeAfterFailureIT extends JUnitSuite {
  @Test
  public void theCommandWaitsForTheNextCoordinator() throws Exception {
    try (MilenaCluster cluster =
        MilenaCluster.builder()
            .controllers(1)
            .brokers(3)
            .config("offsets.topic.num.partitions", "1")
            .start()) {
      int coordinator;
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
        admin.createTopics(List.of(new NewTopic("orders", 1, (short) 3))).all().get();
        var positions = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0));
        admin.alterConsumerGroupOffsets("billing", positions).all().get();
        coordinator =
            admin
                .describeConsumerGroups(List.of("billing"))
                .all()
                .get()
                .get("billing")
                .coordinator()
                .id();
      }
      String bootstrap = cluster.bootstrapServers();
      cluster.killNode(coordinator);
      ToolProcess.milena("", "groups", "describe", "billing", "-b", bootstrap)
          .printed("Empty, 0 members", "orders");
    }
  }
}
