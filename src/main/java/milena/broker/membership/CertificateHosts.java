package milena.broker.membership;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * Determines the hosts for which certificates are valid, as Java's clients judge them.
 *
 * @param names host names, possibly with a wildcard
 * @param addresses IP addresses
 */
public record CertificateHosts(List<String> names, List<String> addresses) {
  private static final int NAME = 2;
  private static final int ADDRESS = 7;

  public static CertificateHosts of(List<X509Certificate> certificates) {
    CertificateHosts hosts = new CertificateHosts(new ArrayList<>(), new ArrayList<>());
    for (X509Certificate certificate : certificates) {
      List<String> names = alternatives(certificate, NAME);
      hosts.names.addAll(names.isEmpty() ? commonName(certificate) : names);
      hosts.addresses.addAll(alternatives(certificate, ADDRESS));
    }
    return hosts;
  }

  /** Only the hosts that the subject alternative names list literally. */
  public static CertificateHosts listedIn(X509Certificate certificate) {
    return new CertificateHosts(
        alternatives(certificate, NAME).stream().filter(name -> !name.contains("*")).toList(),
        alternatives(certificate, ADDRESS));
  }

  /** Java uses only the most specific of several common names. */
  private static List<String> commonName(X509Certificate certificate) {
    try {
      List<String> last = List.of();
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        Attribute name = part.toAttributes().get("CN");
        if (name != null) {
          last = List.of(name.get().toString());
        }
      }
      return last;
    } catch (NamingException e) {
      return List.of();
    }
  }

  private static List<String> alternatives(X509Certificate certificate, int type) {
    try {
      Collection<List<?>> all = certificate.getSubjectAlternativeNames();
      return all == null
          ? List.of()
          : all.stream()
              .filter(each -> each.get(0).equals(type))
              .map(each -> each.get(1).toString())
              .toList();
    } catch (CertificateParsingException e) {
      return List.of();
    }
  }

  /** Whether a client that dials this name or address accepts the certificates. */
  public boolean include(String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address != null) {
      return addresses.stream()
          .anyMatch(
              each -> Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(each)));
    }
    return names.stream()
        .map(name -> name.replaceFirst("\\.$", ""))
        .filter(name -> name.lastIndexOf('*') <= name.lastIndexOf('.')) // not in the last label
        .map(name -> "(?i)" + Pattern.quote(name).replace("*", "\\E[^.]*\\Q") + "\\.?")
        .anyMatch(host::matches);
  }

  /** Lists all hosts, for an error message. */
  @Override
  public String toString() {
    List<String> all = new ArrayList<>(names);
    all.addAll(addresses);
    return all.isEmpty() ? "no host" : String.join(", ", all);
  }
}
