package milena.http;

import io.netty.util.NetUtil;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks the Host header against DNS rebinding. Another site can resolve its own name to this
 * machine and reach the port through a visitor's browser, which then sends that name. IP addresses
 * and localhost can't be abused that way. Immutable.
 */
public final class HostNames {
  /** The setting that lists further names. */
  public static final String SETTING = "milena.http.names";

  public static final String REJECTION =
      "This node doesn't accept that host name. Use its IP address, or list the name in "
          + SETTING
          + ".";

  private final Set<String> names;

  /**
   * @param names in any case; ports are ignored
   */
  public HostNames(Collection<String> names) {
    this.names = names.stream().map(HostNames::name).collect(Collectors.toUnmodifiableSet());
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
