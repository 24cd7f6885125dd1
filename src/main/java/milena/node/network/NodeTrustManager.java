package milena.node.network;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import milena.common.config.QuorumConfig.Address;

/**
 * Lets a node use its certificate at both ends of a connection. Kafka's brokers only connect to
 * controllers, and often without a certificate. So a working set-up may have certificates that are
 * only for servers or only for clients, and those of brokers need not name a host. The truststore
 * must accept the chain in any case.
 */
final class NodeTrustManager extends X509ExtendedTrustManager {
  /** The authentication type of TLS 1.3, which needs a key that may sign. */
  private static final String SIGNATURE = "UNKNOWN";

  private final X509ExtendedTrustManager truststore;
  private final Function<X509Certificate, Optional<String>> rejection;
  private final List<Address> controllers;

  /**
   * @param rejection says why a certificate is not a node's
   * @param controllers at these addresses, the server is verified exactly as in Kafka
   */
  NodeTrustManager(
      X509ExtendedTrustManager truststore,
      Function<X509Certificate, Optional<String>> rejection,
      List<Address> controllers) {
    this.truststore = truststore;
    this.rejection = rejection;
    this.controllers = controllers;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    try {
      truststore.checkClientTrusted(chain, type, engine);
    } catch (CertificateException e) {
      truststore.checkServerTrusted(chain, SIGNATURE, engine);
      if (engine.getNeedClientAuth()) { // otherwise the peer could connect without a certificate
        requireNode(chain);
      }
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    try {
      truststore.checkServerTrusted(chain, type, engine);
    } catch (CertificateException e) {
      if (controllers.contains(new Address(engine.getPeerHost(), engine.getPeerPort()))) {
        throw e;
      }
      if (NodeCertificates.isForServers(chain[0])) {
        truststore.checkServerTrusted(chain, type);
      } else {
        truststore.checkClientTrusted(chain, type);
      }
      requireNode(chain);
    }
  }

  private void requireNode(X509Certificate[] chain) throws CertificateException {
    Optional<String> why = rejection.apply(chain[0]);
    if (why.isPresent()) {
      throw new CertificateException(why.get());
    }
  }

  /**
   * A peer presents only a certificate of these issuers, or any if there are none. A truststore
   * with the nodes' own certificates instead of their CA's doesn't list the issuer.
   */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    X509Certificate[] trusted = truststore.getAcceptedIssuers();
    List<X500Principal> subjects =
        Stream.of(trusted).map(X509Certificate::getSubjectX500Principal).toList();
    boolean lacksIssuer =
        Stream.of(trusted)
            .anyMatch(
                each ->
                    each.getBasicConstraints() < 0
                        && !subjects.contains(each.getIssuerX500Principal()));
    return lacksIssuer ? new X509Certificate[0] : trusted;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    truststore.checkClientTrusted(chain, type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    truststore.checkClientTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    truststore.checkServerTrusted(chain, type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    truststore.checkServerTrusted(chain, type);
  }
}
