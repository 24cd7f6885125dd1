package milena.node.network;

import java.io.IOException;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import milena.broker.membership.CertificateHosts;
import milena.common.config.SubjectRules;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * Distinguishes node certificates from other trusted certificates. A node has full control of the
 * cluster, and clients have trusted certificates, too, even for the hosts of nodes. So a node's
 * certificate must have the same names as this node's own, or be among the {@link NodePrincipals}.
 */
final class NodeCertificates {
  /** Names a certificate without a subject in {@code super.users}, by one of its hosts. */
  private static final String HOST = "Host:";

  /** The extended key usages "serverAuth" and "any". */
  private static final Set<String> SERVER_USAGES = Set.of("1.3.6.1.5.5.7.3.1", "2.5.29.37.0");

  private final NodePrincipals principals;
  private final SslPrincipalMapper subjects;

  /**
   * @param subjectRules how a certificate's subject becomes a name ({@code
   *     ssl.principal.mapping.rules})
   */
  NodeCertificates(NodePrincipals principals, String subjectRules) {
    this.principals = principals;
    this.subjects = SubjectRules.mapper(subjectRules);
  }

  /** The certificate that the peer of a session has presented. */
  static Optional<X509Certificate> ofPeer(SSLSession session) {
    try {
      return Optional.of((X509Certificate) session.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }

  boolean isSuperUser(X509Certificate certificate) {
    return entries(certificate).stream().anyMatch(principals::isSuperUser);
  }

  /**
   * Whether a certificate is a node's without an ACL.
   *
   * @param own the certificates of this node
   */
  boolean isConfigured(X509Certificate certificate, List<X509Certificate> own) {
    return isSuperUser(certificate)
        || own.stream().anyMatch(each -> haveSameNames(each, certificate));
  }

  /**
   * Why a trusted certificate is not a node's, with the remedy; empty if it is a node's.
   *
   * @param source as in {@link NodePrincipals#hasAcl}
   */
  Optional<String> rejection(
      X509Certificate certificate, List<X509Certificate> own, InetAddress source) {
    Optional<KafkaPrincipal> principal = principal(certificate);
    if (isConfigured(certificate, own)
        || principal.filter(each -> principals.hasAcl(each, source)).isPresent()) {
      return Optional.empty();
    }
    return principal
        .map(principals::rejection)
        .or(
            () ->
                Optional.of(
                    "The certificate for %s has no subject, and is not in super.users. If it is a node's, %s"
                        .formatted(
                            CertificateHosts.of(List.of(certificate)), listing(certificate))));
  }

  /** How the operator makes a certificate a node's. */
  String remedy(X509Certificate certificate) {
    return principal(certificate).map(principals::remedy).orElseGet(() -> listing(certificate));
  }

  /** How the operator puts a certificate into {@code super.users}. */
  String listing(X509Certificate certificate) {
    return entries(certificate).stream()
        .findFirst()
        .map(NodePrincipals::listing)
        .orElse("issue it with a subject, and list that subject in super.users on all nodes");
  }

  /** The entries of {@code super.users} that name a certificate. */
  private List<String> entries(X509Certificate certificate) {
    Optional<KafkaPrincipal> principal = principal(certificate);
    if (principal.isPresent()) {
      return List.of(principal.get().toString());
    }
    CertificateHosts hosts = CertificateHosts.listedIn(certificate);
    return Stream.concat(hosts.names().stream(), hosts.addresses().stream())
        .map(HOST::concat)
        .toList();
  }

  /** Empty for a certificate without a subject. */
  private Optional<KafkaPrincipal> principal(X509Certificate certificate) {
    return Optional.of(name(certificate))
        .filter(name -> !name.isEmpty())
        .map(name -> new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name));
  }

  private String name(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    try {
      return subjects.getName(subject);
    } catch (IOException noRule) {
      return subject;
    }
  }

  /** Compares names instead of keys, so that nodes can renew a shared certificate one by one. */
  private static boolean haveSameNames(X509Certificate one, X509Certificate other) {
    return one.getSubjectX500Principal().equals(other.getSubjectX500Principal())
        && haveNestedSans(one, other)
        && isForServers(one) == isForServers(other);
  }

  /** A renewal may reorder and add SANs. A certificate without any matches only its like. */
  private static boolean haveNestedSans(X509Certificate one, X509Certificate other) {
    try {
      Set<String> first = sans(one);
      Set<String> second = sans(other);
      return first.isEmpty() == second.isEmpty()
          && (first.containsAll(second) || second.containsAll(first));
    } catch (CertificateParsingException e) {
      return false;
    }
  }

  /** As text, since some types of SAN are byte arrays. */
  private static Set<String> sans(X509Certificate certificate) throws CertificateParsingException {
    return Stream.ofNullable(certificate.getSubjectAlternativeNames())
        .flatMap(Collection::stream)
        .map(each -> Arrays.deepToString(each.toArray()))
        .collect(Collectors.toSet());
  }

  /** Whether the extended key usage allows a TLS server. */
  static boolean isForServers(X509Certificate certificate) {
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      return usages == null || usages.stream().anyMatch(SERVER_USAGES::contains);
    } catch (CertificateParsingException e) {
      return false;
    }
  }
}
