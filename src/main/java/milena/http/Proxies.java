package milena.http;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a client's address behind trusted proxies. ACLs and the reports of wrong passwords need
 * that address, which a proxy appends to X-Forwarded-For. Any client can send the header, so only
 * the configured proxies are trusted. Thread-safe.
 */
public final class Proxies {
  /** The setting that lists them. */
  public static final String SETTING = "milena.http.proxies";

  public static final String HEADER = "X-Forwarded-For";

  private static final Logger LOG = LoggerFactory.getLogger("milena.http");

  private final List<IpSubnetFilterRule> networks;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /**
   * @param networks IP addresses, or networks such as 10.0.0.0/8
   * @throws IllegalArgumentException when one is neither
   */
  public Proxies(List<String> networks) {
    this.networks = networks.stream().map(Proxies::network).toList();
  }

  private static IpSubnetFilterRule network(String text) {
    String[] parts = text.split("/", 2);
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(parts[0]);
    int most = address == null ? -1 : 8 * address.getAddress().length;
    int bits =
        parts.length == 1 ? most : parts[1].matches("\\d{1,3}") ? Integer.parseInt(parts[1]) : -1;
    if (bits < 0 || bits > most) {
      throw new IllegalArgumentException(
          "'" + text + "' is neither an IP address nor a network such as 10.0.0.0/8");
    }
    return new IpSubnetFilterRule(address, bits, IpFilterRuleType.ACCEPT);
  }

  /**
   * The last address on a request's way that is no proxy.
   *
   * @param peer the other end of the connection
   * @param headers the values of X-Forwarded-For
   */
  InetAddress client(InetAddress peer, List<String> headers) {
    if (!headers.isEmpty() && !isProxy(peer) && !hasWarned.getAndSet(true)) {
      LOG.warn(
          "{} forwards HTTP requests, and its clients count as coming from there. If it is your"
              + " proxy, list it in {}.",
          peer.getHostAddress(),
          SETTING);
    }
    String[] way = String.join(",", headers).split(",");
    InetAddress client = peer;
    for (int i = way.length - 1; i >= 0 && isProxy(client); i--) {
      InetAddress before = address(way[i].strip());
      if (before == null) {
        break;
      }
      client = before;
    }
    return client;
  }

  /** Some proxies add the client's port. Null if the text is no address. */
  private static InetAddress address(String text) {
    return NetUtil.createInetAddressFromIpAddressString(
        text.replaceFirst("^(\\[.*]|[^:]*):\\d+$", "$1"));
  }

  boolean isProxy(InetAddress address) {
    InetSocketAddress any = new InetSocketAddress(address, 0);
    return networks.stream().anyMatch(network -> network.matches(any));
  }
}
