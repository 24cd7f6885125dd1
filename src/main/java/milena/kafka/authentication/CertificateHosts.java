package milena.kafka.authentication;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Determines the hosts for which certificates are valid, as Java's clients judge them.
 *
 * @param names host names, possibly with a wildcard
 * @param addresses IP addresses
 */
public record CertificateHosts(List<String> names, List<String> addresses) {
  private static final int NAME = 2;
  private static final int ADDRESS = 7;
  private static final Pattern COMMON_NAME = Pattern.compile("(?:^|,)CN=([^,]+)");

  static CertificateHosts of(List<X509Certificate> certificates) {
    CertificateHosts hosts = new CertificateHosts(new ArrayList<>(), new ArrayList<>());
    for (X509Certificate certificate : certificates) {
      List<String> names = alternatives(certificate, NAME);
      Matcher common = COMMON_NAME.matcher(certificate.getSubjectX500Principal().getName());
      hosts.names.addAll(names.isEmpty() && common.find() ? List.of(common.group(1)) : names);
      hosts.addresses.addAll(alternatives(certificate, ADDRESS));
    }
    return hosts;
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
