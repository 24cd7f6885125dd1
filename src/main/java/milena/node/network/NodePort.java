package milena.node.network;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.ListenerSecurity;
import milena.common.config.NetworkConfig;
import milena.common.config.QuorumConfig.Address;
import milena.common.config.SettingsException;
import milena.common.config.ThrottleConfig;
import milena.common.threads.ThreadFactories;
import milena.kafka.api.ApiRegistry;
import milena.kafka.interbroker.NodeDialer;
import milena.kafka.server.KafkaServer;
import milena.kafka.server.NodeConnections;
import milena.kafka.server.ServerConfig;
import milena.metadata.ClusterImage;
import milena.node.settings.NodeConfig;
import milena.node.settings.Remoting;

/**
 * Runs the port at which other nodes connect to this node. On a controller it is the controller
 * listener, which Kafka's tools also use. The port secures all connections between nodes, and
 * Akka's remoting runs inside them ({@link RemotingMailbox}). This class is thread-safe.
 */
public final class NodePort implements NodeConnections, AutoCloseable {
  /** Tools send small requests; those to the controller have at most 4 MiB. */
  private static final int REQUEST_BYTES_MAX = 8 << 20;

  private static final int REQUESTS_PER_CONNECTION = 16;
  private static final int BACKLOG = 100;

  private final NodeConfig config;
  private final NodeSecurity security;
  private final Supplier<ClusterImage> image;
  private final String listenerName;
  private final RefusedLinks rejected;
  final InboundConnections inbound = new InboundConnections();
  private final CompletableFuture<KafkaServer> server;
  private final CompletableFuture<Consumer<RemotingChannel>> remoting = new CompletableFuture<>();

  /** The connections that only an ACL admits. The port's one event loop owns this map. */
  private final Map<Channel, Peer> admittedByAcl = new HashMap<>();

  /** Each connection has one step at a time. */
  private final ExecutorService dialling =
      Executors.newCachedThreadPool(ThreadFactories.numbered("milena-dial"));

  /**
   * Starts to bind the port on another thread.
   *
   * @param atStart what tools are served until the {@link #server} gets other APIs
   * @throws StartFailure when the port is taken, or a further controller listener can't be secured
   */
  public NodePort(
      NodeConfig config,
      NodeSecurity security,
      Supplier<ClusterImage> image,
      Supplier<ApiRegistry> atStart) {
    this.config = config;
    this.image = image;
    this.security = security;
    this.listenerName = config.broker().listeners().controller();
    this.rejected = new RefusedLinks(config.problems(), listenerName, security::ownRemedy);
    config.remoting().requireFreePort();
    ServerConfig settings = settings();
    this.server = StartupThread.run("node-port", () -> bind(settings, atStart));
    security.onAclChange(() -> server.thenAccept(bound -> loop(bound).execute(this::closeRevoked)));
  }

  private ServerConfig settings() {
    BrokerConfig broker = config.broker();
    Remoting at = config.remoting();
    List<ServerConfig.Listener> listeners = new ArrayList<>();
    listeners.add(
        new ServerConfig.Listener(
            listenerName, at.bindHost(), at.bindPort(), security.listener(), this));
    try {
      broker.listeners().forControllers().stream()
          .skip(1)
          .forEach(
              each -> listeners.add(KafkaListeners.serverListener(broker, each, security.users())));
    } catch (SettingsException e) {
      throw new StartFailure(e.getMessage(), e);
    }
    return new ServerConfig(
        listeners,
        1,
        new ServerConfig.RequestBounds(
            REQUEST_BYTES_MAX, 2L * REQUEST_BYTES_MAX, REQUESTS_PER_CONNECTION),
        ServerConfig.Limits.NONE,
        ThrottleConfig.of(broker.layers()).ofClients(),
        new NetworkConfig.Sockets(-1, -1, BACKLOG, broker.network().sockets().maxIdleMs()));
  }

  private KafkaServer bind(ServerConfig settings, Supplier<ApiRegistry> atStart)
      throws IOException {
    KafkaServer bound = KafkaServer.bind(settings);
    bound.serve(atStart.get());
    return bound;
  }

  /** Whether connections between nodes use TLS or SASL. */
  boolean isSecure() {
    return security.isSecure();
  }

  /** Gives remoting the connections of other nodes; completes with the bound address. */
  CompletionStage<InetSocketAddress> carry(Consumer<RemotingChannel> arrivals) {
    remoting.complete(arrivals);
    return server.thenApply(bound -> bound.addresses().get(listenerName));
  }

  /** Whether remoting has asked for this port, and so has none of its own. */
  boolean carriesRemoting() {
    return remoting.isDone();
  }

  @Override
  public Optional<String> rejection(Peer peer) {
    return security.rejection(peer);
  }

  @Override
  public void rejected(InetAddress peer, String why) {
    server.thenAccept(bound -> rejected.keptOut(peer, why, loop(bound)));
  }

  @Override
  public String name() {
    Remoting at = config.remoting();
    return config.broker().nodeId() + "@" + new Address(at.host(), at.port());
  }

  @Override
  public String degradedBrokers() {
    return DegradationQuery.response(image.get());
  }

  @Override
  public void accept(Channel channel, Peer peer) {
    watchAcl(channel, peer);
    inbound.watch(channel);
    RemotingChannel accepted = RemotingChannel.on(channel);
    remoting.thenAccept(arrivals -> arrivals.accept(accepted));
  }

  private void watchAcl(Channel channel, Peer peer) {
    if (!security.isConfigured(peer)) {
      admittedByAcl.put(channel, peer);
      channel.closeFuture().addListener(closed -> admittedByAcl.remove(channel));
      closeIfRevoked(channel, peer);
    }
  }

  /** With SASL, only the connecting node has a principal. */
  private RemotingChannel opened(Channel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls != null && !security.client().usesSasl()) {
      watchAcl(channel, new Peer(null, tls.engine().getSession(), null));
    }
    return RemotingChannel.on(channel);
  }

  /** The broker's heartbeats then stop, so the controller fences it. */
  private void closeRevoked() {
    Map.copyOf(admittedByAcl).forEach(this::closeIfRevoked);
  }

  private void closeIfRevoked(Channel channel, Peer peer) {
    security.rejection(peer).ifPresent(why -> channel.close());
  }

  /** Why TLS or authentication keeps this node from another; empty if it does not. */
  public Optional<String> refusal() {
    return rejected.latest();
  }

  /**
   * Opens a connection to another node. A refusal by either side goes to the health report.
   *
   * @param check as in {@link NodeDialer#connect}
   */
  CompletionStage<RemotingChannel> connect(Address address, Consumer<String> check) {
    return server.thenCompose(
        bound -> {
          NodeDialer dialer = dialer(bound);
          return reported(dialer.connect(address, check), address, dialer.loop())
              .thenApplyAsync(this::opened, dialer.loop());
        });
  }

  /** As {@link NodeDialer#ask}. */
  CompletionStage<String> ask(Address address, int request) {
    return server.thenCompose(
        bound -> reported(dialer(bound).ask(address, request), address, loop(bound)));
  }

  private <T> CompletionStage<T> reported(
      CompletionStage<T> attempt, Address address, EventLoop loop) {
    return attempt.whenCompleteAsync(
        (result, failure) -> rejected.dialled(address, failure, loop), loop);
  }

  private static EventLoop loop(KafkaServer bound) {
    return (EventLoop) bound.eventLoops().iterator().next();
  }

  private NodeDialer dialer(KafkaServer bound) {
    return new NodeDialer(loop(bound), security.client(), security, dialling);
  }

  /** The server at this port, for tools and nodes. Waits until it is bound. */
  public KafkaServer server() {
    return server.join();
  }

  /** The security settings that {@link #server} needs under this configuration. */
  public List<ListenerSecurity> securityOf(BrokerConfig next) {
    return next.security().values().stream()
        .map(
            each ->
                each.listener().equals(listenerName) ? NodeSecurity.listenerSettings(next) : each)
        .toList();
  }

  /** Closes the port, even if it is still being bound. */
  @Override
  public void close() {
    StartupThread.opened(server).ifPresent(KafkaServer::close);
    dialling.shutdownNow();
  }
}
