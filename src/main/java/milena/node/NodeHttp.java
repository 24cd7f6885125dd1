package milena.node;

import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.resource.Resource.CLUSTER_NAME;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.http.HttpHandler;
import milena.http.HttpProfile;
import milena.http.HttpReply;
import milena.http.HttpRequest;
import milena.http.HttpServer;
import milena.http.login.Gate;
import milena.http.login.Rejection;
import milena.http.metrics.MetricsPage;
import milena.kafka.api.RequestContext;
import milena.kafka.api.permission.Access;
import milena.metrics.Metrics;
import milena.node.serving.BrokerNetwork;
import milena.node.settings.HttpSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the node's HTTP port. The port responds to health checks during start-up, and stays open
 * when the node restarts itself. This class is thread-safe.
 */
final class NodeHttp implements AutoCloseable {
  private static final String METRICS = "/metrics";
  private static final String CONSOLE = "/";

  private static final HttpHandler NO_METRICS = HttpHandler.text(503, "The node is starting.");

  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  private final HttpServer server;
  private final HttpSettings settings;
  private volatile boolean hasStarted;

  /** The run that is up; null while there is none. */
  private volatile RunningNode run;

  /** The latest run that began to start; null before the first. */
  private volatile RunningNode starting;

  private NodeHttp(HttpServer server, HttpSettings settings) {
    this.server = server;
    this.settings = settings;
    server.serve(
        "/health/live",
        request -> health(() -> Optional.ofNullable(starting).flatMap(RunningNode::restartReason)));
    server.serve(
        "/health/started",
        request -> health(() -> hasStarted ? Optional.empty() : Optional.of(whyStarting())));
    server.serve("/health/ready", request -> health(this::obstacle));
    server.serve("/health/stoppable", this::stoppable);
    server.serve(CONSOLE, this::noConsole);
    server.serve(METRICS, NO_METRICS);
  }

  /**
   * @throws CannotStart when the port can't be bound
   */
  static NodeHttp open(HttpSettings settings) {
    try {
      NodeHttp http = new NodeHttp(settings.port().bind(HttpProfile.MONITORING), settings);
      LOG.info(
          "Health checks, metrics and the console are on http://{}:{}.",
          settings.port().address().getHostString(),
          http.address().getPort());
      return http;
    } catch (IOException e) {
      throw new CannotStart(HttpSettings.LISTENER + ": " + e.getMessage(), e);
    }
  }

  /** A run begins to start. */
  void starting(RunningNode next) {
    starting = next;
  }

  /** A run serves clients. */
  void up(RunningNode started) {
    run = started;
    Metrics metrics = started.core().metrics();
    if (started.config().broker().isBroker()) {
      BrokerNetwork network = started.network();
      Gate gate = network.gate("the console or the metrics", settings.port().securedAs());
      server.offerTls(gate::addTls);
      server.serve(METRICS, new MetricsPage(metrics, Optional.of(mayReadNames(network, gate))));
      started.console(gate, settings.mayWrite()).thenAccept(console -> serve(console, started));
      if (gate.isSecured()) {
        LOG.info(
            "The console and the metrics are on {}. {}",
            settings.port().url(gate.scheme(), address().getPort()),
            gate.describe());
      }
    } else {
      server.serve(METRICS, new MetricsPage(metrics, Optional.empty()));
    }
    hasStarted = true;
  }

  /** Kafka's own APIs show all topics, groups and users to those who may describe the cluster. */
  private static Function<HttpRequest, CompletionStage<?>> mayReadNames(
      BrokerNetwork network, Gate gate) {
    return request ->
        gate.admit(request)
            .thenAccept(
                user -> {
                  RequestContext context = network.connection("metrics", gate, user).context();
                  if (!network
                      .authorizer()
                      .map(
                          each -> new Access(each, context).allows(DESCRIBE, CLUSTER, CLUSTER_NAME))
                      .orElse(true)) {
                    throw new Rejection(
                        403, user.principal() + " lacks the permission DESCRIBE on the cluster.");
                  }
                });
  }

  /** The console comes later than its run, which may have ended meanwhile. */
  private synchronized void serve(HttpHandler console, RunningNode of) {
    if (run == of) {
      server.serve(CONSOLE, console);
    }
  }

  /** The run has ended. */
  synchronized void down() {
    run = null;
    server.offerTls(null);
    server.serve(CONSOLE, this::noConsole);
    server.serve(METRICS, NO_METRICS);
  }

  List<String> paths() {
    return server.paths();
  }

  InetSocketAddress address() {
    return server.address();
  }

  @Override
  public void close() {
    server.close();
  }

  private Optional<String> obstacle() {
    RunningNode current = run;
    return current == null ? Optional.of(whyStarting()) : current.obstacle();
  }

  private CompletionStage<HttpReply> stoppable(HttpRequest request) {
    RunningNode current = run;
    if (request.flag("permanently")) {
      return health(() -> current == null ? Optional.of(whyStarting()) : current.removalObstacle());
    }
    Set<Integer> stopping;
    try {
      stopping =
          Stream.of(request.parameter("without").orElse("").split(","))
              .filter(id -> !id.isEmpty())
              .map(Integer::valueOf)
              .collect(Collectors.toSet());
    } catch (NumberFormatException e) {
      return CompletableFuture.completedFuture(
          HttpReply.text(400, "The parameter 'without' takes node ids, separated by commas."));
    }
    return health(() -> current == null ? Optional.empty() : current.stopObstacle(stopping));
  }

  private CompletionStage<HttpReply> noConsole(HttpRequest request) {
    String why = run == null ? whyStarting() : "it is starting, or it isn't a broker";
    return CompletableFuture.completedFuture(
        HttpReply.text(503, "This node has no console: " + why));
  }

  private String whyStarting() {
    return "it is starting"
        + Optional.ofNullable(starting)
            .flatMap(RunningNode::awaited)
            .map(why -> ". " + why)
            .orElse("");
  }

  private static CompletionStage<HttpReply> health(Supplier<Optional<String>> obstacle) {
    return CompletableFuture.completedFuture(
        obstacle
            .get()
            .map(reason -> HttpReply.text(503, "no: " + reason))
            .orElseGet(() -> HttpReply.text(200, "yes")));
  }
}
