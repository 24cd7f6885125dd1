package milena.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import milena.http.HostNames;
import milena.http.HttpAnswer;
import milena.http.HttpHandler;
import milena.http.HttpRequest;
import milena.http.HttpServer;
import milena.http.Proxies;
import milena.http.metrics.MetricsPage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's HTTP port. It answers health checks from the beginning, and outlives a run that the
 * cluster removes. Thread-safe.
 */
final class NodeHttp implements AutoCloseable {
  static final String LISTENER = "milena.http.listener";
  private static final String METRICS = "/metrics";
  private static final String CONSOLE = "/";

  private static final HttpHandler NO_METRICS = HttpHandler.text(503, "The node is starting.");

  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  private final HttpServer server;
  private final boolean mayWrite;
  private volatile boolean hasStarted;

  /** The run that is up; null while there is none. */
  private volatile RunningNode run;

  /** The latest run that began to start; null before the first. */
  private volatile RunningNode starting;

  private NodeHttp(HttpServer server, boolean mayWrite) {
    this.server = server;
    this.mayWrite = mayWrite;
    server.serve("/health/live", request -> health(Optional::empty));
    server.serve(
        "/health/started",
        request -> health(() -> hasStarted ? Optional.empty() : Optional.of(whyStarting())));
    server.serve("/health/ready", request -> health(this::obstacle));
    server.serve(CONSOLE, this::noConsole);
    server.serve(METRICS, NO_METRICS);
  }

  /**
   * Binds the port if the settings name one.
   *
   * @throws CannotStart when it can't be bound
   */
  static Optional<NodeHttp> open(Config own) {
    Optional<InetSocketAddress> address = address(own);
    if (address.isEmpty()) {
      return Optional.empty();
    }
    try {
      NodeHttp http =
          new NodeHttp(
              HttpServer.bind(address.get(), names(own, address.get()), proxies(own)),
              own.getBoolean(NodeConsole.WRITE));
      LOG.info(
          "Health checks, metrics and the console are on http://{}:{}.",
          address.get().getHostString(),
          http.address().getPort());
      return Optional.of(http);
    } catch (IOException e) {
      throw new CannotStart(LISTENER + ": " + e.getMessage(), e);
    }
  }

  /**
   * The address in the settings; empty if there is none.
   *
   * @throws CannotStart when it is none, or another setting of the port is wrong
   */
  static Optional<InetSocketAddress> address(Config own) {
    try {
      String listener = own.getString(LISTENER);
      if (listener.isEmpty()) {
        return Optional.empty();
      }
      proxies(own);
      own.getBoolean(NodeConsole.WRITE);
      URI parsed = URI.create("http://" + listener);
      if (parsed.getHost() == null || parsed.getPort() < 0 || !parsed.getPath().isEmpty()) {
        throw new IllegalArgumentException();
      }
      return Optional.of(new InetSocketAddress(parsed.getHost(), parsed.getPort()));
    } catch (ConfigException e) {
      throw new CannotStart(e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new CannotStart(LISTENER + ": write host:port, such as 127.0.0.1:9404.", e);
    }
  }

  private static HostNames names(Config own, InetSocketAddress listener) {
    List<String> names = new ArrayList<>(list(own, HostNames.SETTING));
    names.add(listener.getHostString());
    try {
      // InetAddress would ask a name server, which can hold up the start.
      String machine = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
      names.addAll(List.of(machine, machine.replaceFirst("\\..*", "")));
    } catch (IOException e) {
      // Only Linux tells its name this way.
    }
    return new HostNames(names);
  }

  private static Proxies proxies(Config own) {
    try {
      return new Proxies(list(own, Proxies.SETTING));
    } catch (IllegalArgumentException e) {
      throw new CannotStart(Proxies.SETTING + ": " + e.getMessage() + ".", e);
    }
  }

  private static List<String> list(Config own, String setting) {
    try {
      return Stream.of(own.getString(setting).split("[,\\s]+"))
          .filter(each -> !each.isEmpty())
          .toList();
    } catch (ConfigException e) {
      throw new CannotStart(e.getMessage(), e);
    }
  }

  /** A run begins to start. */
  void starting(RunningNode next) {
    starting = next;
  }

  /** A run serves clients. */
  void up(RunningNode started) {
    run = started;
    server.serve(METRICS, new MetricsPage(started.core().metrics()));
    hasStarted = true;
    started.console(mayWrite).thenAccept(console -> serve(console, started));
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
    server.serve(CONSOLE, this::noConsole);
    server.serve(METRICS, NO_METRICS);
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

  private CompletionStage<HttpAnswer> noConsole(HttpRequest request) {
    String why = run == null ? whyStarting() : "it is starting, or it isn't a broker";
    return CompletableFuture.completedFuture(
        HttpAnswer.text(503, "This node has no console: " + why));
  }

  private String whyStarting() {
    return "it is starting"
        + Optional.ofNullable(starting)
            .flatMap(RunningNode::awaited)
            .map(why -> ". " + why)
            .orElse("");
  }

  private static CompletionStage<HttpAnswer> health(Supplier<Optional<String>> obstacle) {
    return CompletableFuture.completedFuture(
        obstacle
            .get()
            .map(reason -> HttpAnswer.text(503, "no: " + reason))
            .orElseGet(() -> HttpAnswer.text(200, "yes")));
  }
}
