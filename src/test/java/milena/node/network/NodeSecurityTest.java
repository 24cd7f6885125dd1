package milena.node.network;

import static milena.testing.TestCertificate.CLIENT_AUTH;
import static milena.testing.TestCertificate.SERVER_AUTH;
import static milena.testing.TestCertificate.names;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.ByteArrayInputStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;
import milena.broker.raft.FollowedMetadataLog;
import milena.broker.raft.MetadataLog;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenerSecurity;
import milena.common.config.SettingsException;
import milena.kafka.authentication.TrialHandshake;
import milena.testing.TestCertificate;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class NodeSecurityTest extends JUnitSuite {
  private final TestCertificate authority = TestCertificate.authority("CN=Authority");
  private final TestCertificate voter = authority.issue("CN=a", names("voter.example"));

  public NodeSecurityTest() throws GeneralSecurityException {}

  @Test
  public void onlyCertificatesOfNodesMayJoinTheCluster() throws Exception {
    try (NodeSecurity nodes = security(authority.issue("CN=own", names("own.test")))) {
      for (TestCertificate node :
          List.of(
              voter,
              authority.issue("CN=address", names("other", "10.0.0.7")),
              authority.issue("CN=wildcard", names("*.example")),
              authority.issue("CN=voter.example"),
              authority.issue("CN=second key", CLIENT_AUTH, names("voter.example")),
              authority.issue("CN=own", names("own.test")),
              authority.issue("CN=broker,O=example"),
              authority.issue("", names("broker.test")))) {
        assertEquals(Optional.empty(), nodes.rejection(null, session(node)));
      }
      for (TestCertificate client :
          List.of(
              authority.issue("CN=ann,O=example", names("laptop.example")),
              authority.issue("CN=voter.example", names("laptop.example")),
              authority.issue("CN=voter.example", CLIENT_AUTH),
              authority.issue("CN=wildcard", CLIENT_AUTH, names("*.example")),
              authority.issue("CN=own", names("laptop.example")),
              authority.issue("CN=own", CLIENT_AUTH, names("own.test")),
              authority.issue("", names("laptop.example")))) {
        assertTrue("" + client.certificate(), nodes.rejection(null, session(client)).isPresent());
      }
      assertTrue("without TLS", nodes.rejection(null, null).isPresent());
      assertFalse("changed files", nodes.listener().reload());
    }
  }

  @Test
  public void onlyTrustedNodesMayUseACertificateAtTheOtherEnd() throws Exception {
    String broker = "CN=broker,O=example";
    TestCertificate namesake = TestCertificate.authority("CN=Authority");
    assertTrue(connects(authority.issue(broker, SERVER_AUTH), voter, "voter.example"));
    assertFalse(connects(authority.issue("CN=web", SERVER_AUTH), voter, "voter.example"));
    assertFalse(connects(namesake.issue(broker, SERVER_AUTH), voter, "voter.example"));
    for (byte[] usage : List.of(CLIENT_AUTH, SERVER_AUTH)) {
      assertTrue(connects(voter, authority.issue(broker, usage), "any.test"));
      assertFalse(connects(voter, authority.issue("CN=ann", usage), "any.test"));
      assertFalse(connects(voter, namesake.issue(broker, usage), "any.test"));
    }
    assertFalse("a controller's host is verified", connects(voter, voter, "10.0.0.7"));
  }

  private boolean connects(TestCertificate client, TestCertificate server, String host)
      throws Exception {
    try (NodeSecurity from = security(client);
        NodeSecurity to = security(server)) {
      return TrialHandshake.between(
              from.client().engine(host, 9093).orElseThrow(),
              to.listener().engine("", 1).orElseThrow())
          .failure()
          .isEmpty();
    }
  }

  @Test
  public void namesTheSettingThatIsMissing() throws Exception {
    try (NodeSecurity fine = security(voter);
        NodeSecurity foreign =
            security(TestCertificate.authority("CN=B").issue("CN=voter.example"))) {
      assertEquals(List.of(), fine.warnings("voter.example"));
      assertTrue(foreign.warnings("voter.example").get(0).contains("ssl.truststore.location"));
    }
    Map<String, String> settings = settings(voter);
    settings.keySet().removeIf(name -> name.startsWith("ssl.keystore"));
    BrokerConfig withoutKey = BrokerConfig.parse(settings).config();
    String error = Assert.assertThrows(StartFailure.class, () -> security(withoutKey)).getMessage();
    assertTrue(error, error.endsWith("set listener.name.controller.ssl.keystore.location."));

    settings.put("ssl.keystore.location", "/nowhere/node.pem");
    BrokerConfig wrong = BrokerConfig.parse(settings).config();
    assertEquals(
        "Listener CONTROLLER can't use its certificates: ssl.keystore.location names"
            + " /nowhere/node.pem, which doesn't exist",
        Assert.assertThrows(StartFailure.class, () -> security(wrong)).getMessage());
  }

  @Test
  public void aCertificateNeverReplacesSasl() throws Exception {
    Map<String, String> settings = settings(voter);
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_SSL");
    settings.put("sasl.mechanism.controller.protocol", "PLAIN");
    settings.put(
        "listener.name.controller.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"node\" password=\"secret\";");
    BrokerConfig config = BrokerConfig.parse(settings).config();
    try (NodeSecurity nodes = security(config)) {
      assertEquals(
          Optional.of("a node must use SASL_SSL at this port"),
          nodes.rejection(null, session(voter)));
    }
  }

  @Test
  public void saslIsRequiredWithTheDefaultMechanism() throws Exception {
    Map<String, String> settings = settings(voter);
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_SSL");
    BrokerConfig config = BrokerConfig.parse(settings).config();
    String error = Assert.assertThrows(StartFailure.class, () -> security(config)).getMessage();
    assertTrue(error, error.contains("Nodes authenticate with GSSAPI"));
    assertTrue(error, error.contains("write CONTROLLER:SSL in listener.security.protocol.map"));
  }

  @Test
  public void anExpiredCertificateIsNoReplacement() throws Exception {
    try (NodeSecurity nodes = security(expired())) {
      ListenerSecurity next =
          BrokerConfig.parse(settings(expired())).config().security().get("CONTROLLER");
      String error =
          Assert.assertThrows(SettingsException.class, () -> nodes.listener().reload(next))
              .getMessage();
      assertTrue(error, error.contains("expired on 1970"));
    }
  }

  private TestCertificate expired() throws GeneralSecurityException {
    return authority.issue(Instant.EPOCH, TestCertificate.generate("secp256r1"), "CN=a");
  }

  @Test
  public void theAdviceWorksInAPropertiesFile() throws Exception {
    for (String subject : List.of("O=Example\\, Inc.", "O=a\\;b", "O=Zürich 東京", "O=a\\ ")) {
      SSLSession peer = session(authority.issue(subject, names("new.test")));
      Properties file = new Properties();
      try (NodeSecurity nodes = security(voter)) {
        String line =
            nodes
                .rejection(peer)
                .orElseThrow()
                .replaceAll(".* add (.*) to super.users.*", "entry=$1");
        file.load(new ByteArrayInputStream(line.getBytes(StandardCharsets.US_ASCII)));
      }
      Map<String, String> settings = settings(voter);
      settings.put("super.users", file.getProperty("entry"));
      try (NodeSecurity nodes = security(BrokerConfig.parse(settings).config())) {
        assertEquals(Optional.empty(), nodes.rejection(peer));
      }
    }
  }

  @Test
  public void aSharedCertificateMayBeRenewedWithMoreNames() throws Exception {
    try (NodeSecurity nodes = security(authority.issue("CN=own", names("a", "b")))) {
      for (byte[] names : List.of(names("b", "a"), names("a", "b", "c"), names("a"))) {
        assertEquals(Optional.empty(), nodes.rejection(session(authority.issue("CN=own", names))));
      }
      assertTrue(nodes.rejection(session(authority.issue("CN=own", names("a", "c")))).isPresent());
      assertTrue(nodes.rejection(session(authority.issue("CN=own"))).isPresent());
    }
  }

  private Map<String, String> settings(TestCertificate own) throws GeneralSecurityException {
    Map<String, String> settings = own.settings();
    settings.put("process.roles", "broker");
    settings.put("node.id", "1");
    settings.put("listeners", "PLAINTEXT://127.0.0.1:0");
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL");
    settings.put("controller.quorum.voters", "2@Voter.example:9093,3@10.0.0.7:9093");
    settings.put("super.users", "User:admin; User:CN=broker,O=example;Host:broker.test");
    settings.put("ssl.truststore.certificates", TestCertificate.pem(authority.chain()));
    return settings;
  }

  private NodeSecurity security(TestCertificate own) throws GeneralSecurityException {
    return security(BrokerConfig.parse(settings(own)).config());
  }

  private static NodeSecurity security(BrokerConfig config) {
    return new NodeSecurity(config, config.quorum().voters(), new CompletableFuture<>());
  }

  /** A session whose peer has shown this certificate. */
  private static SSLSession session(TestCertificate peer) {
    return (SSLSession)
        Proxy.newProxyInstance(
            NodeSecurityTest.class.getClassLoader(),
            new Class<?>[] {SSLSession.class},
            (proxy, method, arguments) -> new Certificate[] {peer.certificate()});
  }
}
