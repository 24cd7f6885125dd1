package milena.node.settings;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import milena.broker.raft.RatisMetadataLog;
import milena.broker.raft.StoredMetadata;
import milena.common.FileErrors;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenersConfig.Listener;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.QuorumConfig.Voter;
import milena.node.storage.FormattedDirectory;
import milena.node.storage.HistoryMark;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the voters that a node knows before it has any metadata. */
public final class InitialVoters {
  private static final Logger LOG = LoggerFactory.getLogger(InitialVoters.class);

  private InitialVoters() {}

  /**
   * The voters of the settings, or else those of a controller's formatted directory, or else a
   * controller that is the only bootstrap server. Other nodes get none: they ask the bootstrap
   * servers.
   *
   * @throws StartFailure when nothing says whether a controller begins a cluster or joins one
   */
  static List<Voter> of(BrokerConfig config) {
    if (!config.quorum().voters().isEmpty() || !config.isController()) {
      return config.quorum().voters();
    }
    Optional<FormattedDirectory> formatted =
        FormattedDirectory.read(config.directories().metadata());
    List<Voter> named = formatted.map(FormattedDirectory::voters).orElse(List.of());
    List<Address> bootstrap = config.quorum().bootstrap();
    if (named.stream().anyMatch(voter -> voter.id() == config.nodeId())) {
      if (named.size() > 1) {
        return named;
      }
      return hasLostLog(config) && canJoin(config) ? List.of() : alone(config, ownAddress(config));
    }
    boolean isNew = !RatisMetadataLog.exists(config.directories().metadata());
    if (named.isEmpty()
        && bootstrap.size() == 1
        && isOwn(config, bootstrap.get(0), formatted.isEmpty())) {
      if (formatted.isPresent() && isNew) {
        throw new StartFailure(
            "This controller is formatted to join a cluster, but"
                + " controller.quorum.bootstrap.servers names only itself: add the other"
                + " controllers there, or format with --standalone to create a new cluster.");
      }
      return alone(config, bootstrap.get(0));
    }
    if (formatted.isEmpty() && isNew) {
      throw new StartFailure(
          "controller.quorum.bootstrap.servers names "
              + (bootstrap.size() == 1 ? "another node" : bootstrap.size() + " controllers")
              + ", but nothing says who votes: format the directory with kafka-storage.sh and"
              + " --standalone, --initial-controllers or --no-initial-controllers, or list the"
              + " controllers in controller.quorum.voters as id@host:port.");
    }
    return List.of();
  }

  /** The founder of a cluster would create a second one on an empty log. */
  private static boolean hasLostLog(BrokerConfig config) {
    Path directory = config.directories().metadata();
    try {
      return RatisMetadataLog.mustJoin(directory)
          || !StoredMetadata.exists(directory) && HistoryMark.read(List.of(directory)).isPresent();
    } catch (IOException e) {
      throw new StartFailure("Can't read the metadata log: " + FileErrors.describe(e) + ".", e);
    }
  }

  /** Whether a controller of a dynamic quorum knows another one. */
  public static boolean canJoin(BrokerConfig config) {
    return config.quorum().voters().isEmpty()
        && config.quorum().bootstrap().stream().anyMatch(each -> !isOwn(config, each, false));
  }

  private static List<Voter> alone(BrokerConfig config, Address address) {
    return List.of(new Voter(config.nodeId(), address));
  }

  /** The address of a controller that no list of voters names: at best a bootstrap server's. */
  static Address ownAddress(BrokerConfig config) {
    Listener told = advertised(config);
    Address own = new Address(told.host(), told.port());
    List<Address> bootstrap = config.quorum().bootstrap();
    return bootstrap.size() == 1 && isOwn(config, bootstrap.get(0), false) ? bootstrap.get(0) : own;
  }

  /**
   * The name of a controller that is listed among the voters. As in Kafka, its own entry need not
   * be usable: it may say "localhost" in the file of each machine, or be a formatted name that no
   * longer exists. Then the advertised listener names it, since names must be unique.
   */
  static Address ownName(BrokerConfig config, List<Voter> voters, Address listed) {
    Listener told = advertised(config);
    boolean isOutdated =
        config.quorum().voters().isEmpty()
            && voters.size() > 1
            && new InetSocketAddress(listed.host(), listed.port()).isUnresolved();
    boolean isToldUsable = !told.host().isEmpty() && !told.host().equals("0.0.0.0");
    return isAmbiguous(config, voters, listed) || isOutdated && isToldUsable
        ? new Address(told.host(), told.port())
        : listed;
  }

  /** Whether a controller's own entry could be that of another one, too. */
  private static boolean isAmbiguous(BrokerConfig config, List<Voter> voters, Address listed) {
    List<String> samePort =
        voters.stream()
            .filter(each -> each.id() != config.nodeId() && each.address().port() == listed.port())
            .map(each -> each.address().host())
            .toList();
    String bound = config.listeners().forControllers().get(0).host();
    boolean isBoundToAlias =
        bound.startsWith("127.") && !bound.equals("127.0.0.1") && !bound.equals(listed.host());
    if (isBoundToAlias && !samePort.isEmpty()) {
      return isLoopback(listed.host()) || listed.host().equals("0.0.0.0");
    }
    return isLoopback(listed.host()) && !samePort.stream().allMatch(InitialVoters::isLoopback);
  }

  private static boolean isLoopback(String host) {
    return host.matches("(?i)localhost\\.?|127(\\.\\d+){3}|::1");
  }

  private static Listener advertised(BrokerConfig config) {
    return config.listeners().told(config.listeners().forControllers().get(0).name());
  }

  /**
   * Two controllers that both believe to be the only one would form two clusters.
   *
   * @param ifUnknown the response for a host that can't be resolved, and for an address of this
   *     machine at which this node doesn't listen
   */
  private static boolean isOwn(BrokerConfig config, Address address, boolean ifUnknown) {
    Listener told = advertised(config);
    if (address.equals(new Address(told.host(), told.port()))) {
      return true;
    }
    Listener bound = config.listeners().forControllers().get(0);
    if (bound.port() != 0 && bound.port() != address.port()) {
      return false;
    }
    if (address.host().equals(bound.host()) || address.host().equals(NodeConfig.ownHost())) {
      return true;
    }
    try {
      InetAddress host = InetAddress.getByName(address.host());
      return NetworkInterface.getByInetAddress(host) != null
          && (ifUnknown || listensAt(bound, host));
    } catch (UnknownHostException | SocketException e) {
      if (ifUnknown) {
        LOG.warn(
            "Can't resolve {} of controller.quorum.bootstrap.servers ({}); assuming that it is this"
                + " node. If it is not, list the controllers in controller.quorum.voters.",
            address.host(),
            e.getMessage());
      }
      return ifUnknown;
    }
  }

  private static boolean listensAt(Listener bound, InetAddress host) throws UnknownHostException {
    if (bound.host().isEmpty()) {
      return true;
    }
    InetAddress own = InetAddress.getByName(bound.host());
    return own.isAnyLocalAddress() || own.equals(host);
  }
}
