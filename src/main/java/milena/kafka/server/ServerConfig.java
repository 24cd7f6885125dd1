package milena.kafka.server;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import milena.common.config.NetworkConfig.Sockets;
import milena.common.config.ThrottleConfig.Windows;
import milena.kafka.authentication.SecureListener;
import milena.quota.ConnectionRates;

/**
 * Holds the server's settings, as Kafka defines them.
 *
 * @param listeners the listeners to bind
 * @param ioThreads the number of event loops
 * @param limits the initial connection limits
 * @param quotaWindows over which rates of clients and connections are measured
 */
public record ServerConfig(
    List<Listener> listeners,
    int ioThreads,
    RequestBounds requests,
    Limits limits,
    Windows quotaWindows,
    Sockets sockets) {

  public ServerConfig {
    listeners = List.copyOf(listeners);
  }

  /**
   * Holds the limits on requests.
   *
   * @param maxBytes the largest frame ({@code socket.request.max.bytes})
   * @param queuedMaxBytes bytes of all requests ({@code queued.max.request.bytes})
   * @param perConnection unanswered requests of one connection
   */
  public record RequestBounds(int maxBytes, long queuedMaxBytes, int perConnection) {}

  /**
   * One listener.
   *
   * @param host the address to bind; empty for all
   * @param port 0 for a free one
   * @param security null for a listener that is open to all
   * @param nodes null unless other nodes connect to this listener, too
   */
  public record Listener(
      String name, String host, int port, SecureListener security, NodeConnections nodes) {
    /** A listener for Kafka's protocol alone. */
    public Listener(String name, String host, int port, SecureListener security) {
      this(name, host, port, security, null);
    }
  }

  /**
   * The most open and new connections.
   *
   * @param max in all ({@code max.connections})
   * @param protectedListener may exceed {@code max}, for which connections of other listeners are
   *     closed; empty for none
   * @param maxByListener by name ({@code listener.name.<name>.max.connections}); others have no
   *     limit
   * @param maxPerAddress from one client address ({@code max.connections.per.ip})
   * @param maxByAddress exceptions for some addresses ({@code max.connections.per.ip.overrides})
   * @param rates new connections in a second
   */
  public record Limits(
      int max,
      String protectedListener,
      Map<String, Integer> maxByListener,
      int maxPerAddress,
      Map<InetAddress, Integer> maxByAddress,
      ConnectionRates.Limits rates) {
    public static final Limits NONE =
        new Limits(
            Integer.MAX_VALUE,
            "",
            Map.of(),
            Integer.MAX_VALUE,
            Map.of(),
            ConnectionRates.Limits.NONE);

    public Limits {
      maxByListener = Map.copyOf(maxByListener);
      maxByAddress = Map.copyOf(maxByAddress);
    }
  }
}
