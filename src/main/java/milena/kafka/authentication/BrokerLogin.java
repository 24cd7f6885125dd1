package milena.kafka.authentication;

import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;

/**
 * Runs the client side of one SASL authentication to another broker. Each method may block on a
 * Kerberos server.
 */
public final class BrokerLogin {
  private final JaasLogin account;
  private final SaslClient client;

  BrokerLogin(JaasLogin account, SaslClient client) {
    this.account = account;
    this.client = client;
  }

  public String mechanism() {
    return client.getMechanismName();
  }

  /** Returns the initial token, which is empty if the mechanism has none. */
  public byte[] first() throws SaslException {
    return client.hasInitialResponse() ? evaluate(new byte[0]) : new byte[0];
  }

  /**
   * The next message.
   *
   * @return null when the authentication is complete
   */
  public byte[] respond(byte[] challenge) throws SaslException {
    byte[] message = client.isComplete() ? null : evaluate(challenge);
    if (message == null && !client.isComplete()) {
      throw new SaslException("The other broker ended authentication too early");
    }
    return message;
  }

  private byte[] evaluate(byte[] challenge) throws SaslException {
    return account.call(() -> client.evaluateChallenge(challenge));
  }
}
