package milena.kafka.authentication;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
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
   * Whether the library accepts the same certificates as Java at a listener. It can't verify a
   * peer's P-521, EdDSA, RSASSA-PSS or DSA key, and Netty has no option for that, so it serves only
   * where peers present no certificate. It would also choose differently among several keys.
   */
  static boolean suits(Map<String, ?> values, List<X509Certificate> own) {
    return JAVA_ONLY.stream().noneMatch(values::containsKey)
        && ((List<?>) values.get("ssl.cipher.suites")).isEmpty()
        && values.get("ssl.client.auth").equals("none")
        && own.size() == 1
        && List.of("RSA", "EC").contains(own.get(0).getPublicKey().getAlgorithm())
        && OpenSsl.isAvailable();
  }

  /**
   * The library's counterpart of a listener's engine; empty if there is none.
   *
   * @param managers not initialized yet
   */
  static Optional<SslContext> of(
      SSLEngine java, KeyManagerFactory managers, KeyStore store, char[] password) {
    try {
      KeyManagerFactory keys = new OpenSslCachingX509KeyManagerFactory(managers);
      keys.init(store, password);
      SslContext context =
          SslContextBuilder.forServer(keys)
              .sslProvider(SslProvider.OPENSSL_REFCNT)
              .protocols(java.getEnabledProtocols())
              .ciphers(
                  Stream.of(java.getEnabledCipherSuites())
                      .filter(OpenSsl::isCipherSuiteAvailable)
                      .toList())
              .build();
      KeyUpdateFiller.watch((ReferenceCountedOpenSslContext) context);
      return Optional.of(context);
    } catch (GeneralSecurityException | SSLException | RuntimeException e) {
      LOG.info(
          "Using Java's TLS, since the native library can't be used: {}", SecurityValues.reason(e));
      return Optional.empty();
    }
  }
}
