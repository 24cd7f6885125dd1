package milena.kafka.authentication;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.security.ssl.SslFactory;

/**
 * Holds the keystore and truststore that were loaded at one time, and makes TLS engines with them.
 * Kafka's classes read the stores. Engines must not be made while another thread closes it.
 */
final class TlsContext implements AutoCloseable {
  /** Java caches no session for this port. A resumed session would skip the certificates. */
  private static final int NO_PORT = -1;

  private final Map<String, Object> values;
  private final SslFactory kafka = new SslFactory(ConnectionMode.SERVER);
  private final List<X509Certificate> own = new ArrayList<>();

  /** Null if Kafka's engines judge the peers. */
  private final SSLContext withOtherTrust;

  private Optional<SslContext> library = Optional.empty();

  /**
   * @param trust wraps the truststore's trust manager, unless a plugin makes the engines
   */
  TlsContext(Map<String, Object> values, Optional<UnaryOperator<X509ExtendedTrustManager>> trust)
      throws GeneralSecurityException {
    this.values = values;
    kafka.configure(values);
    KeyStore keys = stores().keystore();
    for (String alias : keys == null ? List.<String>of() : Collections.list(keys.aliases())) {
      if (keys.isKeyEntry(alias) && keys.getCertificate(alias) instanceof X509Certificate each) {
        own.add(each);
      }
    }
    boolean isStandard = stores().getClass() == DefaultSslEngineFactory.class;
    withOtherTrust = isStandard && trust.isPresent() ? context(trust.get()) : null;
    if (NativeTls.suits(values, own)) {
      library =
          NativeTls.of(
              stores().createServerSslEngine("", NO_PORT), keyManagers(), keys, password());
    }
  }

  private SslEngineFactory stores() {
    return kafka.sslEngineFactory();
  }

  private Optional<String> text(String name) {
    return Optional.ofNullable((String) values.get(name));
  }

  private KeyManagerFactory keyManagers() throws GeneralSecurityException {
    return KeyManagerFactory.getInstance(text("ssl.keymanager.algorithm").orElseThrow());
  }

  private char[] password() {
    Object password = values.getOrDefault("ssl.key.password", values.get("ssl.keystore.password"));
    return password == null ? null : ((Password) password).value().toCharArray();
  }

  private SSLContext context(UnaryOperator<X509ExtendedTrustManager> trust)
      throws GeneralSecurityException {
    KeyManagerFactory keys = keyManagers();
    keys.init(stores().keystore(), password());
    TrustManagerFactory trusted =
        TrustManagerFactory.getInstance(text("ssl.trustmanager.algorithm").orElseThrow());
    trusted.init(stores().truststore());
    SSLContext original = ((DefaultSslEngineFactory) stores()).sslContext();
    SSLContext context = SSLContext.getInstance(original.getProtocol(), original.getProvider());
    Optional<String> random = text("ssl.secure.random.implementation");
    context.init(
        keys.getKeyManagers(),
        Stream.of(trusted.getTrustManagers())
            .map(each -> each instanceof X509ExtendedTrustManager x509 ? trust.apply(x509) : each)
            .toArray(TrustManager[]::new),
        random.isPresent() ? SecureRandom.getInstance(random.get()) : null);
    return context;
  }

  /** The certificates of the keystore's keys. A keystore often holds its CA's certificate, too. */
  List<X509Certificate> own() {
    return own;
  }

  /** When the last own certificate expired; empty if one still works, as a trust anchor does. */
  Optional<Instant> expiredOn() {
    return own.stream()
        .map(each -> each.getNotAfter().toInstant())
        .max(Comparator.naturalOrder())
        .filter(last -> last.isBefore(Instant.now()) && tryConnecting(this).failure().isPresent());
  }

  SSLEngine accepting(String host, int port) {
    return library
        .map(each -> each.newEngine(PooledByteBufAllocator.DEFAULT, host, port))
        .orElseGet(() -> withTrust(stores().createServerSslEngine(host, port)));
  }

  SSLEngine connecting(String host, int port) {
    String identification = text("ssl.endpoint.identification.algorithm").orElse("");
    return withTrust(stores().createClientSslEngine(host, port, identification));
  }

  private SSLEngine withTrust(SSLEngine original) {
    if (withOtherTrust == null) {
      return original;
    }
    SSLEngine engine =
        withOtherTrust.createSSLEngine(original.getPeerHost(), original.getPeerPort());
    engine.setUseClientMode(original.getUseClientMode());
    engine.setSSLParameters(original.getSSLParameters());
    return engine;
  }

  /** Connects to the engine that would serve, without host name verification. */
  TrialHandshake tryConnecting(TlsContext server) {
    return TrialHandshake.between(
        withTrust(stores().createClientSslEngine("", NO_PORT, "")), server.accepting("", NO_PORT));
  }

  /** Whether these settings, or the contents of their files, differ from the loaded ones. */
  boolean isOutdated(Map<String, Object> next) {
    return stores().shouldBeRebuilt(next);
  }

  /**
   * Applies Kafka's rules for a renewal, such as the same subject.
   *
   * @throws ConfigException when the next settings break one
   */
  void requireSameIdentity(Map<String, Object> next) {
    Map<String, Object> changes = new HashMap<>(next);
    kafka.reconfigurableConfigs().forEach(name -> changes.putIfAbsent(name, null));
    kafka.validateReconfiguration(changes);
  }

  /** Releases native memory when no engine needs it any more. Later engines are Java's. */
  @Override
  public void close() {
    library.ifPresent(ReferenceCountUtil::release);
    library = Optional.empty();
  }
}
