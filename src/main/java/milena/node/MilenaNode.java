package milena.node;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import milena.node.logging.LogbackLevels;
import milena.node.network.NodeSystem;
import milena.node.network.StartupThread;
import milena.node.settings.ListenerList;
import milena.node.settings.Settings;
import milena.streams.Brokers;

/**
 * Runs a Milena node inside this JVM. Several can run side by side, each with its own actor system
 * and ports.
 *
 * <pre>{@code
 * try (MilenaNode node =
 *     MilenaNode.builder().config("num.partitions", "3").dataDir(directory).start()) {
 *   connect(node.bootstrapServers());
 * }
 * }</pre>
 *
 * A node stops itself when an essential part fails. The nodes that {@code milena-test} gives to
 * tests run in another process, and have neither {@link #brokers} nor {@link #executors}.
 */
public final class MilenaNode implements NodeHandle {
  private final NodeHandle node;

  private MilenaNode(NodeHandle node) {
    this.node = node;
  }

  /**
   * For internal use.
   *
   * @hidden
   */
  public static MilenaNode of(NodeHandle node) {
    return node instanceof MilenaNode itself ? itself : new MilenaNode(node);
  }

  /**
   * Begins the settings of a node in this JVM.
   *
   * @throws UnsupportedOperationException with {@code milena-test} alone, whose nodes only the test
   *     kit starts
   */
  public static Builder builder() {
    if (MilenaNode.class.getResource("NodeRuns.class") == null) {
      throw new UnsupportedOperationException(
          "A node in this JVM needs the artifact milena. With milena-test, start a DisposableBroker.");
    }
    return new Builder();
  }

  /**
   * The addresses for Kafka clients: {@code host:port} of each listener, separated by commas. If
   * the listeners differ in their security, give a client that of {@link
   * #bootstrapServers(String)}.
   */
  @Override
  public String bootstrapServers() {
    return node.bootstrapServers();
  }

  /**
   * The address of one listener for Kafka clients: {@code host:port}.
   *
   * @param listener its name in {@code listeners}, in any case
   * @throws IllegalArgumentException when the node has no such listener for clients
   */
  @Override
  public String bootstrapServers(String listener) {
    return node.bootstrapServers(listener);
  }

  /**
   * A new map with the properties that a Kafka client needs for this node: {@code
   * bootstrap.servers}, and those for the test kit's {@code tls()} and {@code sasl(user,
   * password)}.
   */
  @Override
  public Map<String, Object> clientProperties() {
    return node.clientProperties();
  }

  /** The node's HTTP port; empty unless {@code milena.http.listener} is set. */
  @Override
  public Optional<InetSocketAddress> httpAddress() {
    return node.httpAddress();
  }

  /**
   * This node's URL for {@code schema.registry.url}.
   *
   * @throws IllegalStateException unless the node is a broker with {@code milena.rest.listener}
   */
  @Override
  public String schemaRegistryUrl() {
    return node.schemaRegistryUrl();
  }

  /** The id of the controller, as far as this node knows; -1 if unknown. */
  @Override
  public int controllerId() {
    return node.controllerId();
  }

  /**
   * The {@code host:port} at which other nodes reach this node. A port of 0 in the settings is
   * resolved here.
   */
  @Override
  public String memberAddress() {
    return node.memberAddress();
  }

  /**
   * The brokers of this node's cluster, for streams in this JVM: see {@code
   * milena.streams.javadsl}. Streams continue when the node restarts itself, and fail when it has
   * ended.
   */
  @Override
  public Brokers brokers() {
    return node.brokers();
  }

  /** The executors of the present run, for test kits that pause a node. */
  @Override
  public NodeExecutors executors() {
    return node.executors();
  }

  /**
   * Stops cleanly: hands over leadership, completes pending requests, flushes and closes the logs.
   * Does nothing if the node has ended.
   *
   * @return whether everything closed without errors and in time
   */
  @Override
  public boolean stop() {
    return node.stop();
  }

  /**
   * Ends as a crash would: nothing is flushed, and other nodes are not told. Unwritten data is
   * lost; written data is in the operating system's cache.
   */
  @Override
  public void kill() {
    node.kill();
  }

  NodeHandle handle() {
    return node;
  }

  /** Stops cleanly. */
  @Override
  public void close() {
    node.close();
  }

  /** A node's settings. Can be reused, even for the same directory after the node's end. */
  public static final class Builder {
    private final Map<String, String> settings = new LinkedHashMap<>();
    private Path configFile;
    private int port;
    private Runnable onEnd = () -> {};

    private Builder() {}

    /**
     * Sets one setting, overriding the file. If the node is a cluster of its own and {@code
     * listeners} has no controller listener, it gets one on a free port of 127.0.0.1.
     */
    public Builder config(String name, String value) {
      settings.put(name, value);
      return this;
    }

    /**
     * Stores all data in this directory, which is created if missing. Without one, the node uses
     * Kafka's default, {@code /tmp/kafka-logs}: it finds there what any application left, and only
     * one node of the machine can run at a time.
     */
    public Builder dataDir(Path directory) {
      return config("log.dirs", directory.toString());
    }

    /**
     * The port for clients on 127.0.0.1, unless listeners are set. With 0, the default, each start
     * takes another free one.
     */
    public Builder port(int port) {
      this.port = port;
      return this;
    }

    /** Reads a server.properties or HOCON file. Without one, the node is a cluster of its own. */
    public Builder configFile(Path file) {
      this.configFile = file;
      return this;
    }

    /** Runs once, on any thread, when the node has ended on its own. */
    public Builder onEnd(Runnable onEnd) {
      this.onEnd = onEnd;
      return this;
    }

    /**
     * Starts the node and waits until it serves. A controller waits without limit until most of the
     * others run; interrupt the thread to give up.
     *
     * @throws CannotStart when it can't start or was interrupted; everything is closed then
     */
    public MilenaNode start() {
      return startWith(ClientFilter.NONE);
    }

    MilenaNode startWith(ClientFilter filter) {
      Libraries.require();
      if (LogbackLevels.isUnconfigured()) {
        LogbackSetup.quietNode();
      }
      LogbackLevels.quietRatis();
      // Read in parallel with this node's settings.
      StartupThread.run("defaults", NodeSystem::libraryDefaults);
      return StartFailures.around(() -> new MilenaNode(NodeRuns.start(settings(), filter, onEnd)));
    }

    /**
     * Checks the settings without starting anything.
     *
     * @throws CannotStart when they can't be read
     */
    public SettingsReport check() {
      Libraries.require();
      return SettingsCheck.of(StartFailures.around(this::settings));
    }

    private Settings settings() {
      if (configFile != null) {
        return Settings.read(configFile, settings);
      }
      Map<String, String> alone = new LinkedHashMap<>();
      alone.put("process.roles", "broker,controller");
      alone.put("node.id", "1");
      alone.put("listeners", "PLAINTEXT://127.0.0.1:" + port + ",CONTROLLER://127.0.0.1:0");
      alone.put("controller.listener.names", "CONTROLLER");
      if (!settings.containsKey("controller.quorum.bootstrap.servers")) {
        alone.put("controller.quorum.voters", "1@127.0.0.1:0");
      }
      alone.put("offsets.topic.replication.factor", "1");
      alone.put("transaction.state.log.replication.factor", "1");
      alone.put("transaction.state.log.min.isr", "1");
      alone.put("share.coordinator.state.topic.replication.factor", "1");
      alone.put("share.coordinator.state.topic.min.isr", "1");
      alone.put("group.initial.rebalance.delay.ms", "0");
      alone.putAll(settings);
      if (isOnlyController()) {
        ListenerList listeners = new ListenerList(alone);
        listeners.ensure(listeners.loopbackController());
      }
      return Settings.of(alone);
    }

    /** Other controllers would have to know the port of this one's listener. */
    private boolean isOnlyController() {
      return settings.getOrDefault("process.roles", "controller").contains("controller")
          && !settings.containsKey("controller.quorum.bootstrap.servers")
          && settings.getOrDefault("controller.quorum.voters", ":0").strip().endsWith(":0");
    }
  }
}
