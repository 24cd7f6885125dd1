package milena.it.security;

import static milena.testing.TestCertificate.CLIENT_AUTH;
import static milena.testing.TestCertificate.SERVER_AUTH;
import static milena.testing.TestCertificate.names;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import milena.it.fixture.Await;
import milena.it.fixture.LocalNodes;
import milena.node.CannotStart;
import milena.testing.LogLines;
import milena.testing.Slow;
import milena.testing.TestCertificate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Whole clusters with certificates that Apache Kafka accepts. TlsMatrixTest has many more. */
@Category(Slow.class)
public class TlsClusterIT extends JUnitSuite {
  @Rule public final LocalNodes nodes = new LocalNodes();

  private final TestCertificate authority = TestCertificate.authority("CN=Authority");

  public TlsClusterIT() throws GeneralSecurityException {}

  private void configure(int id, Map<String, String> more) throws IOException {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("controller.quorum.voters", "1@" + nodes.controller(1));
    settings.putIfAbsent("listener.security.protocol.map", "PLAINTEXT:SSL,CONTROLLER:SSL");
    nodes.configure(id, id == 1 ? "broker,controller" : "broker", settings);
  }

  private void assertReplicates(TestCertificate client) throws Exception {
    Map<String, Object> settings = new HashMap<>(client.settings());
    settings.put("bootstrap.servers", nodes.broker(2));
    settings.put("security.protocol", "SSL");
    NewTopic topic =
        new NewTopic("orders", 2, (short) 2).configs(Map.of("min.insync.replicas", "2"));
    try (Admin admin = Admin.create(settings);
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      admin.createTopics(List.of(topic)).all().get();
      for (int partition = 0; partition < 2; partition++) {
        assertEquals(
            0, producer.send(new ProducerRecord<>("orders", partition, "a", "b")).get().offset());
      }
    }
  }

  @Test
  public void serverCertificatesAndABrokerWithOnlyATruststoreForControllers() throws Exception {
    configure(1, authority.issue("CN=one", SERVER_AUTH, names("127.0.0.1")).settings());
    Map<String, String> broker = new HashMap<>();
    authority
        .issue("CN=two", SERVER_AUTH, names("127.0.0.1"))
        .settings()
        .forEach(
            (name, value) ->
                broker.put(name.replace("ssl.key", "listener.name.plaintext.ssl.key"), value));
    configure(2, broker);
    nodes.start(1, 2);
    assertReplicates(authority.issue("CN=ann"));
  }

  @Test
  public void mutualTlsWithP521Keys() throws Exception {
    TestCertificate shared =
        authority.issue(TestCertificate.generate("secp521r1"), "CN=node", names("127.0.0.1"));
    Map<String, String> settings = shared.settings();
    settings.put("ssl.client.auth", "required");
    configure(1, settings);
    configure(2, settings);
    nodes.start(1, 2);
    assertReplicates(shared);
  }

  /** As when the broker's certificate has expired, and the controller is restarted first. */
  @Test
  public void aBrokerThatARestartedControllerCouldNotReachRejoins() throws Exception {
    TestCertificate shared = authority.issue("CN=node", names("127.0.0.1"));
    configure(1, shared.settings());
    configure(2, shared.settings());
    nodes.start(1, 2);
    TestCertificate untrusted =
        TestCertificate.authority("CN=Other").issue("CN=node", names("127.0.0.1"));
    try (LogLines log = new LogLines("milena.node")) {
      for (TestCertificate next : List.of(untrusted, shared)) {
        nodes.node(1).close();
        configure(1, next.settings());
        nodes.start(1);
      }
      Await.until("the broker is up again", () -> !log.containing("Node 2 of cluster").isEmpty());
    }
    assertReplicates(shared);
  }

  @Test
  public void aClientCertificateJoinsOnlyWithTheSettingThatTheLogNames() throws Exception {
    List<TestCertificate> certificates =
        List.of(
            authority.issue("CN=one", SERVER_AUTH, names("127.0.0.1")),
            authority.issue("CN=two", CLIENT_AUTH),
            authority.issue("CN=ann", CLIENT_AUTH));
    for (int id = 1; id <= 3; id++) {
      Map<String, String> settings = certificates.get(id - 1).settings();
      settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL");
      settings.put("super.users", "User:CN=two");
      settings.put("initial.broker.registration.timeout.ms", id == 3 ? "3000" : "60000");
      configure(id, settings);
    }
    nodes.start(1, 2);
    try (LogLines log = new LogLines("milena.node")) {
      Throwable failure = Assert.assertThrows(ExecutionException.class, () -> nodes.start(3));
      assertEquals(CannotStart.class, failure.getCause().getClass());
      assertFalse(log.containing("add User:CN=ann to super.users on all nodes").isEmpty());
    }
  }
}
