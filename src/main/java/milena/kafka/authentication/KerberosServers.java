package milena.kafka.authentication;

import java.util.Map;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import javax.security.sasl.SaslServerFactory;
import milena.common.config.ListenerSecurity;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;

/**
 * Creates the SASL servers for GSSAPI. They use the broker's own Kerberos login, which is renewed
 * in the background. Thread-safe.
 */
final class KerberosServers implements SaslServerFactory, AutoCloseable {
  private final JaasLogin login;
  private final KerberosName service;

  /** Logs the broker in; may wait for the Kerberos server. */
  KerberosServers(JaasContext jaas, Map<String, Object> values) {
    login = new JaasLogin("GSSAPI", jaas, values);
    service =
        login.subject().getPrincipals(KerberosPrincipal.class).stream()
            .map(principal -> KerberosName.parse(principal.getName()))
            .filter(name -> name.hostName() != null)
            .findFirst()
            .orElseThrow(
                () -> {
                  login.close();
                  return new ConfigException(
                      "its JAAS entry needs a principal like kafka/host@REALM");
                });
  }

  /** The rules by which a Kerberos principal becomes the name of a user. */
  static KerberosShortNamer shortNames(ListenerSecurity settings) {
    String realm;
    try {
      realm = new KerberosPrincipal("any").getRealm();
    } catch (IllegalArgumentException e) {
      realm = ""; // this machine has no default realm
    }
    return KerberosShortNamer.fromUnparsedRules(
        realm, settings.list("sasl.kerberos.principal.to.local.rules"));
  }

  @Override
  public SaslServer createSaslServer(
      String mechanism,
      String protocol,
      String serverName,
      Map<String, ?> values,
      CallbackHandler callbacks)
      throws SaslException {
    return login.call(
        () ->
            Sasl.createSaslServer(
                mechanism, service.serviceName(), service.hostName(), values, callbacks));
  }

  @Override
  public String[] getMechanismNames(Map<String, ?> values) {
    return new String[] {"GSSAPI"};
  }

  @Override
  public void close() {
    login.close();
  }
}
