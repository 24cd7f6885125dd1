package milena.kafka.authentication;

import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.security.sasl.SaslException;
import milena.common.config.ListenerSecurity;
import milena.common.config.SettingsException;

/** Secures this broker's connections to the same listener of other brokers. Thread-safe. */
public final class InterBrokerSecurity implements AutoCloseable {
  /** Null without TLS. */
  private final TlsEngines tls;

  /** Null without SASL. */
  private volatile BrokerAccount account;

  /**
   * Logs in with SASL; may wait for an authentication service.
   *
   * @param tls those of the listener, which reloads and closes them
   * @throws SettingsException when the listener has no account for it
   */
  InterBrokerSecurity(ListenerSecurity settings, TlsEngines tls) {
    this.tls = tls;
    this.account = settings.usesSasl() ? BrokerAccount.of(settings) : null;
  }

  /** Uses the account of these settings for new connections. */
  void reload(ListenerSecurity settings) {
    BrokerAccount old = account;
    if (old != null && !old.settings().equals(settings)) {
      account = BrokerAccount.of(settings);
      old.close();
    }
  }

  /** An engine for a channel to a broker; empty without TLS. */
  public Optional<SSLEngine> engine(String host, int port) {
    return Optional.ofNullable(tls).map(engines -> engines.connecting(host, port));
  }

  /** The user as whom this broker authenticates; empty without SASL. */
  Optional<String> user() {
    return Optional.ofNullable(account).map(BrokerAccount::user);
  }

  /** The subject of the certificate that this broker presents to others; empty if none. */
  Optional<String> subject() {
    return Optional.ofNullable(tls).flatMap(engines -> engines.selfTest().clientSubject());
  }

  public boolean usesSasl() {
    return account != null;
  }

  /** Starts authenticating with SASL to the broker on this host. May block. */
  public BrokerLogin login(String host) throws SaslException {
    return account.begin(host);
  }

  /** Stops renewing tokens and tickets. */
  @Override
  public void close() {
    if (account != null) {
      account.close();
    }
  }
}
