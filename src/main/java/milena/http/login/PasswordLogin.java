package milena.http.login;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import milena.access.Requester;
import milena.kafka.authentication.SaslExchange;
import milena.kafka.authentication.SaslOutcome;
import milena.kafka.authentication.SaslOutcome.Accepted;
import milena.kafka.authentication.SaslOutcome.Challenge;
import milena.kafka.authentication.SecureListener;
import milena.kafka.server.limits.FailingClients;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/**
 * Checks a password as a listener does: this class plays the client of the listener's own SASL
 * mechanisms.
 */
public final class PasswordLogin {
  /** The mechanisms that use passwords, strongest first. */
  private static final List<String> MECHANISMS = List.of("SCRAM-SHA-512", "SCRAM-SHA-256", "PLAIN");

  private final SecureListener listener;
  private final FailingClients failures;
  private final String service;

  /**
   * @param service names the caller in reports of wrong passwords, such as "the console"
   */
  public PasswordLogin(SecureListener listener, FailingClients failures, String service) {
    this.service = service;
    this.failures = failures;
    this.listener = listener;
  }

  /**
   * A user whose credentials are valid.
   *
   * @param limitMs the time until clients must log in again; 0 for no limit
   */
  public record Login(Requester user, long limitMs) {}

  /** Whether a listener with these mechanisms has users with passwords. */
  public static boolean isPossible(List<String> offered) {
    return MECHANISMS.stream().anyMatch(offered::contains);
  }

  /** Identifies the user's current credentials. The value changes when the password does. */
  public Object passwords(String user) {
    return listener.passwords(user);
  }

  /** Returns null if the password is wrong. Plugins may block here. */
  public Login check(String user, String password, InetAddress from) {
    Map<String, Long> limitsMs = listener.limitsMs();
    for (String mechanism : MECHANISMS) {
      if (!limitsMs.containsKey(mechanism)) {
        continue;
      }
      try {
        SaslExchange server = listener.exchange(mechanism, from, null);
        SaslOutcome outcome =
            mechanism.equals("PLAIN")
                ? server.evaluate(("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8))
                : scram(mechanism, user, password, server);
        if (outcome instanceof Accepted accepted) {
          return new Login(
              new Requester(accepted.principal(), from, listener.protocol()),
              limitsMs.get(mechanism));
        }
      } catch (SaslException | NoSuchAlgorithmException e) {
        // The next mechanism may know this user.
      }
    }
    failures.add(user, from, "its password for " + service + " is wrong");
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
