package milena.node.serving;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import milena.access.Requester;
import milena.client.BrokerClient;
import milena.common.Problems;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.config.SettingsException;
import milena.http.login.Gate;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.NodeIdentityCheck;
import milena.kafka.api.data.FollowerFetchTimes;
import milena.kafka.api.wiring.ApiTable;
import milena.kafka.authentication.InterBrokerSecurity;
import milena.kafka.authentication.SecureListener;
import milena.kafka.interbroker.BrokerConnections;
import milena.kafka.interbroker.LinkCheck;
import milena.kafka.server.KafkaServer;
import milena.lag.LagMetrics;
import milena.lag.TopicMetrics;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ImageSource;
import milena.node.actors.BrokerActors;
import milena.node.actors.BrokerParts;
import milena.node.actors.NodeCore;
import milena.node.actors.NodeFeature;
import milena.node.network.KafkaListeners;
import milena.node.network.NodePort;
import milena.node.network.StartupThread;
import milena.node.plugins.ConfiguredPlugins;
import milena.node.plugins.NodeAuthorizer;
import milena.node.plugins.NodeTelemetry;
import milena.node.plugins.QuotaPlugin;
import milena.streams.link.LocalBroker;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.authorizer.Authorizer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns a broker's listeners and its connections to other brokers. */
public final class BrokerNetwork {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  /**
   * How long clients wait for a starting node. Most nodes start faster. After that, clients are
   * refused, so that they try another broker.
   */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration LAG_TIMEOUT = Duration.ofSeconds(10);

  /** How long clients wait for slow replicas. */
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(3);

  private final BrokerConfig config;
  private final QuotaPlugin quotas;
  private final Optional<ReplicaSelector> selector;
  private final NodeAuthorizer authorizer;
  private final NodeTelemetry telemetry;
  private final BrokerConnections connections;
  private final CompletableFuture<ApiRegistry> open = new CompletableFuture<>();
  private final CompletableFuture<ImageSource> images = new CompletableFuture<>();
  private final CompletableFuture<KafkaServer> server;
  private boolean acceptsClients;
  private volatile Map<String, Endpoint> advertised = Map.of();
  private volatile Optional<Authorizer> started = Optional.empty();
  private volatile ApiTable apis;
  private volatile ApiRegistry unchecked;
  private volatile BrokerParts served;
  private FollowerFetchTimes followers;

  /**
   * Starts to bind the ports on another thread.
   *
   * @param showsClients whether the node shows the metrics that clients push
   * @throws StartFailure when a plugin can't be loaded
   */
  public BrokerNetwork(BrokerConfig config, boolean showsClients) {
    this.config = config;
    this.quotas = new QuotaPlugin(config);
    this.selector = ConfiguredPlugins.replicaSelector(config);
    this.authorizer = new NodeAuthorizer(config);
    this.telemetry = new NodeTelemetry(config, showsClients);
    this.server =
        StartupThread.run(
            "bind",
            () ->
                KafkaListeners.bind(
                    config, BrokerWiring.announced(telemetry.isTaken()), open, images));
    this.server.thenAcceptAsync(
        this::refuseClients,
        CompletableFuture.delayedExecutor(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    this.connections =
        new BrokerConnections(
            config.nodeId(),
            config.network().connectTimeoutMs(),
            config.replication().socketTimeoutMs(),
            config.replication().receiveBufferBytes(),
            this::clientSecurity);
  }

  /** This broker's principal on other brokers; empty with a custom principal builder. */
  private Optional<KafkaPrincipal> ownPrincipal() {
    SecureListener listener = server().security(config.listeners().interBroker());
    try {
      return listener == null ? Optional.of(KafkaPrincipal.ANONYMOUS) : listener.ownPrincipal();
    } catch (SettingsException e) {
      throw new StartFailure(e.getMessage(), e);
    }
  }

  /** Secures connections to other brokers; null if they need no security. */
  private InterBrokerSecurity clientSecurity() {
    SecureListener listener = server().security(config.listeners().interBroker());
    return listener == null ? null : listener.client();
  }

  /**
   * Waits until the ports are bound.
   *
   * @throws ExecutionException with the {@link StartFailure} when one is taken
   */
  public BrokerActors.Endpoints endpoints() throws ExecutionException, InterruptedException {
    advertised = KafkaListeners.advertised(config, server.get());
    return new BrokerActors.Endpoints(advertised, connections);
  }

  private synchronized void refuseClients(KafkaServer bound) {
    if (!acceptsClients) {
      LOG.info(
          "Node {} is still starting after {} s. It refuses clients until it is up.",
          config.nodeId(),
          START_TIMEOUT.toSeconds());
      bound.pause();
    }
  }

  private synchronized void acceptClients() {
    acceptsClients = true;
    try {
      server().resume();
    } catch (IOException e) {
      throw new StartFailure(e.getMessage(), e);
    }
  }

  /**
   * Serves an unfenced broker's clients when the replicas that it leads are open.
   *
   * @param filter puts what a test needs in front of the handlers
   * @return this broker for streams in this JVM, which need no permission
   */
  public LocalBroker open(
      BrokerParts parts,
      Optional<NodePort> port,
      BiFunction<ApiRegistry, BrokerParts, ApiRegistry> filter)
      throws ExecutionException, InterruptedException {
    served = parts;
    NodeCore core = parts.core();
    acceptClients();
    images.complete(core.images());
    OpenReplicas.of(config.nodeId(), core.images().current(), parts.registry(), OPEN_TIMEOUT).get();
    if (core.images().current().brokers().size() > 1) {
      ownPrincipal()
          .ifPresent(self -> authorizer.requireReplication(core.images().current(), self));
    }
    started = authorizer.start(core, advertised, config.listeners().interBroker());
    followers = new FollowerFetchTimes(core.refusing()::contains, System::nanoTime);
    BrokerWiring wiring = new BrokerWiring(parts, connections, started, followers);
    apis =
        wiring.table(
            telemetry,
            selector,
            new ServerCertificates(Optional.of(server()), port),
            this::callSelf,
            names -> reservedBy(parts.features(), names));
    parts.features().forEach(feature -> apis = apis.extendedBy(feature.taggedHandlers()));
    unchecked = apis.unchecked();
    wiring.startActors();
    ApiRegistry forClients =
        filter.apply(
            apis.forClients().as(NodeIdentityCheck.broker(config.nodeId(), core.images())), parts);
    quotas.start(server(), core.images());
    server().show(core.metrics());
    server().nameTopicsBy(core.images());
    server().serve(forClients);
    open.complete(forClients);
    new DynamicListeners(server(), parts, images).follow();
    return localBroker(parts);
  }

  /** Serves a request of this broker to itself, without network and permissions. */
  private CompletionStage<ApiMessage> callSelf(
      int nodeId, ApiMessage request, short version, Duration timeout) {
    return connection("broker-" + nodeId, Requester.anonymous(InetAddress.getLoopbackAddress()))
        .call(unchecked::find, request, version, timeout);
  }

  /** The broker that it serves, once it does. */
  public BrokerParts parts() {
    return served;
  }

  private LocalBroker localBroker(BrokerParts parts) {
    InProcessConnection streams =
        connection("streams", Requester.anonymous(InetAddress.getLoopbackAddress()));
    return new LocalBroker(
        config.nodeId(),
        parts.registry(),
        new StreamRequests(streams, api -> unchecked.find(api), parts.core().forRequests()),
        config.network().fetchMaxBytes(),
        parts.core().forRequests(),
        parts.core().images());
  }

  /** A connection for requests from inside this JVM. */
  InProcessConnection connection(String id, Requester requester) {
    return new InProcessConnection(id, config.listeners().interBroker(), requester, eventLoop());
  }

  /** The same for a user of an HTTP port. Authorizers may trust the inter-broker listener more. */
  public InProcessConnection connection(String id, Gate gate, Requester user) {
    return new InProcessConnection(id, gate.policy().listener().listener(), user, eventLoop());
  }

  /**
   * Returns a gate for an HTTP port. Call it after {@link #open}.
   *
   * @param securedAs the one listener that counts; empty for all
   */
  public Gate gate(String service, Optional<String> securedAs) {
    return new Gate(service, securedAs, new OpenListeners(served.core(), server()));
  }

  /** The APIs of this broker; null before it is open. */
  ApiTable apis() {
    return apis;
  }

  /**
   * Shows how far consumer groups are behind.
   *
   * @param link reaches all brokers
   */
  public void showLag(BrokerParts parts, BrokerClient link) {
    NodeCore core = parts.core();
    BrokerClient brokers =
        (broker, request, version, timeout) ->
            link.call(broker, request, version, timeout)
                .thenApplyAsync(Function.identity(), core.blocking());
    core.metrics()
        .add(
            new LagMetrics(
                config.nodeId(),
                brokers.withDefaultTimeout(LAG_TIMEOUT),
                core.images(),
                eventLoop()));
    core.metrics().add(new TopicMetrics(core.images(), parts.registry()));
  }

  /** Finds the brokers to which this one can't connect. */
  public LinkCheck linkCheck(Problems problems) {
    return new LinkCheck(
        connections, config.listeners().interBroker(), problems, served.registration().stalls());
  }

  /** Call it after {@link #open}. */
  public ClientEviction clientEviction() {
    return new ClientEviction(served, server(), followers);
  }

  /** The server of the listeners. Waits until they are bound. */
  public KafkaServer server() {
    return server.join();
  }

  /** The authorizer; empty if none is configured, or before the node is up. */
  public Optional<Authorizer> authorizer() {
    return started;
  }

  public Map<String, Endpoint> advertised() {
    return advertised;
  }

  /** The listeners and their addresses for the log. */
  public String description() {
    return KafkaListeners.describe(server().addresses());
  }

  /** An event loop for in-process requests, which have no connection. */
  public ScheduledExecutorService eventLoop() {
    return server().eventLoops().iterator().next();
  }

  /** The event loops of listeners and connections. */
  public List<Executor> eventLoops() {
    List<Executor> loops = new ArrayList<>(List.of(server().acceptor()));
    server().eventLoops().forEach(loops::add);
    connections.eventLoops().forEach(loops::add);
    return loops;
  }

  /** Closes the ports, even if they are still being bound. */
  public synchronized void closeServer() {
    acceptsClients = true; // keeps refuseClients from pausing a closed server
    StartupThread.opened(server).ifPresent(KafkaServer::close);
    quotas.close();
    selector.ifPresent(each -> Utils.closeQuietly(each, "replica selector"));
    authorizer.close();
    telemetry.close();
  }

  public void closeLinks() {
    connections.close();
  }

  private static CompletionStage<Set<String>> reservedBy(
      List<NodeFeature> features, Set<String> names) {
    return features.stream()
        .map(feature -> feature.reservedTopics(names))
        .reduce(
            CompletableFuture.completedFuture(Set.of()),
            (some, more) -> some.thenCombine(more, (a, b) -> Utils.union(HashSet::new, a, b)));
  }
}
