package milena.kafka.authentication;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLEngine;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenerSecurity;
import milena.common.config.SettingsException;
import milena.it.fixture.Await;
import milena.testing.Slow;
import milena.testing.TestCertificate;
import milena.testing.TestKeys;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class TlsEnginesTest extends JUnitSuite {
  @Rule public final TemporaryFolder files = new TemporaryFolder();

  private final TestCertificate authority = TestCertificate.authority("CN=Authority");

  public TlsEnginesTest() throws GeneralSecurityException {}

  private static ListenerSecurity listener(Map<String, String> tls) {
    Map<String, String> given = new HashMap<>(tls);
    given.put("process.roles", "broker");
    given.put("node.id", "1");
    given.put("controller.listener.names", "PLAINTEXT");
    given.put("controller.quorum.voters", "2@localhost:9093");
    given.put("listeners", "SSL://127.0.0.1:0");
    given.put("inter.broker.listener.name", "SSL");
    given.putIfAbsent("ssl.client.auth", "required");
    return BrokerConfig.parse(given).config().security().get("SSL");
  }

  private static SecureListener betweenBrokers(Map<String, String> tls) {
    return new SecureListener(listener(tls), true, new CompletableFuture<>());
  }

  private TestCertificate validFor(Duration time) throws GeneralSecurityException {
    return authority.issue(
        Instant.now().plus(time), TestCertificate.generate("secp256r1"), "CN=node");
  }

  @Test
  @Category(Slow.class)
  public void anExpiredCertificateIsReplacedByAValidOne() throws Exception {
    TestCertificate valid = authority.issue("CN=node");
    betweenBrokers(valid.settings()).close(); // loads the classes before the time runs
    try (SecureListener listener = betweenBrokers(validFor(Duration.ofSeconds(6)).settings())) {
      Await.until("it has expired", () -> listener.tls().expiry().orElseThrow().before(new Date()));
      ListenerSecurity expired = listener(validFor(Duration.ofDays(-1)).settings());
      Assert.assertThrows(SettingsException.class, () -> listener.reload(expired));

      assertTrue(listener.reload(listener(valid.settings())));
      assertEquals(Optional.of(valid.certificate().getNotAfter()), listener.tls().expiry());
    }
  }

  @Test
  public void aCertificateThatOtherBrokersDoNotTrustYetIsRejected() throws Exception {
    ListenerSecurity next =
        listener(TestCertificate.authority("CN=Next").issue("CN=node").settings());
    try (SecureListener listener = betweenBrokers(authority.issue("CN=node").settings())) {
      Assert.assertThrows(SettingsException.class, () -> listener.check(next));
      Assert.assertThrows(SettingsException.class, () -> listener.reload(next));
    }
  }

  @Test
  public void aCaInTheKeystoreIsNotTheBrokersCertificate() throws Exception {
    TestCertificate own = validFor(Duration.ofDays(300));
    char[] password = TestKeys.PASSWORD.toCharArray();
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setCertificateEntry("CARoot", authority.certificate());
    store.setKeyEntry(
        "localhost",
        own.keys().getPrivate(),
        password,
        own.chain().toArray(X509Certificate[]::new));
    Path file = files.newFile().toPath();
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, password);
    }
    try (SecureListener listener =
        betweenBrokers(
            Map.of(
                "ssl.keystore.location", file.toString(),
                "ssl.keystore.password", TestKeys.PASSWORD,
                "ssl.truststore.location", file.toString()))) {
      assertEquals("CN=node", listener.ownPrincipal().orElseThrow().getName());
      assertEquals("node", listener.tls().hosts().orElseThrow().toString());
      assertEquals(Optional.of(own.certificate().getNotAfter()), listener.tls().expiry());
    }
  }

  @Test
  public void aClientMayInsistOnACipherSuite() throws Exception {
    Map<String, String> tls = authority.issue("CN=node").settings();
    tls.put("ssl.client.auth", "none");
    try (SecureListener listener = betweenBrokers(tls)) {
      for (String cipher :
          List.of("CHACHA20_POLY1305_SHA256", "AES_256_CBC_SHA", "AES_256_GCM_SHA384")) {
        SSLEngine client = listener.client().engine("node", 1).orElseThrow();
        client.setEnabledProtocols(new String[] {"TLSv1.2"});
        client.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_" + cipher});
        SSLEngine server = listener.engine("", 0).orElseThrow();
        assertEquals(OpenSsl.isAvailable(), server instanceof ReferenceCountedOpenSslEngine);
        assertEquals(cipher, Optional.empty(), TrialHandshake.between(client, server).failure());
      }
    }
  }

  /** A name that matched here but not in TLS would let a client pass for a controller. */
  @Test
  public void hostsMatchAsInAHandshake() throws Exception {
    List<TestCertificate> certificates = new ArrayList<>();
    for (String subject :
        List.of(
            "CN=*",
            "CN=a*",
            "CN=a.b.*",
            "CN=*.b.test",
            "CN=A.B.test",
            "CN=127.0.0.1",
            "CN=a,CN=ann",
            "CN=ann,CN=a",
            "CN=a+OU=x",
            "O=x\\,CN=a")) {
      certificates.add(authority.issue(subject));
    }
    for (String name : List.of("*.test", "other.test", "127.0.0.1")) {
      certificates.add(authority.issue("CN=a", TestCertificate.names(name)));
    }
    for (TestCertificate each : certificates) {
      try (SecureListener listener = betweenBrokers(each.settings())) {
        for (String host : List.of("a", "a.b.test", "127.0.0.1")) {
          TrialHandshake handshake =
              TrialHandshake.between(
                  listener.client().engine(host, 1).orElseThrow(),
                  listener.engine("", 0).orElseThrow());
          assertEquals(
              each.certificate().getSubjectX500Principal() + " for " + host,
              handshake.failure().isEmpty(),
              listener.tls().hosts().orElseThrow().include(host));
        }
      }
    }
  }
}
