package milena.testkit;

import static milena.testkit.OnEachSetup.assertFails;
import static milena.testkit.OnEachSetup.record;
import static milena.testkit.OnEachSetup.values;
import static org.junit.Assert.assertEquals;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import milena.testing.Slow;
import milena.testkit.Contents.Outcome;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Faults, assertions and resets on nodes that ask for logins, die and come back. */
@Category(Slow.class)
public class FaultsAndNodesIT extends JUnitSuite {
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"ann\" password=\"open\"";

  @Test
  public void theKitNeedsNoLoginAndNoPermission() throws Exception {
    DisposableBroker.Plan plan =
        DisposableBroker.with()
            .config("listeners", "GUARDED://127.0.0.1:0,CONTROLLER://127.0.0.1:0")
            .config("listener.security.protocol.map", "GUARDED:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
            .config("inter.broker.listener.name", "GUARDED")
            .config("sasl.mechanism.inter.broker.protocol", "PLAIN")
            .config("sasl.enabled.mechanisms", "PLAIN")
            .config("listener.name.guarded.plain.sasl.jaas.config", LOGIN + " user_ann=\"open\";")
            .config(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .config("super.users", "User:ann")
            .topic("orders", 1, Map.of("cleanup.policy", "compact"));
    Contents contents;
    try (DisposableBroker broker = plan.start()) {
      contents = broker.contents();
      Map<String, Object> login = new HashMap<>();
      login.put("bootstrap.servers", broker.bootstrapServers());
      login.put("security.protocol", "SASL_PLAINTEXT");
      login.put("sasl.mechanism", "PLAIN");
      login.put("sasl.jaas.config", LOGIN + ";");
      login.putAll(Map.of("transactional.id", "shop", "group.id", "billing"));
      login.put("auto.offset.reset", "earliest");
      try (var producer = producer(login);
          var consumer =
              new KafkaConsumer<>(login, new StringDeserializer(), new StringDeserializer())) {
        producer.initTransactions();
        broker.faults().refuseWrites("orders", 1, "NOT_ENOUGH_REPLICAS");
        broker.faults().dropAnswers("EndTxn", 1);
        producer.beginTransaction();
        producer.send(record("orders", 0, "a"));
        producer.commitTransaction();
        assertEquals(Outcome.COMMITTED, contents.awaitTransaction("shop"));
        assertEquals(List.of("a"), values(contents.records("orders")));
        consumer.subscribe(List.of("orders"));
        OnEachSetup.await(() -> !consumer.poll(OnEachSetup.POLL).isEmpty());
        consumer.commitSync();
        contents.awaitConsumed("billing", "orders");
        broker.faults().rebalance("billing");
        producer.beginTransaction();
        producer.send(record("orders", 0, "b")).get();
        broker.faults().expireTransaction("shop");
      }
      broker.reset();
      assertEquals(List.of(), contents.uncommittedRecords("orders"));
    }
    assertFails(IllegalStateException.class, "closed", () -> contents.awaitRecords("orders", 1));
  }

  @Test
  public void aFaultAndAResetOutliveTheLeader() throws Exception {
    try (MilenaCluster cluster = MilenaCluster.builder().topic("orders", 1).start();
        Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
        var producer = producer(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      Contents contents = cluster.contents();
      int leader =
          admin
              .describeTopics(List.of("orders"))
              .allTopicNames()
              .get()
              .get("orders")
              .partitions()
              .get(0)
              .leader()
              .id();
      producer.send(record("orders", 0, "old")).get();
      cluster.pauseNode(leader);
      assertFails(
          AssertionError.class,
          "orders-0 has no leader that runs",
          () -> contents.awaitRecords("orders", 1, Duration.ZERO));
      cluster.reset();
      cluster.faults().refuseWrites("orders", 1, "INVALID_RECORD");
      cluster.killNode(leader);
      assertEquals(List.of(), contents.records("orders"));
      assertFails(
          ExecutionException.class,
          "InvalidRecordException",
          () -> producer.send(record("orders", 0, "refused")).get());
      producer.send(record("orders", 0, "new")).get();
      assertEquals(List.of("new"), values(contents.records("orders")));
    }
  }

  @Test
  public void aSingleBrokerComesBackAtItsAddressWithItsFaults() throws Exception {
    try (DisposableBroker broker = DisposableBroker.with().topic("orders", 1).start();
        var producer = producer(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
      broker.cluster().killNode(1);
      broker.faults().refuseWrites("orders", 1, "INVALID_RECORD");
      broker.cluster().startNode(1);
      assertFails(
          ExecutionException.class,
          "InvalidRecordException",
          () -> producer.send(record("orders", 0, "refused")).get());
    }
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }
}
