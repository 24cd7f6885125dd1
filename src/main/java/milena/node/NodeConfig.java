package milena.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import milena.common.Problems;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenersConfig.Listener;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.SettingsException;
import milena.metadata.SecurityEvent.ScramKeysSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's settings, parsed and checked.
 *
 * @param broker Kafka's settings
 * @param own the settings under {@code milena}, with defaults
 * @param initialUsers the SCRAM users of a new cluster
 * @param remoting the addresses of Akka's remoting
 * @param stopTimeout the timeout of a clean stop
 * @param remarks logs warnings about the settings
 * @param problems the board of the run with these settings
 */
record NodeConfig(
    BrokerConfig broker,
    Config own,
    List<ScramKeysSet> initialUsers,
    Remoting remoting,
    Duration stopTimeout,
    SettingsRemarks remarks,
    Problems problems) {
  private static final String REMOTE_PORT = "milena.remote.port";
  private static final Logger LOG = LoggerFactory.getLogger(NodeConfig.class);

  /**
   * @throws CannotStart when the settings are wrong, contradict each other or aren't supported
   */
  static NodeConfig of(Settings settings) {
    BrokerConfig.Parsed parsed = parse(settings);
    try {
      NodeConfig config = of(parsed.config(), settings.config());
      config.remarks().tell(parsed);
      settings.unknownOwn().forEach(LOG::warn);
      return config;
    } catch (CannotStart e) {
      throw new CannotStart(settings.withoutSecrets(e.getMessage()));
    }
  }

  /** Checks whether a node can start with these settings. */
  static SettingsReport check(Settings settings) {
    try {
      BrokerConfig.Parsed parsed = parse(settings);
      of(parsed.config(), settings.config());
      KafkaListeners.requireSecure(parsed.config());
      AclSettings.of(parsed.config());
      List<String> warnings = new ArrayList<>(parsed.warnings());
      warnings.addAll(settings.unknownOwn());
      warnings.addAll(SettingsRemarks.idle(parsed));
      return new SettingsReport(List.of(), warnings);
    } catch (CannotStart e) {
      List<String> problems =
          e.getCause() instanceof SettingsException wrong
              ? wrong.problems()
              : List.of(e.getMessage());
      return new SettingsReport(
          problems.stream().map(settings::withoutSecrets).toList(), List.of());
    }
  }

  /** Kafka's settings alone. */
  static BrokerConfig.Parsed parse(Settings settings) {
    try {
      return BrokerConfig.parse(settings.kafkas());
    } catch (SettingsException e) {
      List<String> problems = e.problems().stream().map(settings::withoutSecrets).toList();
      throw new CannotStart(String.join("; ", problems), new SettingsException(problems));
    }
  }

  private static NodeConfig of(BrokerConfig broker, Config own) {
    requireServed(broker);
    NodeHttp.address(own);
    try {
      int remotePort = own.getInt(REMOTE_PORT);
      if (remotePort < 0 || remotePort > 65535) {
        throw new CannotStart(REMOTE_PORT + ": there is no port " + remotePort + ".");
      }
      return new NodeConfig(
          broker,
          own,
          InitialUsers.parse(own.getString(InitialUsers.SETTING)),
          Remoting.of(broker, remotePort),
          own.getDuration("milena.stop-timeout"),
          new SettingsRemarks(),
          new Problems(broker.nodeId()));
    } catch (ConfigException e) {
      throw new CannotStart(e.getMessage(), e);
    }
  }

  /** Several controllers must be listed with their ids; a single one need not. */
  private static void requireServed(BrokerConfig broker) {
    List<Address> bootstrap = broker.quorum().bootstrap();
    if (!broker.quorum().voters().isEmpty()) {
      return;
    }
    boolean alone =
        bootstrap.size() == 1
            && (!broker.isController()
                || broker.listeners().advertised().stream()
                    .anyMatch(told -> isAt(told, bootstrap.get(0)))
                || isOwn(bootstrap.get(0), broker.listeners().forControllers().get(0)));
    if (!alone) {
      throw new CannotStart(
          "controller.quorum.bootstrap.servers: alone it serves for a cluster with a single"
              + " controller, and this one names "
              + (bootstrap.size() == 1 ? "another node" : bootstrap.size() + " controllers")
              + "; list the controllers in controller.quorum.voters as id@host:port.");
    }
  }

  private static boolean isAt(Listener listener, Address address) {
    return listener.host().equals(address.host()) && listener.port() == address.port();
  }

  /** Two controllers that both believe to be the only one would form two clusters. */
  private static boolean isOwn(Address address, Listener listener) {
    if (listener.port() != 0 && listener.port() != address.port()) {
      return false;
    }
    if (address.host().equals(listener.host()) || address.host().equals(ownHost())) {
      return true;
    }
    try {
      return NetworkInterface.getByInetAddress(InetAddress.getByName(address.host())) != null;
    } catch (UnknownHostException | SocketException e) {
      LOG.warn(
          "Can't resolve {} of controller.quorum.bootstrap.servers ({}); assuming that it is this"
              + " node. If it is not, list the controllers in controller.quorum.voters.",
          address.host(),
          e.getMessage());
      return true;
    }
  }

  /** This machine's host name. */
  static String ownHost() {
    try {
      return InetAddress.getLocalHost().getCanonicalHostName();
    } catch (UnknownHostException e) {
      return "localhost";
    }
  }

  /** Without Milena's own settings, which may be secret. */
  @Override
  public String toString() {
    return "NodeConfig[broker=%s, remoting=%s]".formatted(broker, remoting);
  }
}
