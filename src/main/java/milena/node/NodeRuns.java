package milena.node;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import milena.common.StartFailure;
import milena.metadata.BrokerImage.Endpoint;
import milena.node.network.KafkaListeners;
import milena.node.settings.HttpSettings;
import milena.node.settings.Settings;
import milena.schemas.node.NodeRest;
import milena.streams.Brokers;
import milena.streams.link.CurrentLink;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the successive runs of a node in this process. When the cluster removes a run, that run
 * shuts down, and the next run continues as the same broker.
 */
final class NodeRuns implements NodeHandle {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRuns.class);

  private final Settings settings;
  private final ClientFilter filter;
  private final Runnable onEnd;
  private final Optional<NodeHttp> http;
  private final Brokers brokers =
      new Brokers(new CurrentLink(() -> current().streams(), this::hasEnded));
  private RunningNode current;

  /** Null unless the node serves the schema registry. */
  private volatile NodeRest rest;

  /** Readable without the lock, so that a starting run can be stopped. */
  private volatile RunningNode starting;

  private volatile boolean ended;

  private NodeRuns(Settings settings, ClientFilter filter, Runnable onEnd) {
    this.settings = settings;
    this.filter = filter;
    this.onEnd = onEnd;
    this.http = HttpSettings.of(settings.local()).map(NodeHttp::open);
  }

  /**
   * @param onEnd called when the node has ended on its own
   */
  static NodeRuns start(Settings settings, ClientFilter filter, Runnable onEnd) {
    NodeRuns runs = new NodeRuns(settings, filter, onEnd);
    synchronized (runs) {
      try {
        runs.current = runs.startNext();
      } catch (Throwable failure) {
        runs.closeHttp();
        throw failure;
      }
    }
    return runs;
  }

  @Override
  public String bootstrapServers() {
    return KafkaListeners.bootstrapServers(current().advertised());
  }

  @Override
  public String bootstrapServers(String listener) {
    Map<String, Endpoint> all = current().advertised();
    Endpoint endpoint = all.get(listener.toUpperCase(Locale.ROOT));
    if (endpoint == null) {
      throw new IllegalArgumentException(
          "The node has no listener " + listener + " for clients, only " + all.keySet());
    }
    return KafkaListeners.bootstrapServers(Map.of(listener, endpoint));
  }

  @Override
  public Map<String, Object> clientProperties() {
    Map<String, Object> properties = new HashMap<>(filter.clientProperties());
    properties.put("bootstrap.servers", bootstrapServers());
    return properties;
  }

  @Override
  public int controllerId() {
    return current().controllerId();
  }

  @Override
  public String memberAddress() {
    return current().memberAddress();
  }

  @Override
  public Brokers brokers() {
    return brokers;
  }

  @Override
  public NodeExecutors executors() {
    return current().executors();
  }

  @Override
  public Optional<InetSocketAddress> httpAddress() {
    return http.map(NodeHttp::address);
  }

  @Override
  public String schemaRegistryUrl() {
    if (rest == null) {
      throw NodeHandle.noRegistry();
    }
    return rest.url();
  }

  /** The paths that the node's HTTP port serves, for tests. */
  List<String> httpPaths() {
    return http.orElseThrow().paths();
  }

  /** The paths that the schema registry serves, for tests. */
  List<String> registryPaths() {
    return rest.paths();
  }

  /** Whether the node was stopped or has ended on its own: no run follows. */
  private boolean hasEnded() {
    return ended;
  }

  /** The present run of a node in this JVM, for tests. */
  static RunningNode runOf(MilenaNode node) {
    return ((NodeRuns) node.handle()).current();
  }

  synchronized RunningNode current() {
    return current;
  }

  /**
   * Starts the next run. If the cluster removes it while it starts, as after a long pause, another
   * one follows.
   *
   * @throws CannotStart when it can't start or the node was stopped
   */
  private RunningNode startNext() {
    try {
      while (true) {
        RunningNode next = new RunningNode(settings, filter, this::ended, this::restart);
        starting = next;
        if (rest == null && next.config().rest().isPresent()) {
          rest = StartFailures.around(() -> new NodeRest(next.config().rest().get()));
        }
        http.ifPresent(port -> port.starting(next));
        if (ended) {
          throw new CannotStart("The node was stopped before it restarted.");
        }
        try {
          next.start();
          http.ifPresent(port -> port.up(next));
          if (rest != null) {
            rest.up(next.network());
          }
          return next;
        } catch (StartFailure e) {
          if (ended || !next.isRemoved()) {
            throw e;
          }
        }
      }
    } finally {
      starting = null;
    }
  }

  /** Stops cleanly; a restarting node ends without coming up. */
  @Override
  public boolean stop() {
    brokers.sources().close();
    endAll();
    synchronized (this) {
      boolean clean = current.stop();
      closeHttp();
      return clean;
    }
  }

  @Override
  public void close() {
    stop();
  }

  @Override
  public void kill() {
    endAll();
    synchronized (this) {
      current.kill();
      closeHttp();
    }
  }

  private void closeHttp() {
    http.ifPresent(NodeHttp::close);
    if (rest != null) {
      rest.close();
    }
  }

  private void endAll() {
    ended = true;
    RunningNode waiting = starting;
    if (waiting != null) {
      waiting.giveUp();
    }
  }

  private void ended() {
    ended = true;
    closeHttp();
    onEnd.run();
  }

  private synchronized void restart() {
    if (ended) {
      return;
    }
    http.ifPresent(NodeHttp::down);
    if (rest != null) {
      rest.down();
    }
    current.withdraw();
    try {
      current = startNext();
    } catch (StartFailure e) {
      if (!ended) {
        LOG.error("The node can't restart: {}", e.getMessage(), e.getCause());
        ended();
      }
    }
  }
}
