package milena.kafka.authentication;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides Netty's native TLS library where it is available, because it is cheaper than Java's TLS.
 */
final class NativeTls {
  private static final Logger LOG = LoggerFactory.getLogger(NativeTls.class);

  /** These settings require Java's TLS implementation. */
  private static final List<String> JAVA_ONLY =
      List.of("ssl.provider", "ssl.secure.random.implementation", "ssl.engine.factory.class");

  private NativeTls() {}

  /**
   * The library's counterpart of Kafka's engines; empty if there is none.
   *
   * @param values the settings of the engines
   * @param engines have read the keys and checked them
   */
  static Optional<SslContext> of(
      Map<String, ?> values, SslEngineFactory engines, boolean isServer) {
    if (JAVA_ONLY.stream().anyMatch(values::containsKey)
        || !((List<?>) values.get("ssl.cipher.suites")).isEmpty()
        || !OpenSsl.isAvailable()) {
      return Optional.empty();
    }
    try {
      return Optional.of(context(values, engines, isServer));
    } catch (GeneralSecurityException | SSLException | RuntimeException e) {
      LOG.info(
          "Using Java's TLS, since the native library can't be used: {}", SecurityValues.reason(e));
      return Optional.empty();
    }
  }

  private static SslContext context(
      Map<String, ?> values, SslEngineFactory engines, boolean isServer)
      throws GeneralSecurityException, SSLException {
    KeyManagerFactory keys = engines.keystore() == null ? null : keys(values, engines.keystore());
    TrustManagerFactory trusted =
        TrustManagerFactory.getInstance((String) values.get("ssl.trustmanager.algorithm"));
    trusted.init(engines.truststore());
    SslContextBuilder builder =
        isServer
            ? SslContextBuilder.forServer(keys).clientAuth(clientAuth(values))
            : SslContextBuilder.forClient().keyManager(keys);
    SslContext context =
        builder
            .sslProvider(SslProvider.OPENSSL_REFCNT)
            .trustManager(trusted)
            .protocols(
                ((List<?>) values.get("ssl.enabled.protocols"))
                    .stream().map(String.class::cast).toList())
            .build();
    if (isServer) {
      KeyUpdateFiller.watch((ReferenceCountedOpenSslContext) context);
    }
    return context;
  }

  private static KeyManagerFactory keys(Map<String, ?> values, KeyStore store)
      throws GeneralSecurityException {
    char[] password =
        Stream.of("ssl.key.password", "ssl.keystore.password")
            .filter(values::containsKey)
            .findFirst()
            .map(name -> ((Password) values.get(name)).value().toCharArray())
            .orElse(null);
    KeyManagerFactory keys =
        new OpenSslCachingX509KeyManagerFactory(
            KeyManagerFactory.getInstance((String) values.get("ssl.keymanager.algorithm")));
    keys.init(store, password);
    return keys;
  }

  private static ClientAuth clientAuth(Map<String, ?> values) {
    return switch ((String) values.get("ssl.client.auth")) {
      case "required" -> ClientAuth.REQUIRE;
      case "requested" -> ClientAuth.OPTIONAL;
      default -> ClientAuth.NONE;
    };
  }
}
