package milena.kafka.authentication;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import milena.common.config.ListenerSecurity;
import milena.common.config.SettingsException;
import milena.it.fixture.Await;
import milena.kafka.api.ImageBox;
import milena.kafka.authentication.SaslOutcome.Accepted;
import milena.kafka.authentication.SaslOutcome.Challenge;
import milena.kafka.authentication.SaslOutcome.Rejected;
import milena.testing.TokenServer;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;
import org.junit.After;
import org.junit.Assert;
import org.junit.Before;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** OAUTHBEARER, with a server of tokens on loopback. */
public class SignedTokensTest extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static final String URL = "sasl.oauthbearer.jwks.endpoint.url";
  private static final String PREFIX = "listener.name.it.oauthbearer.";

  private TokenServer issuer;
  private final List<SecureListener> listeners = new ArrayList<>();

  @Before
  public void startIssuer() throws Exception {
    issuer = new TokenServer();
  }

  @After
  public void stop() {
    listeners.forEach(SecureListener::close);
    issuer.close();
  }

  private SecureListener listener(String... others) {
    List<String> settings =
        new ArrayList<>(
            List.of(
                "sasl.enabled.mechanisms",
                "OAUTHBEARER",
                PREFIX + "sasl.jaas.config",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;",
                URL,
                issuer.keysUrl(),
                "sasl.oauthbearer.expected.audience",
                TokenServer.AUDIENCE,
                "sasl.oauthbearer.expected.issuer",
                TokenServer.ISSUER));
    settings.addAll(Arrays.asList(others));
    ListenerSecurity security =
        new ListenerSettings(null, null).of("SASL_PLAINTEXT", settings.toArray(String[]::new));
    SecureListener listener =
        new SecureListener(security, false, CompletableFuture.completedFuture(new ImageBox()));
    listeners.add(listener);
    return listener;
  }

  private static SaslExchange exchange(SecureListener listener) throws Exception {
    return listener.exchange("OAUTHBEARER", InetAddress.getLoopbackAddress(), null);
  }

  private static SaslOutcome login(SecureListener listener, String token) throws Exception {
    return exchange(listener).evaluate(message(token));
  }

  private static byte[] message(String token) {
    return ("n,,\u0001auth=Bearer " + token + "\u0001\u0001").getBytes(StandardCharsets.UTF_8);
  }

  @Test
  public void aSignedTokenNamesItsClientUntilItExpires() throws Exception {
    Accepted accepted = (Accepted) login(listener(), issuer.token("ann", 600));
    assertEquals("User:ann", accepted.principal().toString());
    long leftMs = accepted.expiryMs().orElseThrow() - System.currentTimeMillis();
    assertTrue(leftMs + " ms", leftMs > 0 && leftMs <= 600_000);
  }

  @Test
  public void settingsUnderTheMechanismsPrefixCount() throws Exception {
    SecureListener listener = listener(PREFIX + "sasl.oauthbearer.expected.audience", "another");
    assertFalse(login(listener, issuer.token("ann", 600)) instanceof Accepted);
  }

  @Test
  public void aTokenOfAnotherIssuerIsRejected() throws Exception {
    SecureListener listener = listener("sasl.oauthbearer.expected.issuer", "another");
    assertFalse(login(listener, issuer.token("ann", 600)) instanceof Accepted);
  }

  @Test
  public void audienceAndIssuerMustBeCheckedOrWaived() throws Exception {
    for (String claim : List.of("audience", "issuer")) {
      String expected = "sasl.oauthbearer.expected." + claim;
      String waiver = "sasl.oauthbearer.allow.unverified." + claim;
      for (String unset : List.of(expected, PREFIX + expected, "listener.name.it." + expected)) {
        String line =
            Assert.assertThrows(SettingsException.class, () -> listener(unset, "")).getMessage();
        assertEquals(line, 1, line.lines().count());
        assertTrue(line, line.contains(expected + ": not set") && line.contains(waiver + "=true"));
      }
      for (String flag : List.of(waiver, PREFIX + waiver)) {
        SecureListener listener = listener(expected, null, flag, "true");
        assertTrue(flag, login(listener, issuer.token("ann", 600)) instanceof Accepted);
      }
    }
  }

  @Test
  public void aTokenIsRejectedByItsSizeBeforeItIsRead() {
    assertEquals(512 << 10, listener().requestMaxBytes());
  }

  /** A client answers the mechanism's error with one byte, and only then is told. */
  @Test
  public void aBadTokenFailsInTwoSteps() throws Exception {
    String foreign = TokenServer.token("ann", 600, TokenServer.newKey("first"));
    String expired = issuer.token("ann", -600);
    String unsigned = "eyJhbGciOiJub25lIn0." + foreign.split("\\.")[1] + ".";
    for (String token : List.of(foreign, expired, unsigned)) {
      SaslExchange exchange = exchange(listener());
      Challenge error = (Challenge) exchange.evaluate(message(token));
      String reason = "{\"status\":\"invalid_token\"}";
      assertEquals(reason, new String(error.token(), StandardCharsets.UTF_8));
      assertEquals(new Rejected(reason), exchange.evaluate(new byte[] {1}));
    }
  }

  @Test
  public void newKeysAreReadInTheBackgroundAndOldOnesOutliveTheirServer() throws Exception {
    SecureListener listener =
        listener(
            "sasl.oauthbearer.jwks.endpoint.refresh.ms",
            "400",
            "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms",
            "100");
    issuer.rotate("second");
    String token = issuer.token("ann", 600);
    Await.until("the new key is accepted", () -> login(listener, token) instanceof Accepted);
    issuer.close();
    assertTrue(login(listener, token) instanceof Accepted);
  }

  @Test
  public void keysCanBeInAFile() throws Exception {
    Path keys = FILES.newFile().toPath();
    Files.writeString(keys, issuer.keys());
    System.setProperty(TokenServer.ALLOWED_URLS, keys.toUri().toString());
    SecureListener listener = listener(URL, keys.toUri().toString());
    assertTrue(login(listener, issuer.token("ann", 600)) instanceof Accepted);
  }

  @Test
  public void rejectsInOneLineWhatLeavesTokensUnchecked() {
    rejects(
        "accepts tokens that nobody has signed",
        PREFIX + "sasl.server.callback.handler.class",
        OAuthBearerUnsecuredValidatorCallbackHandler.class.getName());
    rejects(
        "ClientJwtValidator accepts tokens that nobody has signed",
        "sasl.oauthbearer.jwt.validator.class",
        ClientJwtValidator.class.getName());
    rejects("requires \"" + URL + "\"", URL, null);
    rejects(TokenServer.ALLOWED_URLS, URL, issuer.keysUrl() + "?elsewhere");
    issuer.close();
    System.setProperty(TokenServer.ALLOWED_URLS, issuer.keysUrl());
    rejects("can't read " + issuer.keysUrl(), URL, issuer.keysUrl());
  }

  private void rejects(String because, String... settings) {
    String rejection =
        Assert.assertThrows(SettingsException.class, () -> listener(settings)).getMessage();
    assertTrue(rejection, rejection.contains(because));
    assertFalse(rejection, rejection.contains("\n"));
  }
}
