package milena.testkit;

import static milena.testkit.OnEachSetup.assertFails;
import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import milena.it.fixture.Await;
import milena.node.FreePorts;
import milena.node.MilenaNode;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** How clients reach the kit's brokers: ports, TLS and SASL, also when nodes fail and restart. */
@Category(Slow.class)
public class ClientAccessIT extends JUnitSuite {
  private static final String BUNDLE = "milena.test.bundle";
  private static final String ODD_PASSWORD = "a \"b\" \\ ;=${c} é";

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aSecureClusterInAnotherJvmFailsOverWithDefaultTopics() throws Exception {
    int port = FreePorts.withOffsets(0, 1, 2);
    MilenaCluster.Builder plan =
        MilenaCluster.builder()
            .nodes(3)
            .port(port)
            .tls()
            .sasl("ann@example.com", ODD_PASSWORD)
            .sasl("bob", "open")
            .config(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .config("super.users", "User:ann@example.com")
            .config("transaction.state.log.num.partitions", "1");
    try (MilenaCluster cluster = outside(plan::start);
        Admin admin = Admin.create(cluster.clientProperties());
        KafkaProducer<String, String> producer = producer(cluster.clientProperties())) {
      assertEquals(
          "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(port, port + 1, port + 2),
          cluster.bootstrapServers());
      assertEquals("SASL_SSL", cluster.node(2).clientProperties().get("security.protocol"));
      assertFails(UnsupportedOperationException.class, "milena-test", cluster::brokers);
      producer.send(new ProducerRecord<>("automatic", "first")).get();
      int leader = partition(admin, "automatic").leader().id();

      cluster.killNode(leader);

      producer.send(new ProducerRecord<>("automatic", "second")).get();
      NewTopic withoutFactor = new NewTopic("later", Optional.empty(), Optional.empty());
      assertEquals(
          3, (int) admin.createTopics(List.of(withoutFactor)).replicationFactor("later").get());
      commitFirstTransaction(cluster.clientProperties(), "later");

      cluster.startNode(leader);

      Await.until(
          "all replicas are in sync", () -> partition(admin, "automatic").isr().size() == 3);
      assertEquals(
          List.of("first", "second"), OnEachSetup.values(cluster.contents().records("automatic")));
      assertRejected(TopicAuthorizationException.class, as("bob", "open", cluster));
      assertRejected(SaslAuthenticationException.class, as("bob", "wrong", cluster));
    }
  }

  @Test
  public void tlsAloneSurvivesARestartAndServesClientCertificates() throws Exception {
    try (DisposableBroker broker =
        DisposableBroker.with().tls().config("ssl.client.auth", "required").start()) {
      assertServesAcrossARestart("SSL", broker);
    }
  }

  @Test
  public void saslAloneSurvivesARestart() throws Exception {
    try (DisposableBroker broker = DisposableBroker.with().sasl("ann", "open").start()) {
      assertServesAcrossARestart("SASL_PLAINTEXT", broker);
      assertRejected(SaslAuthenticationException.class, as("ann", "wrong", broker.cluster()));
    }
  }

  @Test
  public void ownListenersNeedNoControllerListener() throws Exception {
    List<Integer> ports = FreePorts.some(3);
    List<String> addresses = ports.stream().map(port -> "127.0.0.1:" + port).toList();
    try (MilenaNode embedded =
            MilenaNode.builder()
                .dataDir(folder.getRoot().toPath())
                .config("listeners", "PLAINTEXT://" + addresses.get(0))
                .start();
        DisposableBroker single =
            DisposableBroker.with()
                .port(ports.get(1))
                .config("listeners", "PLAINTEXT://" + addresses.get(1))
                .start();
        MilenaCluster cluster =
            MilenaCluster.builder()
                .controllers(1)
                .brokers(1)
                .config(2, "listeners", "PLAINTEXT://" + addresses.get(2))
                .start()) {
      assertEquals(Map.of("bootstrap.servers", addresses.get(0)), embedded.clientProperties());
      assertEquals(Map.of("bootstrap.servers", addresses.get(1)), single.clientProperties());
      assertEquals(Map.of("bootstrap.servers", addresses.get(2)), cluster.clientProperties());
      assertEquals(addresses.get(2), cluster.node(2).bootstrapServers());
    }
  }

  @Test
  public void listenersThatCannotWorkAreRejectedBeforeANodeStarts() {
    String own = "PLAINTEXT://127.0.0.1:0";
    Map<String, DisposableBroker.Plan> mistakes =
        Map.of(
            "can't share the setting listeners",
            DisposableBroker.with().nodes(3).config("listeners", own),
            "can't share the setting advertised.listeners",
            DisposableBroker.with().nodes(3).config("advertised.listeners", "PLAINTEXT://a:1"),
            "can't be combined",
            DisposableBroker.with().tls().config("listeners", own),
            "another port",
            DisposableBroker.with().port(1).config("listeners", own),
            "3 brokers need as many ports",
            DisposableBroker.with().nodes(3).ports(0, 0),
            "not 65536",
            DisposableBroker.with().nodes(2).port(65_535));
    mistakes.forEach(
        (text, plan) -> assertFails(IllegalArgumentException.class, text, plan::start));
  }

  private static void assertServesAcrossARestart(String protocol, DisposableBroker broker)
      throws Exception {
    assertEquals(protocol, broker.clientProperties().get("security.protocol"));
    try (KafkaProducer<String, String> producer = producer(broker.clientProperties())) {
      producer.send(new ProducerRecord<>("orders", "first")).get();
      broker.cluster().stopNode(1);
      broker.cluster().startNode(1);
      assertEquals(1, producer.send(new ProducerRecord<>("orders", "second")).get().offset());
    }
  }

  private static void commitFirstTransaction(Map<String, Object> properties, String topic) {
    properties.put("transactional.id", "first");
    try (KafkaProducer<String, String> producer = producer(properties)) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(topic, "committed"));
      producer.commitTransaction();
    }
  }

  private static void assertRejected(Class<?> error, Map<String, Object> properties) {
    try (Admin admin = Admin.create(properties)) {
      Throwable failure =
          Assert.assertThrows(ExecutionException.class, () -> partition(admin, "automatic"));
      assertEquals(error, failure.getCause().getClass());
    }
  }

  private static Map<String, Object> as(String user, String password, MilenaCluster cluster) {
    Map<String, Object> properties = cluster.clientProperties();
    properties.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=%s password=%s;"
            .formatted(user, password));
    return properties;
  }

  private static TopicPartitionInfo partition(Admin admin, String topic) throws Exception {
    return admin
        .describeTopics(List.of(topic))
        .allTopicNames()
        .get()
        .get(topic)
        .partitions()
        .get(0);
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> properties) {
    return new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
  }

  private static <T> T outside(Supplier<T> start) {
    System.setProperty(BUNDLE, "target");
    try {
      return start.get();
    } finally {
      System.clearProperty(BUNDLE);
    }
  }
}
