package milena.kafka.authentication;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import milena.common.config.ListenerSecurity;
import milena.common.config.SettingsException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.ssl.SslFactory;

/**
 * Makes the TLS engines of a listener, or of connections to the same listener of other brokers.
 * Engines keep the certificates that they began with. Thread-safe.
 */
public final class TlsEngines implements AutoCloseable {
  /** Kafka's class tries the certificates against the trusted ones, and says so like this. */
  private static final String SELF_TEST = " for configuration A client SSLEngine";

  private final String listener;
  private final boolean isServer;

  private final Supplier<SslFactory> factories;

  /** Held while {@link #source} is replaced or an engine for a channel is made from it. */
  private final Object sourceLock = new Object();

  private volatile Source source;

  /**
   * The makers of engines with the same certificates.
   *
   * @param library empty where there is no native library for them
   */
  private record Source(SslFactory java, Optional<SslContext> library, String identification) {}

  private TlsEngines(ListenerSecurity settings, boolean isServer, Supplier<SslFactory> factories) {
    this.listener = settings.listener();
    this.isServer = isServer;
    this.factories = factories;
    try {
      this.source = source(values(settings));
    } catch (RuntimeException e) {
      throw refusal(e);
    }
  }

  /**
   * @param betweenBrokers whether brokers connect to this listener, so that its own certificates
   *     must be among the trusted ones
   * @throws SettingsException when the certificates can't be used
   */
  static TlsEngines ofListener(ListenerSecurity settings, boolean betweenBrokers) {
    requireKey(settings);
    return new TlsEngines(
        settings, true, () -> new SslFactory(ConnectionMode.SERVER, null, betweenBrokers));
  }

  /**
   * @throws SettingsException when the certificates can't be used
   */
  public static TlsEngines ofClient(ListenerSecurity settings) {
    return new TlsEngines(settings, false, () -> new SslFactory(ConnectionMode.CLIENT));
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

  private Source source(Map<String, Object> values) {
    SslFactory java = factories.get();
    java.configure(values);
    return new Source(
        java,
        NativeTls.of(values, java.sslEngineFactory(), isServer),
        (String) values.get("ssl.endpoint.identification.algorithm"));
  }

  private static void requireKey(ListenerSecurity settings) {
    if (Stream.of("ssl.keystore.location", "ssl.keystore.key", "ssl.engine.factory.class")
        .noneMatch(settings.values()::containsKey)) {
      throw new SettingsException(
          "Listener "
              + settings.listener()
              + " has no certificate: set ssl.keystore.location or ssl.keystore.key");
    }
  }

  private SettingsException refusal(Exception e) {
    String reason = SecurityValues.reason(e);
    int end = reason.indexOf(SELF_TEST);
    return new SettingsException(
        "Listener "
            + listener
            + " can't use its certificates: "
            + (end < 0
                ? reason
                : "nodes with the same settings would refuse them, since "
                    + reason.substring(0, end)));
  }

  /**
   * The fastest engine for a Netty channel, whose {@code SslHandler} must release it.
   *
   * @param peerHost the name or address that was dialled; on a listener the client's address
   */
  SSLEngine createForChannel(String peerHost, int peerPort) {
    synchronized (sourceLock) {
      if (source.library().isEmpty()) {
        return source.java().createSslEngine(peerHost, peerPort);
      }
      SSLEngine engine =
          source.library().get().newEngine(PooledByteBufAllocator.DEFAULT, peerHost, peerPort);
      if (!isServer) {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(source.identification());
        engine.setSSLParameters(parameters);
      }
      return engine;
    }
  }

  /** Releases the native memory of the old source, unless engines still need it. */
  private void replaceSource(Source next) {
    synchronized (sourceLock) {
      source.library().ifPresent(ReferenceCountUtil::release);
      source = next;
    }
  }

  /** Releases native memory. Connections that still come use Java's engines. */
  @Override
  public synchronized void close() {
    replaceSource(new Source(source.java(), Optional.empty(), source.identification()));
  }

  /**
   * Uses these settings and the current contents of their files for new connections. Reads files.
   *
   * @return whether anything has changed
   * @throws SettingsException when the new certificates can't replace the old ones, which stay
   */
  public synchronized boolean reload(ListenerSecurity settings) {
    boolean changes = check(settings);
    if (changes) {
      try {
        replaceSource(source(values(settings)));
      } catch (RuntimeException e) {
        throw refusal(e);
      }
    }
    return changes;
  }

  /**
   * Tells whether these settings, with the current contents of their files, differ from those in
   * use. Reads files.
   *
   * @throws SettingsException when they can't replace those in use
   */
  synchronized boolean check(ListenerSecurity settings) {
    try {
      Map<String, Object> changes = values(settings);
      if (!source.java().sslEngineFactory().shouldBeRebuilt(changes)) {
        return false;
      }
      source.java().reconfigurableConfigs().forEach(name -> changes.putIfAbsent(name, null));
      source.java().validateReconfiguration(changes);
      return true;
    } catch (RuntimeException e) {
      throw refusal(e);
    }
  }

  /** The day on which the first of the own certificates expires; empty if there is none. */
  public Optional<Date> expiry() {
    return own().map(X509Certificate::getNotAfter).min(Comparator.naturalOrder());
  }

  /** The hosts of the own certificates; empty if there is none. */
  public Optional<CertificateHosts> hosts() {
    return Optional.of(own().toList()).filter(own -> !own.isEmpty()).map(CertificateHosts::of);
  }

  /** The subject of the own certificate; empty if there is none. */
  Optional<String> subject() {
    return own().findFirst().map(each -> each.getSubjectX500Principal().getName());
  }

  private Stream<X509Certificate> own() {
    KeyStore keys = source.java().sslEngineFactory().keystore();
    List<X509Certificate> certificates = new ArrayList<>();
    try {
      for (String alias : keys == null ? List.<String>of() : Collections.list(keys.aliases())) {
        if (keys.getCertificate(alias) instanceof X509Certificate certificate) {
          certificates.add(certificate);
        }
      }
    } catch (KeyStoreException e) {
      throw new IllegalStateException(e); // only for a store that was never loaded
    }
    return certificates.stream();
  }
}
