package milena.kafka.authentication;

import java.util.OptionalLong;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Represents the response of a SASL mechanism to a client's token. */
public sealed interface SaslOutcome {
  /**
   * The client must go on.
   *
   * @param token null if the mechanism has none
   */
  record Challenge(byte[] token) implements SaslOutcome {}

  /**
   * The client is who it claims to be.
   *
   * @param token the mechanism's last one; null if it has none
   * @param expiryMs when the client's credentials end; empty if they don't
   */
  record Accepted(byte[] token, KafkaPrincipal principal, OptionalLong expiryMs)
      implements SaslOutcome {}

  /**
   * The authentication has failed.
   *
   * @param message the error message for the client; null for the generic one, which hides the
   *     reason
   */
  record Rejected(String message) implements SaslOutcome {}
}
