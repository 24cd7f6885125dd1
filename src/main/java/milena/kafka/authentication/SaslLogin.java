package milena.kafka.authentication;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import milena.kafka.authentication.SaslOutcome.Accepted;
import milena.kafka.authentication.SaslOutcome.Challenge;
import milena.kafka.authentication.SaslOutcome.Rejected;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Implements the broker's state machine for SASL authentication. The first authentication of a
 * connection may start with ApiVersions. A re-authentication (KIP-368) starts with SaslHandshake
 * and must name the same user.
 */
public final class SaslLogin {

  /** The connection's next step. */
  public sealed interface Step {}

  /** Send the response and read the next request. */
  public record Response(ApiMessage response) implements Step {}

  /** Ask the mechanism about the client's token, and pass its outcome to {@link #evaluated}. */
  public record Evaluate(byte[] token) implements Step {}

  /** Send the response; the client is authenticated. */
  public record Finish(ApiMessage response, SaslSession session) implements Step {}

  /** Send the response after the delay for failed authentications, and close the connection. */
  public record Reject(ApiMessage response, String reason) implements Step {}

  private enum Stage {
    VERSIONS_OR_HANDSHAKE,
    HANDSHAKE,
    TOKENS
  }

  private final Map<String, Long> mechanisms;
  private final SaslSession renewed;
  private Stage stage;
  private String mechanism;
  private boolean bareTokens;

  /**
   * @param mechanisms the enabled ones in order, each with the longest time between authentications
   *     in ms; 0 for no limit
   * @param renewed the session that this authentication prolongs; null for a connection's first
   *     authentication
   */
  SaslLogin(Map<String, Long> mechanisms, SaslSession renewed) {
    this.mechanisms = mechanisms;
    this.renewed = renewed;
    this.stage = renewed == null ? Stage.VERSIONS_OR_HANDSHAKE : Stage.HANDSHAKE;
  }

  /** Whether a request of this API may come next; to be asked before its body is parsed. */
  public boolean expects(ApiKeys api) {
    return switch (api) {
      case API_VERSIONS -> stage == Stage.VERSIONS_OR_HANDSHAKE;
      case SASL_HANDSHAKE -> stage != Stage.TOKENS;
      case SASL_AUTHENTICATE -> stage == Stage.TOKENS && !bareTokens;
      default -> false;
    };
  }

  /** Whether tokens come and go without headers, after version 0 of SaslHandshake. */
  public boolean bareTokens() {
    return bareTokens;
  }

  /** The client's mechanism; null before the handshake. */
  public String mechanism() {
    return mechanism;
  }

  /** The client has been told the served versions. */
  public void versionsTold() {
    stage = Stage.HANDSHAKE;
  }

  public Step handshake(SaslHandshakeRequestData request, short version) {
    SaslHandshakeResponseData response =
        new SaslHandshakeResponseData().setMechanisms(List.copyOf(mechanisms.keySet()));
    if (!mechanisms.containsKey(request.mechanism())) {
      return new Reject(
          response.setErrorCode(Errors.UNSUPPORTED_SASL_MECHANISM.code()),
          "it asked for a SASL mechanism that is not enabled");
    }
    mechanism = request.mechanism();
    bareTokens = version == 0;
    stage = Stage.TOKENS;
    return new Response(response);
  }

  public Step authenticate(byte[] token) {
    if (renewed != null && !renewed.mechanism().equals(mechanism)) {
      return reject(
          "The connection authenticated with %s, so it can't re-authenticate with %s"
              .formatted(renewed.mechanism(), mechanism));
    }
    return new Evaluate(token);
  }

  /**
   * Continues after the mechanism has evaluated the client's token.
   *
   * @param nowMs the time of day
   */
  public Step evaluated(SaslOutcome outcome, long nowMs) {
    if (outcome instanceof Challenge challenge) {
      return new Response(response(challenge.token()));
    } else if (outcome instanceof Accepted accepted) {
      return finish(accepted, nowMs);
    }
    String message = ((Rejected) outcome).message();
    return reject(
        message != null
            ? message
            : "Authentication failed during "
                + (renewed == null ? "authentication" : "re-authentication")
                + " due to invalid credentials with SASL mechanism "
                + mechanism);
  }

  private Step finish(Accepted accepted, long nowMs) {
    KafkaPrincipal principal = accepted.principal();
    if (renewed != null && !renewed.principal().equals(principal)) {
      return reject(
          "Cannot change principals during re-authentication from %s: %s"
              .formatted(name(renewed.principal()), name(principal)));
    }
    OptionalLong lifetimeMs = lifetimeMs(accepted.expiryMs(), nowMs);
    return new Finish(
        response(accepted.token()).setSessionLifetimeMs(lifetimeMs.orElse(0)),
        new SaslSession(mechanism, principal, lifetimeMs));
  }

  /** Clients that send tokens without headers expect no response where the mechanism has none. */
  private SaslAuthenticateResponseData response(byte[] token) {
    return new SaslAuthenticateResponseData()
        .setAuthBytes(token == null && !bareTokens ? new byte[0] : token);
  }

  /** The shorter of the listener's limit and the rest of the credentials' time. */
  private OptionalLong lifetimeMs(OptionalLong expiryMs, long nowMs) {
    long limitMs = mechanisms.get(mechanism);
    if (expiryMs.isEmpty()) {
      return limitMs > 0 ? OptionalLong.of(limitMs) : OptionalLong.empty();
    }
    long leftMs = Math.max(0, expiryMs.getAsLong() - nowMs);
    return OptionalLong.of(limitMs > 0 ? Math.min(limitMs, leftMs) : leftMs);
  }

  private static String name(KafkaPrincipal principal) {
    return principal.getPrincipalType() + "." + principal.getName();
  }

  private static Step reject(String message) {
    return new Reject(
        new SaslAuthenticateResponseData()
            .setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
            .setErrorMessage(message),
        "its authentication failed");
  }
}
