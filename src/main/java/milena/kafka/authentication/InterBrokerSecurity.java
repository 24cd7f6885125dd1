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
   * @throws SettingsException when the listener has no account or no certificates for it
   */
  InterBrokerSecurity(ListenerSecurity settings) {
    this.tls = settings.usesTls() ? TlsEngines.ofClient(settings) : null;
    this.account = settings.usesSasl() ? BrokerAccount.of(settings) : null;
  }

  /** Uses these settings, and the current contents of their files, for new connections. */
  boolean reload(ListenerSecurity settings) {
    BrokerAccount old = account;
    boolean isSame = old == null || old.settings().equals(settings);
    BrokerAccount next = isSame ? old : BrokerAccount.of(settings);
    try {
      boolean changed = tls != null && tls.reload(settings);
      account = next;
      return changed;
    } finally {
      if (!isSame) {
        (account == next ? old : next).close();
      }
    }
  }

  /** An engine for a channel to a broker; empty without TLS. */
  public Optional<SSLEngine> engine(String host, int port) {
    return Optional.ofNullable(tls).map(engines -> engines.createForChannel(host, port));
  }

  /** The user as whom this broker authenticates; empty without SASL. */
  Optional<String> user() {
    return Optional.ofNullable(account).map(BrokerAccount::user);
  }

  /** The subject of this broker's certificate; empty if it has none. */
  Optional<String> subject() {
    return Optional.ofNullable(tls).flatMap(TlsEngines::subject);
  }

  public boolean usesSasl() {
    return account != null;
  }

  /** Starts authenticating with SASL to the broker on this host. May block. */
  public BrokerLogin login(String host) throws SaslException {
    return account.begin(host);
  }

  /** Releases native memory, and stops renewing tokens and tickets. */
  @Override
  public void close() {
    if (account != null) {
      account.close();
    }
    if (tls != null) {
      tls.close();
    }
  }
}
