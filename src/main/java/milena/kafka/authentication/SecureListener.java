package milena.kafka.authentication;

import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.sasl.SaslException;
import milena.common.config.ListenerSecurity;
import milena.common.config.SettingsException;
import milena.metadata.ImageSource;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;

/**
 * Encrypts the connections of a listener and identifies their clients, by the current settings.
 * Thread-safe.
 */
public final class SecureListener implements AutoCloseable {
  /** Enough for an authentication with a password; other mechanisms may send more. */
  private static final int PASSWORD_BYTES_MAX = 64 << 10;

  private static final Set<String> LARGE_TOKENS = Set.of("OAUTHBEARER", "GSSAPI");

  private final CompletableFuture<ImageSource> images;

  /** Null without TLS. */
  private final TlsEngines tls;

  /** Null unless brokers connect to this listener. */
  private final InterBrokerSecurity client;

  /** The settings that were asked for last, with references to secrets. */
  private ListenerSecurity requested;

  private volatile State state;

  /**
   * The parts that change with the settings.
   *
   * @param sasl null without SASL
   */
  private record State(ListenerSecurity settings, ClientNames names, SaslMechanisms sasl) {
    void close() {
      if (sasl != null) {
        sasl.close();
      }
    }
  }

  /**
   * @param betweenBrokers whether brokers connect to this listener
   * @param images completed when the metadata is known; authentications wait for it
   * @throws SettingsException when the listener can't be served with these settings
   */
  public SecureListener(
      ListenerSecurity requested, boolean betweenBrokers, CompletableFuture<ImageSource> images) {
    this(requested, betweenBrokers, Optional.empty(), images);
  }

  /**
   * Secures the controller listener.
   *
   * @param trust wraps the truststore's trust manager
   */
  public static SecureListener ofNodes(
      ListenerSecurity requested,
      UnaryOperator<X509ExtendedTrustManager> trust,
      CompletableFuture<ImageSource> images) {
    return new SecureListener(requested, true, Optional.of(trust), images);
  }

  private SecureListener(
      ListenerSecurity requested,
      boolean betweenNodes,
      Optional<UnaryOperator<X509ExtendedTrustManager>> nodeTrust,
      CompletableFuture<ImageSource> images) {
    ListenerSecurity settings = requested.withSecrets();
    this.requested = requested;
    this.images = images;
    this.tls = settings.usesTls() ? new TlsEngines(settings, betweenNodes, nodeTrust) : null;
    this.client = betweenNodes ? new InterBrokerSecurity(settings, tls) : null;
    try {
      this.state = state(settings);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Whether a listener encrypts, or has clients that aren't all anonymous. */
  public static boolean isNeeded(ListenerSecurity settings) {
    return settings.protocol() != SecurityProtocol.PLAINTEXT
        || settings
            .text("principal.builder.class")
            .filter(builder -> !builder.equals(DefaultKafkaPrincipalBuilder.class.getName()))
            .isPresent();
  }

  private State state(ListenerSecurity settings) {
    return new State(
        settings,
        ClientNames.of(settings, images),
        settings.usesSasl() ? new SaslMechanisms(settings, images) : null);
  }

  /**
   * This broker's name on the same listener of other brokers; empty if a plugin names clients.
   *
   * @throws SettingsException when no rule names the subject of its certificate
   */
  public Optional<KafkaPrincipal> ownPrincipal() {
    return state.names().ofBroker(client);
  }

  public SecurityProtocol protocol() {
    return state.settings().protocol();
  }

  /**
   * Uses these settings, and the current contents of their files, for new connections. Reads files.
   *
   * @return whether anything has changed
   * @throws SettingsException when they can't be used; the old ones stay
   */
  public synchronized boolean reload(ListenerSecurity next) {
    requested = next;
    return reload();
  }

  /** Looks for changed files, and for secrets that have changed elsewhere. */
  public synchronized boolean reload() {
    ListenerSecurity settings = requested.withSecrets();
    State old = state;
    State next = settings.equals(old.settings()) ? old : state(settings);
    try {
      boolean newCertificates = tls != null && tls.reload(settings);
      if (client != null) {
        client.reload(settings);
      }
      state = next;
      return next != old || newCertificates;
    } finally {
      if (next != old) {
        (state == next ? old : next).close();
      }
    }
  }

  /**
   * Tries the certificates, references and JAAS entries of new settings. Reads files.
   *
   * @throws SettingsException when they can't be used
   */
  public void check(ListenerSecurity next) {
    ListenerSecurity settings = next.withSecrets();
    if (tls != null) {
      tls.check(settings);
    }
    if (settings.usesSasl()) {
      SaslMechanisms.check(settings);
    }
  }

  /** Secures this broker's connections to others; null unless they use this listener. */
  public InterBrokerSecurity client() {
    return client;
  }

  /** Null without TLS. */
  public TlsEngines tls() {
    return tls;
  }

  /** An engine for a client's channel; empty without TLS. */
  public Optional<SSLEngine> engine(String clientHost, int clientPort) {
    return Optional.ofNullable(tls).map(engines -> engines.accepting(clientHost, clientPort));
  }

  public boolean usesSasl() {
    return state.sasl() != null;
  }

  /** The longest request or token of a client that has not authenticated. */
  public int requestMaxBytes() {
    ListenerSecurity settings = state.settings();
    int most = (int) settings.number("sasl.server.max.receive.size");
    return Collections.disjoint(settings.mechanisms(), LARGE_TOKENS)
        ? Math.min(PASSWORD_BYTES_MAX, most)
        : most;
  }

  /** How long a failed authentication is held back. */
  public long rejectionDelayMs() {
    return state.settings().number("connection.failed.authentication.delay.ms");
  }

  /** Completes when credentials can be verified. */
  public CompletableFuture<?> ready() {
    return images;
  }

  /** The first authentication of a connection. */
  public SaslLogin login() {
    return new SaslLogin(limitsMs(), null);
  }

  /** An authentication that prolongs a session. */
  public SaslLogin renewal(SaslSession session) {
    return new SaslLogin(limitsMs(), session);
  }

  /**
   * The enabled SASL mechanisms, each with the longest time between a client's authentications in
   * ms; 0 for no limit.
   */
  public Map<String, Long> limitsMs() {
    return state.sasl().limitsMs();
  }

  /**
   * Identifies a user's current credentials. The value changes when a password or the mechanisms
   * do.
   */
  public Object passwords(String user) {
    SaslMechanisms sasl = state.sasl();
    return List.of(
        sasl.limitsMs(),
        images.join().current().security().scramKeys(user),
        sasl.plainPassword(user));
  }

  /** Whether a plugin knows this mechanism's users, so that {@link #passwords} misses changes. */
  public boolean hasPlugin(String mechanism) {
    return state.sasl().hasPlugin(mechanism);
  }

  /**
   * Begins an exchange with a mechanism that the client has chosen.
   *
   * @param session the TLS session, or null
   */
  public SaslExchange exchange(String mechanism, InetAddress client, SSLSession session)
      throws SaslException {
    State now = state;
    return new SaslExchange(
        now.sasl().server(mechanism), login -> now.names().ofLogin(login, client, session));
  }

  /**
   * The name of a client that doesn't authenticate. Plugins may block here.
   *
   * @param session the TLS session, or null
   */
  public KafkaPrincipal principal(SSLSession session, InetAddress client) {
    return state.names().ofConnection(session, client);
  }

  /** Releases native memory, and stops what the SASL mechanisms do in the background. */
  @Override
  public synchronized void close() {
    if (state != null) {
      state.close();
    }
    if (client != null) {
      client.close();
    }
    if (tls != null) {
      tls.close();
    }
  }
}
