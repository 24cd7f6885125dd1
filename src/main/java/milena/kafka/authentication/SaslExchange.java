package milena.kafka.authentication;

import java.util.OptionalLong;
import java.util.function.Function;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.authenticator.SaslInternalConfigs;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one client's exchange of tokens with a mechanism. Not thread-safe. */
public final class SaslExchange {
  private static final Logger LOG = LoggerFactory.getLogger(SaslExchange.class);

  private final SaslServer server;
  private final Function<SaslServer, KafkaPrincipal> principals;

  /**
   * @param principals names the user of a complete exchange
   */
  SaslExchange(SaslServer server, Function<SaslServer, KafkaPrincipal> principals) {
    this.server = server;
    this.principals = principals;
  }

  /** Evaluates the client's next token. Plugins may block here. */
  public SaslOutcome evaluate(byte[] token) {
    try {
      byte[] response = server.evaluateResponse(token);
      return server.isComplete() ? accepted(response) : new SaslOutcome.Challenge(response);
    } catch (SaslAuthenticationException e) {
      return new SaslOutcome.Rejected(e.getMessage());
    } catch (SaslException | RuntimeException e) {
      LOG.debug("Authentication with {} failed", server.getMechanismName(), e);
      return new SaslOutcome.Rejected(null);
    }
  }

  private SaslOutcome accepted(byte[] token) {
    KafkaPrincipal principal = principals.apply(server);
    if (ScramMechanism.isScram(server.getMechanismName())
        && Boolean.parseBoolean(
            (String) server.getNegotiatedProperty(ScramLoginModule.TOKEN_AUTH_CONFIG))) {
      principal.tokenAuthenticated(true);
    }
    Long expiryMs =
        (Long)
            server.getNegotiatedProperty(
                SaslInternalConfigs.CREDENTIAL_LIFETIME_MS_SASL_NEGOTIATED_PROPERTY_KEY);
    return new SaslOutcome.Accepted(
        token, principal, expiryMs == null ? OptionalLong.empty() : OptionalLong.of(expiryMs));
  }
}
