package milena.cli;

import com.typesafe.config.Config;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import milena.cli.client.UsageError;
import milena.node.settings.HttpSettings;
import milena.node.settings.Settings;

/**
 * Chooses the console addresses for the nodes of {@code milena dev}. The nodes use consecutive
 * ports.
 *
 * @param first the first node's address; empty for no console
 * @param isDefault whether the user has named none, so that any other port will do
 */
record DevConsole(Optional<InetSocketAddress> first, boolean isDefault) {
  private static final int DEFAULT_PORT = 9404;

  /**
   * @param given the settings of the command line, which override application.conf
   * @param isKafkaPort whether one of the nodes needs this port for itself
   */
  static DevConsole of(Map<String, String> given, int nodes, IntPredicate isKafkaPort) {
    Config own = Settings.of(given).config();
    Optional<InetSocketAddress> named = HttpSettings.of(own).map(HttpSettings::address);
    if (named.isPresent() && named.get().getPort() + nodes - 1 > DevCommand.PORT_MAX) {
      throw new UsageError(HttpSettings.LISTENER + ": the other nodes need the ports above it.");
    }
    if (named.isPresent() || given.containsKey(HttpSettings.LISTENER)) {
      return new DevConsole(named, false);
    }
    boolean isNeeded = IntStream.range(DEFAULT_PORT, DEFAULT_PORT + nodes).anyMatch(isKafkaPort);
    return new DevConsole(
        Optional.of(new InetSocketAddress("127.0.0.1", isNeeded ? 0 : DEFAULT_PORT)), true);
  }

  /** The settings of a node, whose ids begin at 1. */
  Map<String, String> settingsOf(int id) {
    Map<String, String> settings = new HashMap<>();
    first.ifPresent(
        address -> {
          int port = address.getPort() == 0 ? 0 : address.getPort() + id - 1;
          settings.put(HttpSettings.LISTENER, host(address) + ":" + port);
        });
    if (isDefault) {
      settings.put(HttpSettings.ANY_PORT_IF_TAKEN, "true");
    }
    return settings;
  }

  /** The URL of a console that has got this port. */
  String url(int port) {
    InetSocketAddress address = first.orElseThrow();
    return "http://%s:%d"
        .formatted(address.getAddress().isAnyLocalAddress() ? "127.0.0.1" : host(address), port);
  }

  private static String host(InetSocketAddress address) {
    String host = address.getHostString();
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }
}
