package milena.kafka.authentication;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginContext;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import milena.common.config.SettingsException;
import milena.kafka.api.ImageBox;
import milena.kafka.authentication.SaslOutcome.Accepted;
import milena.kafka.authentication.SaslOutcome.Challenge;
import milena.kafka.authentication.SaslOutcome.Rejected;
import milena.testing.TestKerberos;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.internals.SecurityManagerCompatibility;
import org.apache.kafka.common.security.JaasContext;
import org.junit.After;
import org.junit.AfterClass;
import org.junit.Assert;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** GSSAPI, with a Kerberos server on loopback. */
public class KerberosTest extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static TestKerberos kerberos;
  private final List<SecureListener> listeners = new ArrayList<>();

  @BeforeClass
  public static void start() throws Exception {
    kerberos = new TestKerberos(FILES.getRoot().toPath());
  }

  @AfterClass
  public static void stop() throws Exception {
    kerberos.close();
  }

  @After
  public void closeListeners() {
    listeners.forEach(SecureListener::close);
  }

  private SecureListener listener(String jaas, String rules) {
    SecureListener listener =
        new SecureListener(
            new ListenerSettings(null, null)
                .of(
                    "SASL_PLAINTEXT",
                    "sasl.enabled.mechanisms",
                    "PLAIN,GSSAPI",
                    "sasl.kerberos.service.name",
                    "kafka",
                    "sasl.kerberos.principal.to.local.rules",
                    rules,
                    "listener.name.it.gssapi.sasl.jaas.config",
                    jaas),
            false,
            CompletableFuture.completedFuture(new ImageBox()));
    listeners.add(listener);
    return listener;
  }

  private static SaslExchange exchange(SecureListener listener) throws Exception {
    return listener.exchange("GSSAPI", InetAddress.getLoopbackAddress(), null);
  }

  /** Logs in as ann, with her ticket. */
  private static SaslOutcome login(SecureListener listener) throws Exception {
    JaasContext jaas =
        JaasContext.loadClientContext(
            Map.of("sasl.jaas.config", new Password(kerberos.jaas("ann"))));
    LoginContext login = new LoginContext(jaas.name(), null, null, jaas.configuration());
    login.login();
    Subject ann = login.getSubject();
    SaslClient client =
        as(
            ann,
            () ->
                Sasl.createSaslClient(
                    new String[] {"GSSAPI"}, null, "kafka", "localhost", Map.of(), null));
    SaslExchange server = exchange(listener);
    SaslOutcome outcome = server.evaluate(as(ann, () -> client.evaluateChallenge(new byte[0])));
    while (outcome instanceof Challenge challenge) {
      byte[] token = as(ann, () -> client.evaluateChallenge(challenge.token()));
      outcome = server.evaluate(token == null ? new byte[0] : token);
    }
    return outcome;
  }

  private static <T> T as(Subject user, Callable<T> action) {
    return SecurityManagerCompatibility.get().callAs(user, action);
  }

  @Test
  public void aTicketNamesItsClientByTheRules() throws Exception {
    Accepted accepted =
        (Accepted)
            login(
                listener(
                    kerberos.jaas("kafka/localhost"),
                    "RULE:[1:$1@$0](ann@.*)s/@.*/-of-the-realm/"));
    assertEquals("User:ann-of-the-realm", accepted.principal().toString());
  }

  @Test
  public void anythingButATicketIsRejected() throws Exception {
    SecureListener listener = listener(kerberos.jaas("kafka/localhost"), "DEFAULT");
    assertEquals(new Rejected(null), exchange(listener).evaluate(new byte[] {1, 2, 3}));
  }

  @Test
  public void aBrokerThatCantLogInDoesNotStart() {
    rejects("kafka/unknown", "the broker's own login failed: its keytab has no key");
    rejects("ann", "needs a principal like kafka/host@REALM");
  }

  private void rejects(String principal, String because) {
    String rejection =
        Assert.assertThrows(
                SettingsException.class, () -> listener(kerberos.jaas(principal), "DEFAULT"))
            .getMessage();
    assertTrue(rejection, rejection.contains(because));
    assertFalse(rejection, rejection.contains("\n"));
  }
}
