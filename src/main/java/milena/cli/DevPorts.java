package milena.cli;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import milena.cli.client.UsageError;
import milena.common.config.LocalConfig;
import milena.node.settings.HttpPort;
import milena.node.settings.HttpSettings;
import milena.node.settings.RestSettings;
import milena.node.settings.Settings;

/**
 * Chooses the addresses of the console or the schema registry for the nodes of {@code milena dev}.
 * The nodes use consecutive ports.
 *
 * @param first the first node's port; empty if the service is off
 * @param takesAnyPort whether a node falls back to a free port
 */
record DevPorts(Service service, Optional<HttpPort> first, boolean takesAnyPort) {
  /** An HTTP service that {@code dev} enables. */
  enum Service {
    CONSOLE(HttpSettings.LISTENER, HttpSettings.ANY_PORT_IF_TAKEN, 9404),
    REGISTRY(RestSettings.LISTENER, RestSettings.ANY_PORT_IF_TAKEN, 8081);

    private final String setting;
    private final String anyPortSetting;
    private final int defaultPort;

    Service(String setting, String anyPortSetting, int defaultPort) {
      this.setting = setting;
      this.anyPortSetting = anyPortSetting;
      this.defaultPort = defaultPort;
    }

    private Optional<HttpPort> port(LocalConfig local) {
      return HttpPort.of(local, setting, anyPortSetting);
    }
  }

  /**
   * @param given the settings of the command line, which override application.conf
   * @param isKafkaPort whether one of the nodes needs this port for itself
   */
  static DevPorts of(
      Service service, Map<String, String> given, int nodes, IntPredicate isKafkaPort) {
    LocalConfig local = Settings.of(given).local();
    Optional<HttpPort> named = service.port(local);
    if (named.isPresent() && named.get().address().getPort() + nodes - 1 > DevCommand.PORT_MAX) {
      throw new UsageError(service.setting + ": the other nodes need the ports above it.");
    }
    if (named.isPresent() || given.containsKey(service.setting)) {
      return new DevPorts(
          service,
          named,
          service == Service.REGISTRY && !given.containsKey(service.anyPortSetting));
    }
    boolean isNeeded =
        IntStream.range(service.defaultPort, service.defaultPort + nodes).anyMatch(isKafkaPort);
    String address = "127.0.0.1:" + (isNeeded ? 0 : service.defaultPort);
    return new DevPorts(service, service.port(local.with(service.setting, address)), true);
  }

  boolean isOn() {
    return first.isPresent();
  }

  boolean isOnLoopback() {
    return first
        .map(each -> each.address().getAddress())
        .filter(InetAddress::isLoopbackAddress)
        .isPresent();
  }

  /** The settings of a node, whose ids begin at 1. */
  Map<String, String> settingsOf(int id) {
    Map<String, String> settings = new HashMap<>();
    first.ifPresent(
        each -> {
          int port = each.address().getPort();
          settings.put(service.setting, each.host() + ":" + (port == 0 ? 0 : port + id - 1));
        });
    if (takesAnyPort) {
      settings.put(service.anyPortSetting, "true");
    }
    return settings;
  }

  /** The URL of a console that has got this port. */
  String url(int port) {
    return first.orElseThrow().url("http", port);
  }
}
