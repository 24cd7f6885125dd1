package milena.broker.membership;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * Distinguishes node certificates from other trusted certificates. A node has full control of the
 * cluster, and clients have trusted certificates, too. So a node's certificate must name the host
 * of a controller, or its subject must be a super user.
 */
public final class NodeCertificates {
  /** The types of host names and addresses among a certificate's alternative names. */
  private static final Set<Integer> HOSTS = Set.of(2, 7);

  private final Set<String> controllers;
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
    this.controllers =
        controllers.stream()
            .map(NodeCertificates::normalized)
            .collect(Collectors.toUnmodifiableSet());
    this.superUsers = superUsers;
    this.subjects = SslPrincipalMapper.fromRules(subjectRules);
  }

  /** Why the peer of a session is no node; empty if it is one. */
  public Optional<String> refusal(SSLSession session) {
    try {
      X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
      return isOfNode(certificate)
          ? Optional.empty()
          : Optional.of(
              "The certificate of %s is not a node certificate: it names no host of controller.quorum.voters, and"
                      .formatted(certificate.getSubjectX500Principal())
                  + " super.users doesn't name its subject");
    } catch (SSLPeerUnverifiedException e) {
      return Optional.of("A node must present a certificate");
    }
  }

  /** Whether this certificate belongs to a node of the cluster. */
  private boolean isOfNode(X509Certificate certificate) {
    try {
      String name = subjects.getName(certificate.getSubjectX500Principal().getName());
      if (superUsers.contains("User:" + name)) {
        return true;
      }
    } catch (IOException e) {
      // No rule names the subject, so only its hosts count.
    }
    try {
      Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return names != null
          && names.stream()
              .filter(each -> HOSTS.contains(each.get(0)))
              .anyMatch(each -> controllers.contains(normalized(each.get(1).toString())));
    } catch (CertificateParsingException e) {
      return false;
    }
  }

  /** One canonical form for all spellings of a host name or an IPv6 address. */
  private static String normalized(String host) {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    return literal != null
        ? literal.getHostAddress()
        : host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
  }
}
