package milena.kafka.authentication;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import milena.broker.membership.CertificateHosts;
import milena.common.config.ListenerSecurity;
import milena.common.config.SettingsException;
import org.apache.kafka.common.config.ConfigException;

/**
 * Makes the TLS engines of a listener, and of connections to the same listener of other brokers.
 * Engines keep the certificates that they began with. Thread-safe.
 */
public final class TlsEngines implements AutoCloseable {
  private final String listener;
  private final boolean betweenNodes;
  private final Optional<UnaryOperator<X509ExtendedTrustManager>> nodeTrust;

  /** Held while {@link #context} is closed or a listener's engine is made from it. */
  private final Object contextLock = new Object();

  private volatile TlsContext context;

  /**
   * @param betweenNodes whether other brokers or controllers connect to this listener
   * @param nodeTrust wraps the trust manager of the controller listener; empty for other listeners
   * @throws SettingsException when the certificates can't be used
   */
  TlsEngines(
      ListenerSecurity settings,
      boolean betweenNodes,
      Optional<UnaryOperator<X509ExtendedTrustManager>> nodeTrust) {
    this.listener = settings.listener();
    this.betweenNodes = betweenNodes;
    this.nodeTrust = nodeTrust;
    if (!settings.hasKey()) {
      throw new SettingsException(
          "Listener %s has no certificate: set ssl.keystore.location or ssl.keystore.key"
              .formatted(listener));
    }
    this.context = load(settings).orElseThrow();
  }

  /**
   * Loads a listener's certificates without serving it.
   *
   * @throws SettingsException when they can't be used
   */
  public static TlsEngines of(ListenerSecurity settings) {
    return new TlsEngines(settings, false, Optional.empty());
  }

  private static Map<String, Object> values(ListenerSecurity settings) {
    Map<String, Object> values = SecurityValues.of(settings);
    if (!values.containsKey("ssl.engine.factory.class")) {
      requireFile("ssl.keystore.location", values);
      requireFile("ssl.truststore.location", values);
    }
    return values;
  }

  /** Kafka's class would log a stack trace for a missing file. */
  private static void requireFile(String name, Map<String, Object> values) {
    if (values.get(name) instanceof String file && !Files.isReadable(Path.of(file))) {
      throw new ConfigException(
          "%s names %s, which %s"
              .formatted(
                  name,
                  file,
                  Files.exists(Path.of(file))
                      ? "the user " + System.getProperty("user.name") + " can't read"
                      : "doesn't exist"));
    }
  }

  /** Reads and checks the certificates; empty if they are those in use. */
  private Optional<TlsContext> load(ListenerSecurity settings) {
    try {
      Map<String, Object> values = values(settings);
      if (context != null) {
        if (!context.isOutdated(values)) {
          return Optional.empty();
        }
        context.requireSameIdentity(values);
      }
      TlsContext next = new TlsContext(values, nodeTrust);
      Optional<String> rejection = betweenNodes ? rejection(next) : Optional.empty();
      if (rejection.isPresent()) {
        next.close();
        throw new ConfigException("other nodes would reject them: " + rejection.get());
      }
      return Optional.of(next);
    } catch (GeneralSecurityException | RuntimeException e) {
      throw new SettingsException(
          "Listener %s can't use its certificates: %s"
              .formatted(listener, SecurityValues.reason(e)));
    }
  }

  /**
   * New certificates must work with nodes that still have the old ones, unless those have stopped
   * working, as after their expiry. As in Kafka, the inter-broker listener must trust its own
   * certificate, but the controller listener need not.
   */
  private Optional<String> rejection(TlsContext next) {
    if (context != null && next.expiredOn().isPresent()) {
      return next.expiredOn().map("the certificate expired on %s; renew it"::formatted);
    }
    if (context != null && selfTest().failure().isEmpty()) {
      return context.tryConnecting(next).failure().or(() -> next.tryConnecting(context).failure());
    }
    return nodeTrust.isPresent() ? Optional.empty() : next.tryConnecting(next).failure();
  }

  /** When the certificate expired; empty if it still works. */
  public synchronized Optional<Instant> expiredOn() {
    return context.expiredOn();
  }

  /** Connects to this listener as a node with the same settings would. */
  public synchronized TrialHandshake selfTest() {
    return context.tryConnecting(context);
  }

  /** The fastest engine for a client's Netty channel, whose {@code SslHandler} must release it. */
  SSLEngine accepting(String clientHost, int clientPort) {
    synchronized (contextLock) {
      return context.accepting(clientHost, clientPort);
    }
  }

  /** An engine for a connection to another node. */
  SSLEngine connecting(String host, int port) {
    return context.connecting(host, port);
  }

  private void replace(TlsContext next) {
    synchronized (contextLock) {
      context.close();
      context = next;
    }
  }

  /** Releases native memory. Connections that still come use Java's engines. */
  @Override
  public synchronized void close() {
    replace(context);
  }

  /**
   * Uses these settings and the current contents of their files for new connections. Reads files.
   *
   * @return whether anything has changed
   * @throws SettingsException when the new certificates can't replace the old ones, which stay
   */
  synchronized boolean reload(ListenerSecurity settings) {
    Optional<TlsContext> next = load(settings);
    next.ifPresent(this::replace);
    return next.isPresent();
  }

  /** Throws what {@link #reload} would, but changes nothing. */
  synchronized void check(ListenerSecurity settings) {
    load(settings).ifPresent(TlsContext::close);
  }

  /** The certificates of this node's keys; none if a plugin hides them. */
  public List<X509Certificate> own() {
    return context.own();
  }

  /** The day on which the first of the own certificates expires; empty if there is none. */
  public Optional<Date> expiry() {
    return own().stream().map(X509Certificate::getNotAfter).min(Comparator.naturalOrder());
  }

  /** The hosts of the own certificates; empty if there is none. */
  public Optional<CertificateHosts> hosts() {
    return Optional.of(own()).filter(own -> !own.isEmpty()).map(CertificateHosts::of);
  }
}
