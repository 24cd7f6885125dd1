package milena.http.login;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSession;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import milena.access.Requester;
import milena.common.config.ListenerSecurity;
import milena.http.login.Credentials.Password;
import milena.kafka.authentication.SaslExchange;
import milena.kafka.authentication.SaslOutcome;
import milena.kafka.authentication.SaslOutcome.Accepted;
import milena.kafka.authentication.SaslOutcome.Challenge;
import milena.kafka.authentication.SecureListener;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/**
 * Checks a password as a listener does: this class plays the client of the listener's own SASL
 * mechanisms.
 */
final class PasswordLogin {
  /** The mechanisms that use passwords, strongest first. */
  private static final List<String> MECHANISMS = List.of("SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN");

  private PasswordLogin() {}

  static boolean isPossible(ListenerSecurity listener) {
    return listener.usesSasl() && MECHANISMS.stream().anyMatch(listener.mechanisms()::contains);
  }

  /**
   * Returns null if the password is wrong. Plugins may block here.
   *
   * @param tls the session of this listener's TLS, or null
   */
  static Login check(SecureListener listener, Password given, InetAddress from, SSLSession tls) {
    Map<String, Long> limitsMs = listener.limitsMs();
    for (String mechanism : MECHANISMS) {
      if (!limitsMs.containsKey(mechanism)) {
        continue;
      }
      try {
        SaslExchange server = listener.exchange(mechanism, from, tls);
        SaslOutcome outcome =
            mechanism.equals("PLAIN")
                ? server.evaluate(
                    ("\0" + given.user() + "\0" + given.password())
                        .getBytes(StandardCharsets.UTF_8))
                : scram(mechanism, given.user(), given.password(), server);
        if (outcome instanceof Accepted accepted) {
          return new Login(
              new Requester(accepted.principal(), from, listener.protocol()),
              limitsMs.get(mechanism),
              listener.hasPlugin(mechanism));
        }
      } catch (SaslException | NoSuchAlgorithmException e) {
        // The next mechanism may know this user.
      }
    }
    return null;
  }

  private static SaslOutcome scram(
      String mechanism, String user, String password, SaslExchange server)
      throws SaslException, NoSuchAlgorithmException {
    SaslClient client =
        new ScramSaslClient(
            ScramMechanism.forMechanismName(mechanism),
            callbacks -> {
              for (Callback each : callbacks) {
                if (each instanceof NameCallback name) {
                  name.setName(user);
                } else if (each instanceof PasswordCallback secret) {
                  secret.setPassword(password.toCharArray());
                }
              }
            });
    SaslOutcome outcome = server.evaluate(client.evaluateChallenge(new byte[0]));
    while (outcome instanceof Challenge challenge) {
      outcome = server.evaluate(client.evaluateChallenge(challenge.token()));
    }
    return outcome;
  }
}
