package milena.common.config;

import static java.util.stream.Collectors.toUnmodifiableMap;

import java.util.Map;
import milena.common.config.ListenersConfig.Listener;

/**
 * Holds the settings of sockets, connections and requests.
 *
 * @param connectTimeoutMs for connections to other brokers
 */
public record NetworkConfig(
    Sockets sockets,
    Connections connections,
    Requests requests,
    int fetchMaxBytes,
    int fetchSessionSlots,
    int requestTimeoutMs,
    int connectTimeoutMs) {

  /** The default; healthy brokers accept connections sooner. */
  private static final int CONNECT_TIMEOUT_MS = 3000;

  static NetworkConfig of(ConfigLayers layers, ListenersConfig listeners) {
    return new NetworkConfig(
        Sockets.of(layers),
        Connections.of(layers, listeners),
        Requests.of(layers),
        layers.integer("fetch.max.bytes"),
        layers.integer("max.incremental.fetch.session.cache.slots"),
        layers.integer("request.timeout.ms"),
        layers.integerOr("socket.connection.setup.timeout.ms", CONNECT_TIMEOUT_MS));
  }

  /**
   * The sockets of listeners.
   *
   * @param sendBufferBytes -1 for the system's, as the next
   * @param maxIdleMs after which a silent connection is closed; not positive for never
   */
  public record Sockets(int sendBufferBytes, int receiveBufferBytes, int backlog, long maxIdleMs) {
    /**
     * The default. If a client has a large receive window, the system would send MiB at once; they
     * would leave the processor's cache before they are read, which costs both ends half as much
     * again. With smaller buffers, clients with small windows need more refills.
     */
    private static final int SEND_BUFFER_BYTES = 768 << 10;

    /**
     * The default, which the system may lower. Many clients connect at once when another broker
     * fails. With Kafka's 50, the system would make them wait for seconds or reset them, and the
     * node would never learn of it.
     */
    private static final int BACKLOG = 4_096;

    private static Sockets of(ConfigLayers layers) {
      return new Sockets(
          layers.integerOr("socket.send.buffer.bytes", SEND_BUFFER_BYTES),
          layers.integerOr("socket.receive.buffer.bytes", -1),
          layers.integerOr("socket.listen.backlog.size", BACKLOG),
          layers.wide("connections.max.idle.ms"));
    }
  }

  /**
   * The connection limits.
   *
   * @param max of all listeners together
   * @param maxPerIpOverrides by address or host name
   * @param maxCreationRate new connections a second on all listeners together
   * @param maxOfListeners the limit of each listener, by its name; by default the broker's
   * @param maxCreationRateOfListeners the same for new connections a second
   */
  public record Connections(
      int max,
      int maxPerIp,
      Map<String, Integer> maxPerIpOverrides,
      int maxCreationRate,
      Map<String, Integer> maxOfListeners,
      Map<String, Integer> maxCreationRateOfListeners) {
    private static Connections of(ConfigLayers layers, ListenersConfig listeners) {
      return new Connections(
          layers.integer("max.connections"),
          layers.integer("max.connections.per.ip"),
          BrokerConfigParser.counts(layers.text("max.connections.per.ip.overrides")),
          layers.integer("max.connection.creation.rate"),
          ofListeners("max.connections", layers, listeners),
          ofListeners("max.connection.creation.rate", layers, listeners));
    }

    private static Map<String, Integer> ofListeners(
        String setting, ConfigLayers layers, ListenersConfig listeners) {
      return listeners.bound().stream()
          .collect(toUnmodifiableMap(Listener::name, each -> layers.integer(each.name(), setting)));
    }
  }

  /**
   * The limits on request sizes.
   *
   * @param maxQueuedBytes of all requests together; not positive if the node chooses
   */
  public record Requests(
      int maxBytes, long maxQueuedBytes, int maxDescribedPartitions, int telemetryMaxBytes) {
    private static Requests of(ConfigLayers layers) {
      return new Requests(
          layers.integer("socket.request.max.bytes"),
          layers.wide("queued.max.request.bytes"),
          layers.integer("max.request.partition.size.limit"),
          layers.integer("telemetry.max.bytes"));
    }
  }
}
