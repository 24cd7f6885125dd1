package milena.kafka.authentication;

import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginException;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.internals.SecurityManagerCompatibility;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.Login;
import org.apache.kafka.common.security.authenticator.AbstractLogin.DefaultLoginCallbackHandler;
import org.apache.kafka.common.security.authenticator.DefaultLogin;
import org.apache.kafka.common.security.kerberos.KerberosLogin;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerRefreshingLogin;
import org.apache.kafka.common.utils.Utils;

/**
 * Performs the broker's own JAAS login for a listener, with a password, token or Kerberos ticket.
 * Tokens and tickets are renewed in the background. Thread-safe.
 */
final class JaasLogin implements AutoCloseable {
  private final Login login;
  private final AuthenticateCallbackHandler callbacks;

  /**
   * Logs in; may wait for a login service.
   *
   * @throws ConfigException when the login fails
   */
  JaasLogin(String mechanism, JaasContext jaas, Map<String, Object> values) {
    login =
        plugin(
            mechanism,
            "sasl.login.class",
            values,
            switch (mechanism) {
              case "GSSAPI" -> KerberosLogin.class;
              case "OAUTHBEARER" -> OAuthBearerRefreshingLogin.class;
              default -> DefaultLogin.class;
            });
    callbacks =
        plugin(
            mechanism,
            "sasl.login.callback.handler.class",
            values,
            mechanism.equals("OAUTHBEARER")
                ? OAuthBearerLoginCallbackHandler.class
                : DefaultLoginCallbackHandler.class);
    try {
      callbacks.configure(values, mechanism, jaas.configurationEntries());
      login.configure(values, jaas.name(), jaas.configuration(), callbacks);
      login.login();
    } catch (LoginException | RuntimeException e) {
      close();
      String reason = SecurityValues.reason(e);
      throw new ConfigException(
          "the broker's own login failed: "
              + (reason.contains("asked for a password")
                  ? "its keytab has no key for the principal"
                  : reason));
    }
  }

  /** Creates what a setting names, for this mechanism or for all. */
  @SuppressWarnings("unchecked") // newInstance fails with a ClassCastException in its caller
  static <T> T plugin(
      String mechanism, String setting, Map<String, Object> values, Class<?> standard) {
    Object type = SecurityValues.ofMechanism(mechanism, setting, values);
    return (T)
        Utils.newInstance(
            (Class<?>) (type == null ? values.getOrDefault(setting, standard) : type));
  }

  Subject subject() {
    return login.subject();
  }

  /** The first part of the brokers' Kerberos principals. */
  String serviceName() {
    return login.serviceName();
  }

  /** Runs an action of SASL with this login. */
  <T> T call(Callable<T> action) throws SaslException {
    try {
      return SecurityManagerCompatibility.get().callAs(login.subject(), action);
    } catch (CompletionException e) {
      throw e.getCause() instanceof SaslException known
          ? known
          : new SaslException("The broker's own login can't be used", e.getCause());
    }
  }

  @Override
  public void close() {
    login.close();
    callbacks.close();
  }
}
