package milena.node.network;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenerSecurity;
import milena.common.config.ListenersConfig.Listener;
import milena.common.config.NetworkConfig;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.SettingsException;
import milena.common.config.SimilarNames;
import milena.common.config.ThrottleConfig;
import milena.kafka.api.ApiRegistry;
import milena.kafka.authentication.SecureListener;
import milena.kafka.server.KafkaServer;
import milena.kafka.server.ServerConfig;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ImageSource;
import milena.node.settings.NodeConfig;
import milena.quota.ConnectionRates;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns a broker's settings into those of its {@link KafkaServer}. */
public final class KafkaListeners {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaListeners.class);
  private static final int MAX_EVENT_LOOPS = 64;
  private static final int REQUESTS_PER_CONNECTION = 64;

  private KafkaListeners() {}

  /**
   * Binds the listeners; {@link ApiRegistry#atStart} serves clients until the node is up.
   *
   * @param served the APIs that clients will find
   * @param open completed with the node's APIs when it is up
   * @param images completed when the cluster's metadata is known
   * @throws StartFailure when a port is taken, or a listener can't be secured as configured
   */
  public static KafkaServer bind(
      BrokerConfig config,
      Set<ApiKeys> served,
      CompletionStage<ApiRegistry> open,
      CompletableFuture<ImageSource> images) {
    try {
      KafkaServer server = KafkaServer.bind(settings(config, images));
      server.serve(ApiRegistry.atStart(served, open));
      return server;
    } catch (IOException e) {
      throw new StartFailure(e.getMessage(), e);
    } catch (SettingsException e) {
      throw rejection(config, e);
    }
  }

  private static ServerConfig settings(BrokerConfig config, CompletableFuture<ImageSource> images) {
    NetworkConfig.Requests requests = config.network().requests();
    return new ServerConfig(
        config.listeners().forClients().stream()
            .map(listener -> serverListener(config, listener, images))
            .toList(),
        Math.max(2, Math.min(Runtime.getRuntime().availableProcessors(), MAX_EVENT_LOOPS)),
        new ServerConfig.RequestBounds(
            requests.maxBytes(), queuedBytes(requests), REQUESTS_PER_CONNECTION),
        limits(config),
        ThrottleConfig.of(config.layers()).ofClients(),
        config.network().sockets());
  }

  /** Builds the error for a listener that can't be secured, with its likely cause. */
  public static StartFailure rejection(BrokerConfig config, SettingsException cause) {
    String hint = SimilarNames.ofStrayPrefix(config);
    return hint.isEmpty()
        ? new StartFailure(cause.getMessage(), cause)
        : new StartFailure(cause.getMessage() + hint);
  }

  /**
   * @throws SettingsException when the listener can't be secured as configured
   */
  public static ServerConfig.Listener serverListener(
      BrokerConfig config, Listener listener, CompletableFuture<ImageSource> images) {
    String name = listener.name();
    ListenerSecurity settings = config.security().get(name);
    SecureListener security =
        SecureListener.isNeeded(settings)
            ? new SecureListener(settings, name.equals(config.listeners().interBroker()), images)
            : null;
    return new ServerConfig.Listener(name, listener.host(), listener.port(), security);
  }

  /** The connection limits. Looks up host names, which may block. */
  public static ServerConfig.Limits limits(BrokerConfig config) {
    NetworkConfig.Connections connections = config.network().connections();
    boolean several = config.listeners().forClients().size() > 1;
    String protectedListener = several ? config.listeners().interBroker() : "";
    return new ServerConfig.Limits(
        connections.max(),
        protectedListener,
        connections.maxOfListeners(),
        connections.maxPerIp(),
        byAddress(connections.maxPerIpOverrides()),
        new ConnectionRates.Limits(
            connections.maxCreationRate(),
            protectedListener,
            connections.maxCreationRateOfListeners()));
  }

  private static Map<InetAddress, Integer> byAddress(Map<String, Integer> byHost) {
    Map<InetAddress, Integer> limits = new HashMap<>();
    byHost.forEach(
        (host, limit) -> {
          try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
              limits.put(address, limit);
            }
          } catch (UnknownHostException e) {
            LOG.warn("Host {} of max.connections.per.ip.overrides is unknown; ignoring it.", host);
          }
        });
    return limits;
  }

  /** By default a quarter of the heap, but at least the largest request. */
  private static long queuedBytes(NetworkConfig.Requests requests) {
    return requests.maxQueuedBytes() > 0
        ? requests.maxQueuedBytes()
        : Math.max(requests.maxBytes(), Runtime.getRuntime().maxMemory() / 4);
  }

  /** The advertised endpoints of the open listeners. */
  public static Map<String, Endpoint> advertised(BrokerConfig config, KafkaServer server) {
    Map<String, Integer> ports = new HashMap<>();
    server.addresses().forEach((name, address) -> ports.put(name, address.getPort()));
    Map<String, Endpoint> endpoints = new LinkedHashMap<>();
    config
        .listeners()
        .toAdvertise(ports, NodeConfig.ownHost())
        .forEach(
            (name, endpoint) -> {
              if (ports.containsKey(name)) {
                endpoints.put(
                    name, new Endpoint(endpoint.host(), endpoint.port(), endpoint.protocol().name));
              }
            });
    return endpoints;
  }

  /** The endpoints as {@code bootstrap.servers}. */
  public static String bootstrapServers(Map<String, Endpoint> advertised) {
    return advertised.values().stream()
        .map(endpoint -> new Address(endpoint.host(), endpoint.port()).toString())
        .collect(Collectors.joining(","));
  }

  /** The addresses for the log. */
  public static String describe(Map<String, InetSocketAddress> addresses) {
    return addresses.entrySet().stream()
        .map(
            entry ->
                entry.getKey()
                    + " on "
                    + entry.getValue().getAddress().getHostAddress()
                    + ":"
                    + entry.getValue().getPort())
        .collect(Collectors.joining(", "));
  }
}
