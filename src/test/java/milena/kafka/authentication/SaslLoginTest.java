package milena.kafka.authentication;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import milena.kafka.authentication.SaslLogin.Evaluate;
import milena.kafka.authentication.SaslLogin.Finish;
import milena.kafka.authentication.SaslLogin.Reject;
import milena.kafka.authentication.SaslLogin.Response;
import milena.kafka.authentication.SaslOutcome.Accepted;
import milena.kafka.authentication.SaslOutcome.Challenge;
import milena.kafka.authentication.SaslOutcome.Rejected;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class SaslLoginTest extends JUnitSuite {
  private static final KafkaPrincipal ANN = new KafkaPrincipal("User", "ann");
  private static final KafkaPrincipal BOB = new KafkaPrincipal("User", "bob");
  private static final byte[] TOKEN = {1, 2};
  private static final long NOW_MS = 1_000_000;

  private final Map<String, Long> mechanisms = new LinkedHashMap<>();
  private final SaslLogin login;

  public SaslLoginTest() {
    mechanisms.put("PLAIN", 0L);
    mechanisms.put("SCRAM-SHA-256", 60_000L);
    login = new SaslLogin(mechanisms, null);
  }

  private static SaslHandshakeRequestData mechanism(String name) {
    return new SaslHandshakeRequestData().setMechanism(name);
  }

  private static Accepted accepted(KafkaPrincipal principal, long... expiryMs) {
    return new Accepted(
        TOKEN,
        principal,
        expiryMs.length == 0 ? OptionalLong.empty() : OptionalLong.of(expiryMs[0]));
  }

  private static List<ApiKeys> expected(SaslLogin login) {
    return Stream.of(ApiKeys.values()).filter(login::expects).toList();
  }

  @Test
  public void onlyRequestsOfALoginMayComeAndEachInItsTurn() {
    assertEquals(List.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.API_VERSIONS), expected(login));
    login.versionsTold();
    assertEquals(List.of(ApiKeys.SASL_HANDSHAKE), expected(login));
    login.handshake(mechanism("PLAIN"), (short) 1);
    assertEquals(List.of(ApiKeys.SASL_AUTHENTICATE), expected(login));
    assertFalse(login.bareTokens());
  }

  @Test
  public void afterHandshakeVersion0TokensHaveNoHeaders() {
    login.handshake(mechanism("PLAIN"), (short) 0);
    assertEquals(List.of(), expected(login));
    assertTrue(login.bareTokens());
  }

  /** Kerberos ends so. Clients without headers would take an empty token for the next answer. */
  @Test
  public void theLastTokenCanBeMissing() {
    Accepted last = new Accepted(null, ANN, OptionalLong.empty());
    for (short version : new short[] {0, 1}) {
      login.handshake(mechanism("PLAIN"), version);
      var response =
          (SaslAuthenticateResponseData) ((Finish) login.evaluated(last, NOW_MS)).response();
      assertArrayEquals(version == 0 ? null : new byte[0], response.authBytes());
    }
  }

  @Test
  public void listsTheMechanismsAndRejectsOthers() {
    Reject rejected = (Reject) login.handshake(mechanism("GSSAPI"), (short) 1);
    var response = (SaslHandshakeResponseData) rejected.response();
    assertEquals(Errors.UNSUPPORTED_SASL_MECHANISM.code(), response.errorCode());
    assertEquals(List.of("PLAIN", "SCRAM-SHA-256"), response.mechanisms());
  }

  @Test
  public void passesTokensBetweenClientAndMechanism() {
    login.handshake(mechanism("SCRAM-SHA-256"), (short) 1);
    assertArrayEquals(TOKEN, ((Evaluate) login.authenticate(TOKEN)).token());
    Response requested = (Response) login.evaluated(new Challenge(TOKEN), NOW_MS);
    assertArrayEquals(TOKEN, ((SaslAuthenticateResponseData) requested.response()).authBytes());
    Finish finish = (Finish) login.evaluated(accepted(ANN), NOW_MS);
    assertEquals(ANN, finish.session().principal());
  }

  /** The shorter of the listener's limit and what is left of the credentials; 0 for neither. */
  @Test
  public void tellsHowLongTheLoginIsGoodFor() {
    assertEquals(0, lifetimeMs("PLAIN", accepted(ANN)));
    assertEquals(500, lifetimeMs("PLAIN", accepted(ANN, NOW_MS + 500)));
    assertEquals(60_000, lifetimeMs("SCRAM-SHA-256", accepted(ANN)));
    assertEquals(500, lifetimeMs("SCRAM-SHA-256", accepted(ANN, NOW_MS + 500)));
    assertEquals(60_000, lifetimeMs("SCRAM-SHA-256", accepted(ANN, NOW_MS + 90_000)));
  }

  private long lifetimeMs(String mechanism, Accepted accepted) {
    SaslLogin each = new SaslLogin(mechanisms, null);
    each.handshake(mechanism(mechanism), (short) 1);
    Finish finish = (Finish) each.evaluated(accepted, NOW_MS);
    long told = ((SaslAuthenticateResponseData) finish.response()).sessionLifetimeMs();
    assertEquals(told, finish.session().lifetimeMs().orElse(0));
    return told;
  }

  @Test
  public void aFailureTellsNothingUnlessTheMechanismHasAMessageForClients() {
    login.handshake(mechanism("PLAIN"), (short) 1);
    assertEquals(
        "Authentication failed during authentication due to invalid credentials with SASL mechanism"
            + " PLAIN",
        rejection(login.evaluated(new Rejected(null), NOW_MS)));
    assertEquals("locked", rejection(login.evaluated(new Rejected("locked"), NOW_MS)));
  }

  private static String rejection(SaslLogin.Step step) {
    var response = (SaslAuthenticateResponseData) ((Reject) step).response();
    assertEquals(Errors.SASL_AUTHENTICATION_FAILED.code(), response.errorCode());
    return response.errorMessage();
  }

  @Test
  public void aLaterLoginMustNameTheSameUserAndMechanism() {
    SaslSession session = new SaslSession("SCRAM-SHA-256", ANN, OptionalLong.of(60_000));
    SaslLogin again = new SaslLogin(mechanisms, session);
    assertEquals(List.of(ApiKeys.SASL_HANDSHAKE), expected(again));
    again.handshake(mechanism("SCRAM-SHA-256"), (short) 1);
    assertTrue(again.evaluated(accepted(ANN), NOW_MS) instanceof Finish);
    assertEquals(
        "Cannot change principals during re-authentication from User.ann: User.bob",
        rejection(again.evaluated(accepted(BOB), NOW_MS)));

    SaslLogin other = new SaslLogin(mechanisms, session);
    other.handshake(mechanism("PLAIN"), (short) 1);
    assertEquals(
        "The connection authenticated with SCRAM-SHA-256, so it can't re-authenticate with PLAIN",
        rejection(other.authenticate(TOKEN)));
  }
}
