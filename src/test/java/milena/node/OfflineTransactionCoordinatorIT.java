package milena.node;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** The transactions of an offline coordinator look like hanging ones. */
@Category(Slow.class)
public class OfflineTransactionCoordinatorIT extends JUnitSuite {
  /** A job that works through a backlog keeps its input's timestamps. */
  private static final long OLD_TIMESTAMP_MS = System.currentTimeMillis() - 3_600_000;

  @Test
  public void aTransactionThatMayStillCommitIsNotAborted() throws Exception {
    try (MilenaCluster cluster =
            MilenaCluster.builder()
                .controllers(1)
                .brokers(2)
                .config("transaction.state.log.num.partitions", "1")
                .config("transaction.state.log.replication.factor", "1")
                .config("transaction.state.log.min.isr", "1")
                .start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(
                Map.of(
                    "bootstrap.servers", cluster.bootstrapServers(),
                    "transactional.id", "id",
                    "transaction.timeout.ms", "600000"),
                new StringSerializer(),
                new StringSerializer())) {
      producer.initTransactions();
      int coordinator =
          admin.describeTransactions(List.of("id")).description("id").get().coordinatorId();
      int other = coordinator == 2 ? 3 : 2;
      admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(other))))).all().get();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("t", 0, OLD_TIMESTAMP_MS, "key", "open")).get();
      cluster.stopNode(coordinator);

      String servers = cluster.node(other).bootstrapServers();
      StockTool abort =
          ToolProcess.milena(
              "", "transactions", "abort", "t", "-p", "0", "--start-offset", "0", "-b", servers);
      cluster.startNode(coordinator);

      assertEquals(abort.output(), 1, abort.exitCode());
      assertTrue(abort.errors(), abort.errors().contains("A coordinator is offline"));
      producer.commitTransaction();
    }
  }
}
