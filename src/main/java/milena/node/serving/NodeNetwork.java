package milena.node.serving;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import milena.broker.raft.MetadataLog;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.kafka.api.ApiRegistry;
import milena.metadata.BrokerImage.Endpoint;
import milena.metadata.ClusterImage;
import milena.node.actors.NodeCore;
import milena.node.network.NodePort;
import milena.node.network.NodeSecurity;
import milena.node.network.QuorumPeers;
import milena.node.network.StartupThread;
import milena.node.plugins.NodeAuthorizer;
import milena.node.settings.NodeConfig;
import milena.node.settings.Remoting;
import org.apache.kafka.server.authorizer.Authorizer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns a node's controller listener: its security, its port and the APIs for Kafka's tools. */
public final class NodeNetwork implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  private final NodeConfig config;
  private final NodeSecurity security;
  private final Optional<NodePort> port;
  private final CompletableFuture<ApiRegistry> tools = new CompletableFuture<>();

  /** The authorizer of a node that is only a controller, once it is loaded. */
  private final CompletableFuture<NodeAuthorizer> authorizer = new CompletableFuture<>();

  /**
   * @param log completed when the metadata log is open
   * @throws StartFailure when the port is taken or can't be secured
   */
  public NodeNetwork(NodeConfig config, CompletableFuture<MetadataLog> log) {
    this.config = config;
    this.security = new NodeSecurity(config.broker(), config.voters(), log);
    Supplier<ApiRegistry> atStart = () -> ControllerWiring.atStart(config.broker(), tools);
    Supplier<ClusterImage> image =
        () -> log.thenApply(MetadataLog::image).getNow(ClusterImage.EMPTY);
    try {
      security.expiryError().ifPresent(LOG::error);
      security.warnings(config.remoting().host()).forEach(LOG::warn);
      boolean needsPort = config.broker().isController() || security.isSecure();
      this.port =
          needsPort
              ? Optional.of(new NodePort(config, security, image, atStart))
              : Optional.empty();
    } catch (RuntimeException e) {
      security.close();
      throw e;
    }
  }

  /** Empty on a broker whose plain remoting needs nothing but Akka. */
  public Optional<NodePort> port() {
    return port;
  }

  /** Applies dynamic security settings to the port from now on. */
  public void followSettings(NodeCore core) {
    if (port.isPresent()) {
      core.images()
          .subscribe(
              (old, now) -> {
                if (old.configs() != now.configs()) {
                  core.forRequests().execute(() -> secure(port.get(), core));
                }
              });
    }
  }

  /** Synchronized, so that older settings can't overtake newer ones. */
  private synchronized void secure(NodePort nodes, NodeCore core) {
    nodes.securityOf(core.settings().broker()).forEach(nodes.server()::secure);
  }

  /**
   * Serves Kafka's tools on a controller. The node doesn't wait for it, since the cluster works
   * without them.
   *
   * @param broker has the authorizer if this node is a broker, too
   */
  public void serveTools(NodeCore core, QuorumPeers peers, Optional<BrokerNetwork> broker) {
    if (!config.broker().isController()) {
      return;
    }
    StartupThread.run(
            "tools",
            () -> {
              Optional<Authorizer> judge =
                  broker.isPresent() ? broker.get().authorizer() : startAuthorizer(core);
              ApiRegistry apis =
                  ControllerWiring.of(
                      core,
                      peers,
                      port.orElseThrow(),
                      judge,
                      new ServerCertificates(broker.map(BrokerNetwork::server), port));
              port.orElseThrow().server().serve(apis);
              return tools.complete(apis);
            })
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                LOG.warn("This controller can't serve Kafka's tools: {}", failure.getMessage());
              }
            });
  }

  private Optional<Authorizer> startAuthorizer(NodeCore core) {
    BrokerConfig settings = config.broker();
    authorizer.complete(new NodeAuthorizer(settings));
    String listener = settings.listeners().controller();
    Remoting at = config.remoting();
    Endpoint own =
        new Endpoint(at.host(), at.port(), settings.listeners().controllerProtocol().name);
    return authorizer.join().start(core, Map.of(listener, own), listener);
  }

  @Override
  public void close() {
    port.ifPresentOrElse(NodePort::close, security::close);
    authorizer.thenAccept(NodeAuthorizer::close);
  }
}
