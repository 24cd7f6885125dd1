package milena.node.settings;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Set;
import milena.common.PortErrors;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenersConfig.Listener;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.QuorumConfig.Voter;

/**
 * Holds the addresses of a node's remoting: where it listens, and where other nodes connect. They
 * differ behind mapped ports, container networks and proxies.
 *
 * @param host with the port, the name by which other nodes know this one
 * @param port the port for other nodes; 0 for the bound port
 * @param bindHost the interface to listen on
 * @param bindPort the port to listen on; 0 for any free one
 */
public record Remoting(String host, int port, String bindHost, int bindPort) {

  /**
   * On a controller, remoting uses the controller listener. Other brokers may have none in their
   * settings, so it uses an extra port beside the inter-broker listener.
   *
   * @param ownPort the port on brokers that aren't controllers; 0 for any free one
   */
  static Remoting of(BrokerConfig config, List<Voter> voters, int ownPort) {
    return config.isController() ? ofController(config, voters) : ofBroker(config, ownPort);
  }

  /** A voter is named as in its own list of voters, which is where the other nodes expect it. */
  private static Remoting ofController(BrokerConfig config, List<Voter> voters) {
    Listener bound = config.listeners().forControllers().get(0);
    Address advertised =
        voters.stream()
            .filter(voter -> voter.id() == config.nodeId())
            .map(Voter::address)
            .findFirst()
            .map(listed -> InitialVoters.ownName(config, voters, listed))
            .orElseGet(() -> InitialVoters.ownAddress(config));
    boolean isFree = bound.port() == 0 || advertised.port() == 0;
    return create(
        advertised.host(), isFree ? bound.port() : advertised.port(), bound.host(), bound.port());
  }

  private static Remoting ofBroker(BrokerConfig config, int ownPort) {
    String name = config.listeners().interBroker();
    Listener bound = config.listeners().named(name).orElseThrow();
    return create(config.listeners().told(name).host(), ownPort, bound.host(), ownPort);
  }

  private static Remoting create(String advertised, int port, String bound, int bindPort) {
    return new Remoting(reachable(advertised), port, bound.isEmpty() ? "0.0.0.0" : bound, bindPort);
  }

  /** A listener's host, or this machine's name if it listens on all interfaces. */
  public static String reachable(String host) {
    return Set.of("", "0.0.0.0", "::").contains(host) ? NodeConfig.ownHost() : host;
  }

  /**
   * Reports a used port in one line; Akka would log a stack trace.
   *
   * @throws StartFailure when another process has the port, or this machine has no such address
   */
  public void requireFreePort() {
    InetSocketAddress address = new InetSocketAddress(bindHost, bindPort);
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(address);
    } catch (IOException e) {
      throw new StartFailure(
          "This node can't listen for other nodes at %s:%d: %s."
              .formatted(bindHost, bindPort, PortErrors.reason(address, e)),
          e);
    }
  }
}
