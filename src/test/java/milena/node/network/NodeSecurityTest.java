package milena.node.network;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;
import milena.broker.raft.FollowedMetadataLog;
import milena.broker.raft.MetadataLog;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.testing.TestKeys;
import org.junit.Assert;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class NodeSecurityTest extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  /** All of these are trusted, as if one authority had signed them. */
  @Test
  public void onlyCertificatesOfNodesMayJoinTheCluster() {
    TestKeys voter = keys("voter", "CN=a", "dns:voter.example");
    TestKeys address = keys("address", "CN=b", "dns:other", "ip:10.0.0.7");
    TestKeys superUser = keys("super", "CN=broker,O=example");
    TestKeys client = keys("client", "CN=ann,O=example", "dns:laptop.example");
    Map<String, String> settings = settings(voter, voter, address, superUser, client);
    BrokerConfig config = BrokerConfig.parse(settings).config();
    try (NodeSecurity nodes = security(config)) {
      assertEquals(Optional.empty(), nodes.refusal(null, session(voter)));
      assertEquals(Optional.empty(), nodes.refusal(null, session(address)));
      assertEquals(Optional.empty(), nodes.refusal(null, session(superUser)));
      assertTrue(nodes.refusal(null, session(client)).isPresent());
      assertTrue("without TLS", nodes.refusal(null, null).isPresent());
      assertFalse("changed files", nodes.listener().reload());
    }

    settings.put("ssl.keystore.location", "/nowhere/node.pem");
    BrokerConfig wrong = BrokerConfig.parse(settings).config();
    assertEquals(
        "Listener CONTROLLER can't use its certificates: ssl.keystore.location names"
            + " /nowhere/node.pem, which doesn't exist",
        Assert.assertThrows(StartFailure.class, () -> security(wrong)).getMessage());
  }

  @Test
  public void beforeTheMetadataACertificateReplacesTheLoginOnlyBesideAnEarlierRelease() {
    TestKeys voter = keys("own", "CN=a", "dns:voter.example");
    Map<String, String> settings = settings(voter, voter);
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_SSL");
    settings.put("sasl.mechanism.controller.protocol", "PLAIN");
    settings.put(
        "listener.name.controller.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"node\" password=\"secret\";");
    BrokerConfig config = BrokerConfig.parse(settings).config();
    CompletableFuture<MetadataLog> empty =
        CompletableFuture.completedFuture(new FollowedMetadataLog(failure -> {}));
    try (NodeSecurity nodes = new NodeSecurity(config, config.quorum().voters(), empty)) {
      assertTrue(nodes.refusal(null, session(voter)).isPresent());
      assertEquals("it may dial such a node", Optional.empty(), nodes.refusal(session(voter)));
      nodes.metEarlierRelease();
      assertEquals(Optional.empty(), nodes.refusal(null, session(voter)));
    }
  }

  private static Map<String, String> settings(TestKeys own, TestKeys... trusted) {
    Map<String, String> settings = new TreeMap<>();
    settings.put("process.roles", "broker");
    settings.put("node.id", "1");
    settings.put("listeners", "PLAINTEXT://127.0.0.1:0");
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL");
    settings.put("controller.quorum.voters", "2@Voter.example:9093,3@10.0.0.7:9093");
    settings.put("super.users", "User:admin; User:CN=broker,O=example");
    settings.put("ssl.keystore.type", "PKCS12");
    settings.put("ssl.keystore.location", own.file().toString());
    settings.put("ssl.keystore.password", TestKeys.PASSWORD);
    settings.put("ssl.truststore.type", "PKCS12");
    settings.put(
        "ssl.truststore.location",
        TestKeys.trust(path("trusted-" + trusted.length), trusted).toString());
    settings.put("ssl.truststore.password", TestKeys.PASSWORD);
    return settings;
  }

  private static NodeSecurity security(BrokerConfig config) {
    return new NodeSecurity(config, config.quorum().voters(), new CompletableFuture<>());
  }

  /** A session whose peer has shown this certificate. */
  private static SSLSession session(TestKeys peer) {
    return (SSLSession)
        Proxy.newProxyInstance(
            NodeSecurityTest.class.getClassLoader(),
            new Class<?>[] {SSLSession.class},
            (proxy, method, arguments) -> new Certificate[] {peer.certificate()});
  }

  private static TestKeys keys(String file, String subject, String... names) {
    return TestKeys.make(path(file), subject, names);
  }

  private static Path path(String file) {
    return FILES.getRoot().toPath().resolve(file + ".p12");
  }
}
