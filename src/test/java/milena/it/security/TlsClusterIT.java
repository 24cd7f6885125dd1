package milena.it.security;

import static milena.testing.TestCertificate.CLIENT_AUTH;
import static milena.testing.TestCertificate.SERVER_AUTH;
import static milena.testing.TestCertificate.names;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.actor.ActorSystem;
import akka.stream.javadsl.Source;
import akka.testkit.javadsl.TestKit;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import milena.common.Problems;
import milena.it.fixture.Await;
import milena.it.fixture.LocalNodes;
import milena.node.CannotStart;
import milena.node.FreePorts;
import milena.streams.ProducerSettings;
import milena.streams.javadsl.Producer;
import milena.testing.LogLines;
import milena.testing.Slow;
import milena.testing.TestCertificate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Whole clusters with certificates that Apache Kafka accepts. TlsMatrixTest has many more. */
@Category(Slow.class)
public class TlsClusterIT extends JUnitSuite {
  @Rule public final LocalNodes nodes = new LocalNodes();
  @Rule public final TemporaryFolder files = new TemporaryFolder();

  private final TestCertificate authority = TestCertificate.authority("CN=Authority");

  public TlsClusterIT() throws GeneralSecurityException {}

  private void configure(int id, Map<String, String> more) throws IOException {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("controller.quorum.voters", "1@" + nodes.controller(1));
    settings.putIfAbsent("super.users", "User:CN=one;User:CN=two");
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
      settings.put("initial.broker.registration.timeout.ms", id == 3 ? "5000" : "60000");
      configure(id, settings);
    }
    nodes.start(1, 2);
    try (LogLines log = new LogLines(Problems.class)) {
      Throwable failure = Assert.assertThrows(ExecutionException.class, () -> nodes.start(3));
      assertEquals(CannotStart.class, failure.getCause().getClass());
      assertFalse(log.containing("add User:CN=ann to super.users on all nodes").isEmpty());
      assertTrue(failure.getMessage(), failure.getMessage().contains("add User:CN=ann to"));
    }
  }

  @Test
  public void anAclAddsABrokerAndItsDeletionRemovesTheBroker() throws Exception {
    TestCertificate admin = authority.issue("CN=admin");
    for (int id = 1; id <= 3; id++) {
      Map<String, String> settings = authority.issue("CN=n" + id, names("127.0.0.1")).settings();
      settings.put("ssl.client.auth", "required");
      settings.put(
          "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
      settings.put("super.users", "User:CN=admin;User:CN=n1");
      settings.put("initial.broker.registration.timeout.ms", id == 3 ? "5000" : "60000");
      configure(id, settings);
    }
    Map<String, Object> client = new HashMap<>(admin.settings());
    client.put("security.protocol", "SSL");
    client.put("bootstrap.servers", nodes.broker(1));
    AclBinding acl = clusterActionFor("User:CN=n2");
    nodes.start(1);
    try (Admin operator = Admin.create(client)) {
      operator.createAcls(List.of(acl)).all().get();
    }
    nodes.launch(2, 3);
    String error = Assert.assertThrows(ExecutionException.class, () -> nodes.node(3)).getMessage();
    assertTrue(error, error.contains("milena acls allow 'User:CN=n3' cluster-action --cluster"));

    nodes.node(2).close();
    nodes.node(1).close();
    nodes.start(1, 2);
    assertReplicates(admin);

    try (Admin operator = Admin.create(client)) {
      operator.deleteAcls(List.of(acl.toFilter())).all().get();
      Await.until(
          "the broker is fenced", () -> operator.describeCluster().nodes().get().size() == 1);
    }
  }

  /** On the inter-broker listener, nothing distinguishes a broker from an anonymous client. */
  @Test
  public void streamsInANodeHaveMoreRightsThanItsReplicationPrincipal() throws Exception {
    TestCertificate shared = authority.issue("CN=node", names("127.0.0.1"));
    Map<String, String> settings = shared.settings();
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL");
    settings.put(
        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
    settings.put("super.users", "User:ANONYMOUS");
    configure(1, settings);
    nodes.start(1);
    Map<String, Object> anonymous = Map.of("bootstrap.servers", nodes.broker(1));
    try (Admin admin = Admin.create(anonymous)) {
      admin.createAcls(List.of(clusterActionFor("User:ANONYMOUS"))).all().get();
      admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
    }
    nodes.node(1).close();
    settings.put("super.users", "User:CN=node");
    configure(1, settings);
    configure(2, settings);
    nodes.start(1, 2);

    ProducerRecord<String, String> order = new ProducerRecord<>("orders", "a");
    StringSerializer text = new StringSerializer();
    ActorSystem system =
        ActorSystem.create(
            "program",
            ConfigFactory.parseString("akka.actor.provider = local")
                .withFallback(ConfigFactory.load()));
    try (var client = new KafkaProducer<>(anonymous, text, text)) {
      Source.single(order)
          .runWith(
              Producer.plainSink(ProducerSettings.create(nodes.node(2).brokers(), text, text)),
              system)
          .toCompletableFuture()
          .get(1, TimeUnit.MINUTES);

      Throwable denied =
          Assert.assertThrows(ExecutionException.class, () -> client.send(order).get()).getCause();
      assertTrue(denied.toString(), denied instanceof AuthorizationException);
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }

  private static AclBinding clusterActionFor(String principal) {
    return new AclBinding(
        new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
        new AccessControlEntry(
            principal, "*", AclOperation.CLUSTER_ACTION, AclPermissionType.ALLOW));
  }

  @Test
  public void dynamicKeystoresReachTheControllerListener() throws Exception {
    Path first = files.newFile().toPath();
    TestCertificate shared = renew(first);
    int remotePort = FreePorts.some(1).get(0);
    for (int id = 1; id <= 2; id++) {
      Map<String, String> settings = shared.settings();
      settings.keySet().removeAll(List.of("ssl.keystore.key", "ssl.keystore.certificate.chain"));
      settings.put(id == 1 ? "ssl.keystore.location" : keystore(id), first.toString());
      if (id == 2) {
        settings.put("milena.remote.port", "" + remotePort);
      }
      configure(id, settings);
    }
    nodes.start(1, 2);
    Map<String, Object> client = new HashMap<>(shared.settings());
    client.put("security.protocol", "SSL");
    client.put("bootstrap.servers", nodes.broker(1));
    assertRotates(client, 1, Integer.parseInt(nodes.controller(1).split(":")[1]));
    assertRotates(client, 2, remotePort);
  }

  /** The broker uses its inter-broker key on the controller listener. */
  private static String keystore(int id) {
    return "listener.name.%s.ssl.keystore.location".formatted(id == 1 ? "controller" : "plaintext");
  }

  private void assertRotates(Map<String, Object> client, int id, int port) throws Exception {
    Path file = files.newFile().toPath();
    Map<ConfigResource, Collection<AlterConfigOp>> change =
        Map.of(
            new ConfigResource(ConfigResource.Type.BROKER, "" + id),
            List.of(
                new AlterConfigOp(
                    new ConfigEntry(keystore(id), file.toString()), AlterConfigOp.OpType.SET)));
    try (Admin admin = Admin.create(client)) {
      Throwable empty =
          Assert.assertThrows(
              ExecutionException.class, () -> admin.incrementalAlterConfigs(change).all().get());
      assertEquals(InvalidRequestException.class, empty.getCause().getClass());

      TestCertificate second = renew(file);
      admin.incrementalAlterConfigs(change).all().get();
      Await.until("the new certificate is served", () -> serves(port, second, client));

      TestCertificate third = renew(file);
      admin.incrementalAlterConfigs(change).all().get();
      assertTrue("the same path again", serves(port, third, client));
    }
  }

  private TestCertificate renew(Path file) throws Exception {
    TestCertificate next = authority.issue("CN=node", names("127.0.0.1"));
    Files.writeString(file, next.keyAsPem() + TestCertificate.pem(next.chain()));
    return next;
  }

  private static boolean serves(int port, TestCertificate expected, Map<String, Object> client) {
    try (DefaultSslEngineFactory tls = new DefaultSslEngineFactory()) {
      tls.configure(new ConfigDef().withClientSslSupport().parse(client));
      try (SSLSocket socket =
          (SSLSocket) tls.sslContext().getSocketFactory().createSocket("127.0.0.1", port)) {
        return socket.getSession().getPeerCertificates()[0].equals(expected.certificate());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
