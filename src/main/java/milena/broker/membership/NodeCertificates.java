package milena.broker.membership;

import java.io.IOException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * Distinguishes node certificates from other trusted certificates. A node has full control of the
 * cluster, and clients have trusted certificates, too. So a node's certificate must be valid for
 * the host of a controller, have the same names as this node's own, or be in {@code super.users}.
 */
public final class NodeCertificates {
  /** Names a node in {@code super.users} by its host, since a subject may be empty or shared. */
  private static final String HOST = "Host:";

  /** The extended key usages "serverAuth" and "any". */
  private static final Set<String> SERVER_USAGES = Set.of("1.3.6.1.5.5.7.3.1", "2.5.29.37.0");

  private final List<String> hosts;
  private final Set<String> superUsers;
  private final SslPrincipalMapper subjects;

  /**
   * @param controllers the hosts of the controllers
   * @param superUsers principals as {@code User:name}
   * @param subjectRules how a certificate's subject becomes a name ({@code
   *     ssl.principal.mapping.rules})
   */
  public NodeCertificates(
      Collection<String> controllers, Set<String> superUsers, String subjectRules) {
    this.hosts = new ArrayList<>(controllers);
    superUsers.stream()
        .filter(each -> each.startsWith(HOST))
        .forEach(each -> hosts.add(each.substring(HOST.length())));
    this.superUsers = superUsers;
    this.subjects = SslPrincipalMapper.fromRules(subjectRules);
  }

  /**
   * Why the peer of a session is no node; empty if it is one.
   *
   * @param own the certificates of this node
   */
  public Optional<String> rejection(SSLSession session, List<X509Certificate> own) {
    try {
      return rejection((X509Certificate) session.getPeerCertificates()[0], own);
    } catch (SSLPeerUnverifiedException e) {
      return Optional.of(
          "A node must present a certificate whose issuer is in the other node's ssl.truststore.location");
    }
  }

  /** Why a trusted certificate is not a node's, with the remedy; empty if it is a node's. */
  public Optional<String> rejection(X509Certificate certificate, List<X509Certificate> own) {
    CertificateHosts valid =
        isForServers(certificate)
            ? CertificateHosts.of(List.of(certificate))
            : CertificateHosts.listedIn(certificate);
    String name = name(certificate);
    if (superUsers.contains("User:" + name)
        || hosts.stream().anyMatch(valid::include)
        || own.stream().anyMatch(each -> haveSameNames(each, certificate))) {
      return Optional.empty();
    }
    String remedy =
        Stream.concat(
                name.isEmpty() ? Stream.empty() : Stream.of("User:" + name),
                Stream.concat(valid.names().stream(), valid.addresses().stream()).map(HOST::concat))
            .filter(
                entry ->
                    !entry.contains(";") && !entry.endsWith(" ")) // the list is split and trimmed
            .findFirst()
            .map(NodeCertificates::advice)
            .orElse("issue it with a subject for super.users, without semicolons");
    return Optional.of(
        "The certificate of %s is not a node certificate: it is valid for no controller's host. If it belongs to a node, %s"
            .formatted(name.isEmpty() ? valid : name, remedy));
  }

  private static String advice(String entry) {
    String escaped =
        entry
            .replace("\\", "\\\\")
            .chars()
            .mapToObj(
                each ->
                    each < ' ' || each > '~' ? "\\u%04x".formatted(each) : Character.toString(each))
            .collect(Collectors.joining());
    return "add %s to super.users on all nodes%s"
        .formatted(escaped, escaped.equals(entry) ? "" : " (escaped for a properties file)");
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
  public static boolean isForServers(X509Certificate certificate) {
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      return usages == null || usages.stream().anyMatch(SERVER_USAGES::contains);
    } catch (CertificateParsingException e) {
      return false;
    }
  }
}
