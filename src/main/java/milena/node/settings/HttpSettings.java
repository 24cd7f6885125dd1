package milena.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import milena.common.StartFailure;
import milena.http.HostNames;
import milena.http.Proxies;

/**
 * Holds the settings of a node's HTTP port.
 *
 * @param names by which browsers may reach the console, as far as the settings give them
 * @param mayWrite whether the console may change anything
 * @param takesAnyPort whether any free port will do if that of the address is taken
 */
public record HttpSettings(
    InetSocketAddress address,
    List<String> names,
    Proxies proxies,
    boolean mayWrite,
    boolean takesAnyPort) {
  public static final String LISTENER = "milena.http.listener";
  public static final String ANY_PORT_IF_TAKEN = "milena.http.any-port-if-taken";

  /**
   * Empty if the node has no such port.
   *
   * @throws StartFailure when one of them is wrong
   */
  public static Optional<HttpSettings> of(Config own) {
    try {
      String listener = own.getString(LISTENER);
      if (listener.isEmpty()) {
        return Optional.empty();
      }
      Proxies proxies = proxies(own);
      return Optional.of(
          new HttpSettings(
              address(listener),
              list(own, HostNames.SETTING),
              proxies,
              own.getBoolean("milena.http.write"),
              own.getBoolean(ANY_PORT_IF_TAKEN)));
    } catch (ConfigException e) {
      throw new StartFailure(e.getMessage(), e);
    }
  }

  private static InetSocketAddress address(String listener) {
    try {
      URI parsed = URI.create("http://" + listener);
      if (parsed.getHost() == null || parsed.getPort() < 0 || !parsed.getPath().isEmpty()) {
        throw new IllegalArgumentException();
      }
      return new InetSocketAddress(parsed.getHost(), parsed.getPort());
    } catch (IllegalArgumentException e) {
      throw new StartFailure(LISTENER + ": write host:port, such as 127.0.0.1:9404.", e);
    }
  }

  private static Proxies proxies(Config own) {
    try {
      return new Proxies(list(own, Proxies.SETTING));
    } catch (IllegalArgumentException e) {
      throw new StartFailure(Proxies.SETTING + ": " + e.getMessage() + ".", e);
    }
  }

  private static List<String> list(Config own, String setting) {
    return Stream.of(own.getString(setting).split("[,\\s]+"))
        .filter(each -> !each.isEmpty())
        .toList();
  }
}
