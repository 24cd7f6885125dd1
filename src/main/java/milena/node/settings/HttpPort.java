package milena.node.settings;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenersConfig.Listener;
import milena.common.config.LocalConfig;
import milena.http.HostNames;
import milena.http.HttpProfile;
import milena.http.HttpServer;
import milena.http.Proxies;

/**
 * Holds the settings that the HTTP ports of a node have in common, and binds such a port.
 *
 * @param names further host names that clients may use
 * @param securedAs the Kafka listener whose TLS and users the port has; empty for all listeners
 * @param takesAnyPort whether any free port will do if that of the address is taken
 */
public record HttpPort(
    InetSocketAddress address,
    List<String> names,
    Proxies proxies,
    Optional<String> securedAs,
    boolean takesAnyPort) {
  /**
   * Returns empty if the port is off.
   *
   * @throws StartFailure when a setting is invalid
   */
  public static Optional<HttpPort> of(LocalConfig local, String setting, String anyPortSetting) {
    String listener = local.text(setting);
    return listener.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new HttpPort(
                address(setting, listener),
                local.list(HostNames.SETTING),
                proxies(local),
                Optional.of(local.text(securedAsSetting(setting)).toUpperCase(Locale.ROOT))
                    .filter(name -> !name.isEmpty()),
                local.flag(anyPortSetting)));
  }

  private static String securedAsSetting(String listenerSetting) {
    return listenerSetting.replaceFirst("listener$", "secured-as");
  }

  /**
   * @throws StartFailure when the port is to be secured as a listener that the broker lacks
   */
  HttpPort checkedAgainst(BrokerConfig broker, String setting) {
    List<String> listeners = broker.listeners().forClients().stream().map(Listener::name).toList();
    if (broker.isBroker() && !securedAs.map(listeners::contains).orElse(true)) {
      throw new StartFailure(
          "%s: this broker has no client listener %s. Use one of %s."
              .formatted(securedAsSetting(setting), securedAs.get(), listeners));
    }
    return this;
  }

  public HttpServer bind(HttpProfile profile) throws IOException {
    try {
      return HttpServer.bind(address, hostNames(), proxies, profile);
    } catch (IOException taken) {
      if (!takesAnyPort || address.isUnresolved()) {
        throw taken;
      }
      InetSocketAddress any = new InetSocketAddress(address.getAddress(), 0);
      return HttpServer.bind(any, hostNames(), proxies, profile);
    }
  }

  /** The host as it is written before a port. */
  public String host() {
    String host = address.getHostString();
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  /** The URL for clients on this machine. */
  public String url(String scheme, int boundPort) {
    return scheme
        + "://"
        + (address.getAddress().isAnyLocalAddress() ? "127.0.0.1" : host())
        + ":"
        + boundPort;
  }

  private HostNames hostNames() {
    List<String> all = new ArrayList<>(names);
    all.add(address.getHostString());
    try {
      // InetAddress would ask a name server, which can hold up the start.
      String machine = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
      all.addAll(List.of(machine, machine.replaceFirst("\\..*", "")));
    } catch (IOException e) {
      // Only Linux has the host name in this file.
    }
    return new HostNames(all);
  }

  private static InetSocketAddress address(String setting, String listener) {
    try {
      URI parsed = URI.create("http://" + listener);
      if (parsed.getHost() == null || parsed.getPort() < 0 || !parsed.getPath().isEmpty()) {
        throw new IllegalArgumentException();
      }
      return new InetSocketAddress(parsed.getHost(), parsed.getPort());
    } catch (IllegalArgumentException e) {
      throw new StartFailure(setting + ": write host:port, such as 127.0.0.1:9404.", e);
    }
  }

  private static Proxies proxies(LocalConfig local) {
    try {
      return new Proxies(local.list(Proxies.SETTING));
    } catch (IllegalArgumentException e) {
      throw new StartFailure(Proxies.SETTING + ": " + e.getMessage() + ".", e);
    }
  }
}
