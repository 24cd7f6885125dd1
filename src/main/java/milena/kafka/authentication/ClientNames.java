package milena.kafka.authentication;

import java.io.IOException;
import java.net.InetAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslServer;
import milena.common.config.ListenerSecurity;
import milena.common.config.SettingsException;
import milena.common.config.SubjectRules;
import milena.metadata.ImageSource;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;

/**
 * Builds a client's principal from its SASL identity, certificate or address. Plugins may block.
 */
record ClientNames(ListenerSecurity settings, KafkaPrincipalBuilder builder) {

  /**
   * @throws SettingsException when the rules or the plugin of the settings can't be used
   */
  static ClientNames of(ListenerSecurity settings, CompletableFuture<ImageSource> images) {
    try {
      return new ClientNames(
          settings,
          ChannelBuilders.createPrincipalBuilder(
              SecurityValues.of(settings),
              settings.usesSasl() && settings.mechanisms().contains("GSSAPI")
                  ? KerberosServers.shortNames(settings)
                  : null,
              new CertificateNames(subjectRules(settings), images)));
    } catch (RuntimeException | LinkageError e) {
      throw new SettingsException(
          "Listener %s can't build its clients' principals: %s"
              .formatted(settings.listener(), SecurityValues.reason(e)));
    }
  }

  private static String subjectRules(ListenerSecurity settings) {
    return settings.text("ssl.principal.mapping.rules").orElse("DEFAULT");
  }

  /**
   * The name of a client that has authenticated.
   *
   * @param session the TLS session, or null
   */
  KafkaPrincipal ofLogin(SaslServer login, InetAddress client, SSLSession session) {
    return name(
        new SaslAuthenticationContext(
            login, settings.protocol(), client, settings.listener(), Optional.ofNullable(session)));
  }

  /**
   * The name of a client of a listener without authentication.
   *
   * @param session the TLS session, or null
   */
  KafkaPrincipal ofConnection(SSLSession session, InetAddress client) {
    return name(
        session == null
            ? new PlaintextAuthenticationContext(client, settings.listener())
            : new SslAuthenticationContext(session, client, settings.listener()));
  }

  private KafkaPrincipal name(AuthenticationContext client) {
    return Objects.requireNonNull(
        builder.build(client), "principal.builder.class returned no principal");
  }

  /**
   * This broker's name for the same listener of other brokers; empty if a plugin gives names.
   *
   * @throws SettingsException when no rule names the subject of its certificate
   */
  Optional<KafkaPrincipal> ofBroker(InterBrokerSecurity self) {
    if (builder.getClass() != DefaultKafkaPrincipalBuilder.class) {
      return Optional.empty();
    } else if (settings.usesSasl()) {
      return self.user().map(ClientNames::user);
    }
    Optional<String> subject = self.subject();
    if (subject.isEmpty()) {
      return Optional.of(KafkaPrincipal.ANONYMOUS);
    }
    try {
      return Optional.of(user(SubjectRules.mapper(subjectRules(settings)).getName(subject.get())));
    } catch (IOException e) {
      throw new SettingsException(
          "ssl.principal.mapping.rules: no rule names this broker's own certificate");
    }
  }

  private static KafkaPrincipal user(String name) {
    return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
  }
}
