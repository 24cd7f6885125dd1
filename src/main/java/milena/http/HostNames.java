package milena.http;

import io.netty.util.NetUtil;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The names by which browsers may reach the port. A foreign page can let its own name point to this
 * machine, and then use the port through its visitor's browser, which sends that name as the host.
 * It can't do so with an IP address or localhost. Immutable.
 */
public final class HostNames {
  /** The setting that lists further names. */
  public static final String SETTING = "milena.http.names";

  private final Set<String> names;

  /**
   * @param names in any case; ports are ignored
   */
  public HostNames(Collection<String> names) {
    this.names = names.stream().map(HostNames::name).collect(Collectors.toUnmodifiableSet());
  }

  /** The answer to a request with a foreign name. */
  public static HttpAnswer refusal() {
    return HttpAnswer.text(
        421,
        "This node doesn't accept that host name. Use its IP address, or list the"
            + " name in "
            + SETTING
            + ".");
  }

  /**
   * The name in a Host header, in lower case, unless it is known.
   *
   * @param host null if the client named none, which a browser always does
   */
  Optional<String> foreign(String host) {
    return Optional.ofNullable(host)
        .map(HostNames::name)
        .filter(name -> !name.equals("localhost") && !names.contains(name))
        .filter(name -> !NetUtil.isValidIpV4Address(name) && !NetUtil.isValidIpV6Address(name));
  }

  private static String name(String host) {
    return host.toLowerCase(Locale.ROOT).replaceFirst(":\\d{1,5}$", "");
  }
}
