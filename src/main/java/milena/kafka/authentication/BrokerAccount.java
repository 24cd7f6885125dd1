package milena.kafka.authentication;

import java.io.IOException;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import milena.common.config.ListenerSecurity;
import milena.common.config.SettingsException;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClientCallbackHandler;

/**
 * Holds the credentials with which this broker authenticates to other brokers. Thread-safe.
 *
 * @param user the account's name for the other brokers
 */
record BrokerAccount(
    ListenerSecurity settings,
    String mechanism,
    Map<String, Object> values,
    JaasLogin login,
    AuthenticateCallbackHandler callbacks,
    String user)
    implements AutoCloseable {

  /**
   * Logs in; may wait for an authentication service.
   *
   * @throws SettingsException when the broker can't authenticate with its settings
   */
  static BrokerAccount of(ListenerSecurity settings) {
    String mechanism = settings.text("sasl.mechanism.inter.broker.protocol").orElseThrow();
    JaasLogin login = null;
    try {
      Map<String, Object> values = SecurityValues.of(settings);
      JaasContext jaas = SecurityValues.jaas(settings.listener(), mechanism, values);
      login = new JaasLogin(mechanism, jaas, values);
      AuthenticateCallbackHandler callbacks =
          JaasLogin.plugin(
              mechanism,
              "sasl.client.callback.handler.class",
              values,
              mechanism.equals("OAUTHBEARER")
                  ? OAuthBearerSaslClientCallbackHandler.class
                  : SaslClientCallbackHandler.class);
      callbacks.configure(values, mechanism, jaas.configurationEntries());
      String user = user(mechanism, login.subject(), settings);
      return new BrokerAccount(settings, mechanism, values, login, callbacks, user);
    } catch (IOException | RuntimeException | LinkageError e) {
      if (login != null) {
        login.close();
      }
      throw new SettingsException(
          "Listener %s is for brokers, but this broker can't authenticate with %s: %s"
              .formatted(settings.listener(), mechanism, SecurityValues.reason(e)));
    }
  }

  private static String user(String mechanism, Subject self, ListenerSecurity settings)
      throws IOException {
    return switch (mechanism) {
      case "GSSAPI" ->
          KerberosServers.shortNames(settings)
              .shortName(
                  KerberosName.parse(
                      self.getPrincipals(KerberosPrincipal.class).iterator().next().getName()));
      case "OAUTHBEARER" ->
          self.getPrivateCredentials(OAuthBearerToken.class).iterator().next().principalName();
      default ->
          self.getPublicCredentials(String.class).stream()
              .filter(name -> !self.getPrivateCredentials(String.class).isEmpty())
              .findFirst()
              .orElseThrow(() -> new IOException("its JAAS entry needs a username and a password"));
    };
  }

  /** Starts authenticating to the broker on this host. May block. */
  BrokerLogin begin(String host) throws SaslException {
    SaslClient client =
        login.call(
            () ->
                Sasl.createSaslClient(
                    new String[] {mechanism}, null, login.serviceName(), host, values, callbacks));
    return new BrokerLogin(login, client);
  }

  @Override
  public void close() {
    login.close();
    callbacks.close();
  }

  /** Without its secrets. */
  @Override
  public String toString() {
    return user + " with " + mechanism;
  }
}
