package milena.http.login;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslException;
import milena.access.Requester;
import milena.common.config.ListenerSecurity;
import milena.kafka.authentication.SaslOutcome.Accepted;
import milena.kafka.authentication.SecureListener;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerClientInitialResponse;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;

/** Checks an OAuth token as a listener does. */
final class TokenLogin {
  private static final String MECHANISM = "OAUTHBEARER";
  private static final String AUDIENCE = "sasl.oauthbearer.expected.audience";
  private static final String ISSUER = "sasl.oauthbearer.expected.issuer";

  private TokenLogin() {}

  static boolean isPossible(ListenerSecurity listener) {
    return listener.usesSasl() && listener.mechanisms().contains(MECHANISM);
  }

  /**
   * Returns null if the token is invalid. Plugins may block here.
   *
   * @param tls the session of this listener's TLS, or null
   */
  static Login check(SecureListener listener, String token, InetAddress from, SSLSession tls) {
    Long limitMs = listener.limitsMs().get(MECHANISM);
    try {
      if (limitMs != null
          && listener
                  .exchange(MECHANISM, from, tls)
                  .evaluate(new OAuthBearerClientInitialResponse(token, null).toBytes())
              instanceof Accepted accepted) {
        long validMs = Math.max(1, accepted.expiryMs().orElse(0) - System.currentTimeMillis());
        return new Login(
            new Requester(accepted.principal(), from, listener.protocol()),
            limitMs > 0 ? Math.min(limitMs, validMs) : validMs,
            true);
      }
      return null;
    } catch (SaslException e) {
      return null;
    }
  }

  /** Explains a rejection, since the SASL mechanism keeps its reason to itself. */
  static String whyInvalid(ListenerSecurity listener, String token) {
    try {
      JwtClaims claims =
          new JwtConsumerBuilder()
              .setSkipAllValidators()
              .setDisableRequireSignature()
              .setSkipSignatureVerification()
              .build()
              .processToClaims(token);
      List<String> audiences =
          listener.values().containsKey(AUDIENCE) ? listener.list(AUDIENCE) : List.of();
      Optional<String> issuer = listener.text(ISSUER);
      NumericDate expiry = claims.getExpirationTime();
      if (issuer.isPresent() && !issuer.get().equals(claims.getIssuer())) {
        return "has another issuer (iss) than " + ISSUER;
      } else if (!audiences.isEmpty()
          && claims.getAudience().stream().noneMatch(audiences::contains)) {
        return "has another audience (aud) than " + AUDIENCE + ", as an ID token would";
      } else if (expiry != null && expiry.isBefore(NumericDate.now())) {
        return "has expired (exp)";
      }
      return "has a wrong signature, or lacks one of the claims sub, iat and exp";
    } catch (InvalidJwtException | MalformedClaimException e) {
      return "is not a valid JWT";
    }
  }
}
