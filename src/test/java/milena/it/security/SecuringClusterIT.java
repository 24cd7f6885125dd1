package milena.it.security;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import milena.it.fixture.Await;
import milena.node.FreePorts;
import milena.testing.Slow;
import milena.testing.TestKeys;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * A plain cluster becomes a secure one as docs/security.md tells it, and then gets new
 * certificates. All the time, a producer writes numbers.
 */
@Category(Slow.class)
public class SecuringClusterIT extends JUnitSuite {
  private static final int NODES = 3;
  private static final TopicPartition NUMBERS = new TopicPartition("numbers", 0);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  @Rule public final TemporaryFolder files = new TemporaryFolder();

  private final MilenaCluster.Builder plan = MilenaCluster.builder().nodes(NODES);
  private final List<Integer> securePorts = FreePorts.some(NODES);
  private final ConcurrentLinkedQueue<Exception> failures = new ConcurrentLinkedQueue<>();
  private final Thread writer = new Thread(this::write, "writer");
  private TestKeys keys;
  private TestKeys renewedKeys;
  private MilenaCluster cluster;
  private KafkaProducer<Integer, Integer> producer;
  private int sent;
  private boolean isOver;

  @Before
  public void startPlainCluster() throws Exception {
    Path directory = files.getRoot().toPath();
    keys = TestKeys.make(directory.resolve("first"), "CN=node", "ip:127.0.0.1");
    renewedKeys = TestKeys.make(directory.resolve("renewed"), "CN=node", "ip:127.0.0.1");
    TestKeys.trust(directory.resolve("trusted"), keys, renewedKeys);
    cluster = plan.config("min.insync.replicas", "2").start();
    try (Admin admin = Admin.create(plainClient())) {
      admin.createTopics(List.of(new NewTopic(NUMBERS.topic(), 1, (short) NODES))).all().get();
    }
    moveTo(plainClient());
    writer.start();
  }

  @After
  public void stop() {
    end();
    cluster.close();
  }

  @Test
  public void nothingIsLostOnTheWay() throws Exception {
    for (int id = 1; id <= NODES; id++) {
      addSecureListener(id);
      restart(id, plainClient());
    }
    moveTo(secureClient());
    for (int id = 1; id <= NODES; id++) {
      plan.config(id, "inter.broker.listener.name", "CLIENTS");
      restart(id, secureClient());
    }
    for (int id = 1; id <= NODES; id++) {
      plan.config(id, "listeners", secureListener(id) + "," + controllerListener(id));
      restart(id, secureClient());
    }
    for (int id = 1; id <= NODES; id++) {
      renewCertificate(id);
    }
    moveTo(secureClient()); // whose connections meet the new certificates
    end();
    assertEquals(List.of(), List.copyOf(failures));
    assertEquals(IntStream.range(0, sent).boxed().toList(), numbers());
  }

  // The cluster.

  private String plainListener(int id) {
    return "PLAINTEXT://" + cluster.bootstrapServers().split(",")[id - 1];
  }

  private String secureListener(int id) {
    return "CLIENTS://127.0.0.1:" + securePorts.get(id - 1);
  }

  private String controllerListener(int id) {
    return "CONTROLLER://" + cluster.memberAddresses().split(",")[id - 1];
  }

  /** The file in which a node finds its certificate. */
  private Path certificate(int id) {
    return files.getRoot().toPath().resolve("node-" + id);
  }

  private void addSecureListener(int id) throws IOException {
    Files.copy(keys.file(), certificate(id));
    String listeners = plainListener(id) + "," + secureListener(id);
    Map.of(
            "listeners",
            listeners + "," + controllerListener(id),
            "listener.security.protocol.map",
            "PLAINTEXT:PLAINTEXT,CLIENTS:SASL_SSL,CONTROLLER:PLAINTEXT",
            "ssl.keystore.type",
            "PKCS12",
            "ssl.keystore.location",
            certificate(id).toString(),
            "ssl.keystore.password",
            TestKeys.PASSWORD,
            "sasl.enabled.mechanisms",
            "PLAIN",
            "sasl.mechanism.inter.broker.protocol",
            "PLAIN",
            "listener.name.clients.plain.sasl.jaas.config",
            login("broker") + " user_broker=\"secret\" user_ann=\"secret\";")
        .forEach((name, value) -> plan.config(id, name, value));
    trust().forEach((name, value) -> plan.config(id, name, value));
  }

  private static String login(String user) {
    return "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\""
            .formatted(user)
        + " password=\"secret\"";
  }

  private Map<String, String> trust() {
    return Map.of(
        "ssl.truststore.type",
        "PKCS12",
        "ssl.truststore.location",
        files.getRoot().toPath().resolve("trusted").toString(),
        "ssl.truststore.password",
        TestKeys.PASSWORD);
  }

  /** Restarts a node, and waits until it has all records again. */
  private void restart(int id, Properties client) throws Exception {
    cluster.stopNode(id);
    cluster.startNode(id);
    try (Admin admin = Admin.create(client)) {
      Await.until(
          "node " + id + " is in sync",
          () ->
              admin
                      .describeTopics(List.of(NUMBERS.topic()))
                      .allTopicNames()
                      .get()
                      .get(NUMBERS.topic())
                      .partitions()
                      .get(0)
                      .isr()
                      .size()
                  == NODES);
    }
  }

  private void renewCertificate(int id) throws Exception {
    Path file = certificate(id);
    Files.copy(renewedKeys.file(), file, StandardCopyOption.REPLACE_EXISTING);
    try (Admin admin = Admin.create(secureClient())) {
      ConfigEntry sameFile =
          new ConfigEntry("listener.name.clients.ssl.keystore.location", file.toString());
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id)),
                  List.of(new AlterConfigOp(sameFile, AlterConfigOp.OpType.SET))))
          .all()
          .get();
    }
    SSLContext context = renewedKeys.context(renewedKeys);
    Await.until(
        "node " + id + " shows its new certificate",
        () -> {
          try (SSLSocket socket =
              (SSLSocket)
                  context.getSocketFactory().createSocket("127.0.0.1", securePorts.get(id - 1))) {
            return socket.getSession().isValid(); // only the new one is trusted
          }
        });
  }

  // Clients.

  private Properties plainClient() {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", cluster.bootstrapServers());
    return settings;
  }

  private Properties secureClient() {
    Properties settings = new Properties();
    settings.putAll(trust());
    settings.putAll(
        Map.of(
            "bootstrap.servers",
            String.join(",", securePorts.stream().map(port -> "127.0.0.1:" + port).toList()),
            "security.protocol",
            "SASL_SSL",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            login("ann") + ";"));
    return settings;
  }

  private void write() {
    while (sendNext()) {
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private synchronized boolean sendNext() {
    if (!isOver) {
      producer.send(
          new ProducerRecord<>(NUMBERS.topic(), sent++),
          (place, failure) -> {
            if (failure != null) {
              failures.add(failure);
            }
          });
    }
    return !isOver;
  }

  /** From now on, a producer with these settings writes. */
  private synchronized void moveTo(Properties client) {
    if (producer != null) {
      producer.close();
    }
    producer = new KafkaProducer<>(client, new IntegerSerializer(), new IntegerSerializer());
  }

  private synchronized void end() {
    isOver = true;
    producer.close();
  }

  private List<Integer> numbers() {
    List<Integer> numbers = new ArrayList<>();
    try (KafkaConsumer<Integer, Integer> consumer =
        new KafkaConsumer<>(secureClient(), new IntegerDeserializer(), new IntegerDeserializer())) {
      consumer.assign(List.of(NUMBERS));
      consumer.seekToBeginning(List.of(NUMBERS));
      long end = consumer.endOffsets(List.of(NUMBERS)).get(NUMBERS);
      while (consumer.position(NUMBERS) < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> numbers.add(record.value()));
      }
    }
    return numbers;
  }
}
