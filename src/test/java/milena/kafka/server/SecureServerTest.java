package milena.kafka.server;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import milena.common.config.ListenerSecurity;
import milena.common.config.SettingsException;
import milena.kafka.authentication.DecoyScramKeys;
import milena.kafka.authentication.ListenerSettings;
import milena.kafka.authentication.SecureListener;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityEvent;
import milena.metadata.SecurityImage;
import milena.metrics.Metrics;
import milena.testing.ShownMetrics;
import milena.testing.TokenServer;
import milena.testing.WireClient;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient.ScramSaslClientFactory;
import org.junit.Assert;
import org.junit.Test;

/** Tests SASL and principal builders over real sockets. */
public class SecureServerTest extends SecureServerFixture {
  @Test
  public void aPluginNamesTheClientsOfAPlainListener() throws Exception {
    start("PLAINTEXT", "principal.builder.class", ByAddress.class.getName(), "mesh.type", "Pod");
    assertTrue(SecureListener.isNeeded(settings));
    try (WireClient somebody = plain()) {
      assertEquals("Pod:IT 127.0.0.1 at node 1", whoAmI(somebody));
    }
    assertFalse(SecureListener.isNeeded(new ListenerSettings(broker, trusted).of("PLAINTEXT")));
  }

  /** Names clients as a service mesh does, with a setting of its own. */
  public static final class ByAddress extends DefaultKafkaPrincipalBuilder implements Configurable {
    private Map<String, ?> settings;

    public ByAddress() {
      super(null, null);
    }

    @Override
    public void configure(Map<String, ?> configs) {
      settings = configs;
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
      PlaintextAuthenticationContext client = (PlaintextAuthenticationContext) context;
      return new KafkaPrincipal(
          (String) settings.get("mesh.type"),
          "%s %s at node %d"
              .formatted(
                  client.listenerName(),
                  client.clientAddress().getHostAddress(),
                  settings.get("broker.id")));
    }
  }

  @Test
  public void aPasswordNamesItsClient() throws Exception {
    start("SASL_SSL");
    try (WireClient ann = encrypted()) {
      assertEquals(
          Errors.NONE.code(),
          ann.call(
                  ApiVersionsResponseData.class,
                  new ApiVersionsRequestData()
                      .setClientSoftwareName("test")
                      .setClientSoftwareVersion("1"),
                  3)
              .errorCode());
      assertEquals(Errors.NONE.code(), login(ann, "ann", "apple").errorCode());
      assertEquals("User:ann", whoAmI(ann));
    }
  }

  @Test
  public void aPasswordElsewhereIsLookedUpAgainAndStaysWhenItIsGone() throws Exception {
    Path passwords = FILES.newFile().toPath();
    Files.writeString(passwords, "ann=apple");
    start(
        "SASL_PLAINTEXT",
        "config.providers",
        "file",
        "config.providers.file.class",
        FileConfigProvider.class.getName(),
        "listener.name.it.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=\"${file:%s:ann}\";"
            .formatted(passwords));
    try (WireClient ann = plain()) {
      assertEquals(Errors.NONE.code(), login(ann, "ann", "apple").errorCode());
    }
    Files.writeString(passwords, "ann=pear");
    server.reloadCertificates();
    assertEquals(Errors.SASL_AUTHENTICATION_FAILED.code(), rejection("ann", "apple").errorCode());
    Files.delete(passwords);
    server.reloadCertificates();
    try (WireClient ann = plain()) {
      assertEquals(Errors.NONE.code(), login(ann, "ann", "pear").errorCode());
    }
  }

  @Test
  public void aJaasEntryThatCantBeReadIsRejectedWhenItIsSet() throws Exception {
    start("SASL_PLAINTEXT");
    ListenerSecurity wrong =
        new ListenerSettings(broker, trusted)
            .of(
                "SASL_PLAINTEXT",
                "listener.name.it.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=a b;");
    String rejection =
        Assert.assertThrows(SettingsException.class, () -> server.check(wrong)).getMessage();
    assertEquals(
        "Listener IT can't offer SASL mechanism PLAIN: a value in its JAAS entry needs quotes",
        rejection);
  }

  @Test
  public void wrongPasswordsAndUnknownUsersGetTheSameResponse() throws Exception {
    start("SASL_PLAINTEXT");
    var wrong = rejection("ann", "banana");
    assertEquals(Errors.SASL_AUTHENTICATION_FAILED.code(), wrong.errorCode());
    assertEquals(wrong, rejection("nobody", "banana"));
  }

  @Test
  public void onlyAnAuthenticatedClientLearnsThatThisIsAnotherBroker() throws Exception {
    start("SASL_PLAINTEXT");
    var request =
        new ApiVersionsRequestData()
            .setClientSoftwareName("test")
            .setClientSoftwareVersion("1")
            .setClusterId("another")
            .setNodeId(2);
    try (WireClient ann = plain()) {
      assertEquals(0, ann.call(ApiVersionsResponseData.class, request, 5).errorCode());
      assertEquals(Errors.NONE.code(), login(ann, "ann", "apple").errorCode());
      assertEquals(
          Errors.REBOOTSTRAP_REQUIRED.code(),
          ann.call(ApiVersionsResponseData.class, request, 5).errorCode());
    }
  }

  private SaslAuthenticateResponseData rejection(String user, String password) throws IOException {
    try (WireClient guesser = plain()) {
      var response = login(guesser, user, password);
      guesser.awaitClosed();
      return response;
    }
  }

  @Test
  public void monitoringSeesLoginsAndTheCertificatesExpiry() throws Exception {
    start("SASL_SSL");
    try (WireClient guesser = encrypted();
        WireClient ann = encrypted()) {
      login(guesser, "stranger", "banana");
      login(ann, "ann", "apple");
    }
    Metrics metrics = new Metrics();
    server.show(metrics);
    Map<String, Double> shown = ShownMetrics.by(metrics::read);
    String prefix = "kafka_server_socket_server_metrics_";
    String listener = "{listener=\"IT\"}";
    assertEquals(1, shown.get(prefix + "successful_authentication_total" + listener), 0);
    assertEquals(1, shown.get(prefix + "failed_authentication_total" + listener), 0);
    assertFalse("names fill memory", shown.toString().contains("stranger"));
    assertEquals(
        broker.certificate().getNotAfter().getTime() / 1000,
        shown.get("milena_certificate_expiry_timestamp_seconds" + listener),
        0);
  }

  @Test
  public void scramUsersAreThoseOfTheClusterAndOthersDoNotShow() throws Exception {
    ScramMechanism mechanism = ScramMechanism.SCRAM_SHA_512;
    ScramCredential credential = new ScramFormatter(mechanism).generateCredential("apple", 4096);
    users.apply(new SecurityEvent.ScramKeysSet("ann", mechanism, ScramKeys.of(credential)));
    start("SASL_PLAINTEXT", "sasl.enabled.mechanisms", mechanism.mechanismName());
    try (WireClient ann = plain();
        WireClient late = plain()) {
      assertEquals(Errors.NONE.code(), scram(ann, "ann", "apple").errorCode());
      users.apply(new SecurityEvent.ScramKeysRemoved("ann", mechanism));
      assertEquals("User:ann", whoAmI(ann)); // until she must log in again
      assertNotEquals(Errors.NONE.code(), scram(late, "ann", "apple").errorCode());
    }
    users.apply(new SecurityEvent.ScramKeysSet("ann", mechanism, ScramKeys.of(credential)));
    for (String user : List.of("ann", "nobody")) {
      try (WireClient guesser = plain()) {
        assertEquals(
            "Authentication failed during authentication due to invalid credentials with SASL"
                + " mechanism SCRAM-SHA-512",
            scram(guesser, user, "pear").errorMessage());
      }
    }
  }

  @Test
  public void anUnknownUserLooksTheSameAfterARestart() throws Exception {
    DecoyScramKeys.random()
        .forEach(
            (mechanism, keys) ->
                users.apply(new SecurityEvent.ScramKeysSet(SecurityImage.NOBODY, mechanism, keys)));
    String before = saltOf("nobody");
    server.close();
    assertEquals(before, saltOf("nobody"));
    server.close();
    assertNotEquals(before, saltOf("somebody"));
  }

  private String saltOf(String user) throws IOException {
    start("SASL_PLAINTEXT", "sasl.enabled.mechanisms", "SCRAM-SHA-512");
    try (WireClient guesser = plain()) {
      guesser.call(
          SaslHandshakeResponseData.class,
          new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-512"),
          1);
      byte[] first = ("n,,n=" + user + ",r=abc").getBytes(StandardCharsets.UTF_8);
      String challenge =
          new String(authenticate(guesser, first).authBytes(), StandardCharsets.UTF_8);
      return challenge.replaceFirst(".*,s=", "");
    }
  }

  /** Logs in with two tokens, as an unknown user does as well. */
  private static SaslAuthenticateResponseData scram(WireClient wire, String user, String password)
      throws Exception {
    String mechanism = "SCRAM-SHA-512";
    SaslClient client =
        new ScramSaslClientFactory()
            .createSaslClient(
                new String[] {mechanism},
                null,
                "kafka",
                "localhost",
                Map.of(),
                callbacks -> {
                  for (Callback each : callbacks) {
                    if (each instanceof NameCallback name) {
                      name.setName(user);
                    } else if (each instanceof PasswordCallback secret) {
                      secret.setPassword(password.toCharArray());
                    }
                  }
                });
    wire.call(
        SaslHandshakeResponseData.class, new SaslHandshakeRequestData().setMechanism(mechanism), 1);
    byte[] first = client.evaluateChallenge(new byte[0]);
    var challenge = authenticate(wire, first);
    assertEquals(Errors.NONE.code(), challenge.errorCode());
    return authenticate(wire, client.evaluateChallenge(challenge.authBytes()));
  }

  private static SaslAuthenticateResponseData authenticate(WireClient wire, byte[] token)
      throws IOException {
    return wire.call(
        SaslAuthenticateResponseData.class,
        new SaslAuthenticateRequestData().setAuthBytes(token),
        2);
  }

  @Test
  public void aLoginExpiresUnlessItIsRenewed() throws Exception {
    start("SASL_PLAINTEXT", "listener.name.it.plain.connections.max.reauth.ms", "2000");
    try (WireClient diligent = plain();
        WireClient lazy = plain()) {
      assertEquals(2000, login(diligent, "ann", "apple").sessionLifetimeMs());
      login(lazy, "ann", "apple");
      for (int i = 0; i < 2; i++) {
        pass(1200);
        assertEquals(2000, login(diligent, "ann", "apple").sessionLifetimeMs());
      }
      assertEquals("User:ann", whoAmI(diligent));
      lazy.send(new ListGroupsRequestData(), 4);
      lazy.awaitClosed();

      pass(1000);
      assertEquals(
          "Cannot change principals during re-authentication from User.ann: User.bob",
          login(diligent, "bob", "banana").errorMessage());
      diligent.awaitClosed();
    }
  }

  @Test
  public void aSessionEndsWithItsToken() throws Exception {
    try (TokenServer issuer = new TokenServer()) {
      start(
          "SASL_PLAINTEXT",
          "sasl.enabled.mechanisms",
          "PLAIN,OAUTHBEARER",
          "sasl.oauthbearer.jwks.endpoint.url",
          issuer.keysUrl(),
          "sasl.oauthbearer.expected.audience",
          TokenServer.AUDIENCE,
          "sasl.oauthbearer.expected.issuer",
          TokenServer.ISSUER,
          "listener.name.it.oauthbearer.sasl.jaas.config",
          "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;",
          "connections.max.reauth.ms",
          "3600000");
      try (WireClient diligent = plain();
          WireClient lazy = plain()) {
        loginWithToken(diligent, issuer);
        loginWithToken(lazy, issuer);
        pass(400_000);
        loginWithToken(diligent, issuer);
        pass(300_000);
        assertEquals("User:ann", whoAmI(diligent));
        lazy.send(new ListGroupsRequestData(), 4);
        lazy.awaitClosed();
      }
    }
  }

  private static void loginWithToken(WireClient wire, TokenServer issuer) throws IOException {
    wire.call(
        SaslHandshakeResponseData.class,
        new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"),
        1);
    byte[] message =
        ("n,,\u0001auth=Bearer " + issuer.token("ann", 600) + "\u0001\u0001")
            .getBytes(StandardCharsets.UTF_8);
    long lifetimeMs = authenticate(wire, message).sessionLifetimeMs();
    assertTrue(lifetimeMs + " ms", lifetimeMs > 0 && lifetimeMs <= 600_000);
  }

  private void pass(long ms) {
    nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
  }

  @Test
  public void servesClientsWhoseTokensHaveNoHeaders() throws Exception {
    start("SASL_PLAINTEXT");
    try (WireClient old = plain()) {
      old.call(
          SaslHandshakeResponseData.class, new SaslHandshakeRequestData().setMechanism("PLAIN"), 0);
      byte[] token = token("bob", "banana");
      old.sendRaw(ByteBuffer.allocate(4 + token.length).putInt(token.length).put(token).array());
      assertEquals(0, old.receiveFrame().remaining());
      assertEquals("User:bob", whoAmI(old));
    }
  }

  @Test
  public void closesStrangersWhoSendAnythingButALogin() throws Exception {
    start("SASL_PLAINTEXT");
    try (WireClient hasty = plain()) {
      hasty.send(new ListGroupsRequestData(), 4);
      hasty.awaitClosed();
    }
    try (WireClient talkative = plain()) {
      talkative.sendRaw(ByteBuffer.allocate(4).putInt((64 << 10) + 1).array());
      talkative.awaitClosed();
    }
  }

  @Test
  public void aClientThatNeedNotLogInAgainIsToldSo() throws Exception {
    start("SASL_PLAINTEXT");
    try (WireClient ann = plain()) {
      login(ann, "ann", "apple");
      assertEquals(
          Errors.ILLEGAL_SASL_STATE.code(),
          ann.call(
                  SaslHandshakeResponseData.class,
                  new SaslHandshakeRequestData().setMechanism("PLAIN"),
                  1)
              .errorCode());
      assertEquals("User:ann", whoAmI(ann));
    }
  }

  private static SaslAuthenticateResponseData login(WireClient wire, String user, String password)
      throws IOException {
    var mechanisms =
        wire.call(
            SaslHandshakeResponseData.class,
            new SaslHandshakeRequestData().setMechanism("PLAIN"),
            1);
    assertEquals(List.of("PLAIN"), mechanisms.mechanisms());
    return authenticate(wire, token(user, password));
  }

  private static byte[] token(String user, String password) {
    return ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
  }
}
