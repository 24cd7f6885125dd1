package milena.testkit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.node.MilenaNode;
import milena.node.NodeHandle;
import milena.streams.Brokers;

/**
 * Runs a test cluster whose nodes have the ids 1, 2, 3 ... By default, each is broker and
 * controller.
 *
 * <pre>{@code
 * try (MilenaCluster cluster =
 *     MilenaCluster.builder().nodes(3).config("min.insync.replicas", "2").start()) {
 *   connect(cluster.bootstrapServers());
 *   cluster.killNode(2);
 * }
 * }</pre>
 *
 * A restarted node keeps its ports and its data. Closing the cluster ends all its threads and
 * deletes its files, unless it was given a directory.
 */
public final class MilenaCluster implements AutoCloseable {
  static final String START_TIMEOUT = "server.max.startup.time.ms";

  private final Nodes nodes;
  private final Map<String, Object> clientProperties;

  /** The thread that last stopped a node; null if none has. */
  private volatile Thread stopper;

  /** All nodes must be running. */
  MilenaCluster(Nodes nodes) {
    this.nodes = nodes;
    this.clientProperties = nodes.node(1).clientProperties();
    clientProperties.put("bootstrap.servers", nodes.bootstrapServers());
  }

  static void enableRegistry(Map<String, String> settings) {
    settings.putIfAbsent("milena.rest.listener", "127.0.0.1:0");
  }

  /** Begins the settings of a cluster. */
  public static Builder builder() {
    return new Builder();
  }

  /** The addresses of all brokers, running or not, for Kafka clients. */
  public String bootstrapServers() {
    return nodes.bootstrapServers();
  }

  /**
   * The value for {@code schema.registry.url}: the URLs of all brokers, running or not, separated
   * by commas. {@link MilenaNode#schemaRegistryUrl} is the URL of one broker.
   *
   * @throws IllegalStateException when the schema registry is off
   */
  public String schemaRegistryUrl() {
    if (clientProperties.get("schema.registry.url") instanceof String url) {
      return url;
    }
    throw NodeHandle.noRegistry();
  }

  /** A new map with the properties for Kafka clients: the addresses, TLS and SASL. */
  public Map<String, Object> clientProperties() {
    return new LinkedHashMap<>(clientProperties);
  }

  /**
   * The brokers for streams inside the JVM. Unlike a node's, they outlive each node: streams go on
   * through any broker that is reachable, and retry while there is none. They fail when the cluster
   * is closed.
   *
   * @throws UnsupportedOperationException with {@code milena-test}, whose nodes are in another JVM
   */
  public Brokers brokers() {
    return nodes.brokers();
  }

  /** The addresses of all controllers, running or not, as in {@code bootstrap.controllers}. */
  public String memberAddresses() {
    return nodes.memberAddresses();
  }

  /** The ids of all nodes, running or not. */
  public List<Integer> nodeIds() {
    return nodes.nodeIds();
  }

  /**
   * Returns a running node.
   *
   * @throws IllegalStateException when it is not running
   */
  public MilenaNode node(int id) {
    return MilenaNode.of(nodes.node(id));
  }

  /**
   * Waits until a node that runs, and is neither paused nor cut off, is the active controller.
   * Returns -1 if too few such controllers are left for a majority, or after 30 s.
   */
  public int controllerId() {
    return nodes.controllerId();
  }

  /**
   * Waits until a node that runs, and is neither paused nor cut off, leads the partition.
   *
   * @throws IllegalArgumentException when there is no such partition
   * @throws AssertionError when no such node leads it within 30 s, or none can
   */
  public int leaderOf(String topic, int partition) {
    return nodes.leaderOf(topic, partition);
  }

  /** The same for the coordinator of a group, which need not exist yet. */
  public int coordinatorOf(String groupId) {
    return nodes.coordinatorOf(groupId);
  }

  /**
   * Waits until each ISR consists of the replicas whose nodes run, and are neither paused nor cut
   * off.
   *
   * @throws AssertionError when that takes more than 30 s, or would need controllers that are down
   */
  public void awaitInSync() {
    nodes.awaitInSync();
  }

  /** Starts all stopped and killed nodes together, so that they can form a majority. */
  public void startStoppedNodes() {
    nodes.startStoppedNodes();
  }

  /**
   * Starts a stopped node with its old data and waits until it serves. Its replicas rejoin the ISR
   * later; see {@link #awaitInSync}.
   *
   * @throws RuntimeException when it can't start within the start timeout
   * @throws IllegalArgumentException when the cluster has no such node
   * @throws IllegalStateException when the node is running, the cluster is closed, or too many
   *     controllers are stopped for a majority; see {@link #startStoppedNodes}
   */
  public void startNode(int id) {
    // A test's other threads may start the nodes one by one.
    if (Thread.currentThread() == stopper) {
      nodes.requireMajorityWith(id);
    }
    nodes.startNode(id);
  }

  /** Stops a node cleanly. */
  public void stopNode(int id) {
    stopper = Thread.currentThread();
    nodes.stopNode(id);
  }

  /** Kills a node, like a crash. */
  public void killNode(int id) {
    stopper = Thread.currentThread();
    nodes.killNode(id);
  }

  /**
   * Pauses a node until {@link #healNode}; see {@link Standstill#pause}.
   *
   * @throws IllegalStateException when it is not running, or is paused or cut off already
   */
  public void pauseNode(int id) {
    nodes.pauseNode(id);
  }

  /**
   * Cuts a node off from other nodes and clients until {@link #healNode}; see {@link
   * Standstill#cut}.
   *
   * @throws IllegalStateException when it is not running, or is paused or cut off already
   */
  public void cutNode(int id) {
    nodes.cutNode(id);
  }

  /**
   * Cuts a node off from the other nodes until {@link #healNode}, while clients still reach it.
   *
   * @throws IllegalStateException when it is not running, or is paused or cut off already
   */
  public void isolateNode(int id) {
    nodes.isolateNode(id);
  }

  /**
   * Ends the effect of {@link #pauseNode}, {@link #cutNode} or {@link #isolateNode}, if there is
   * one. Stopping the node does so, too.
   */
  public void healNode(int id) {
    nodes.healNode(id);
  }

  /** Makes the cluster fail on purpose. */
  public Faults faults() {
    return nodes.faults();
  }

  /** The cluster's records, groups and transactions, for assertions. */
  public Contents contents() {
    return nodes.contents();
  }

  /**
   * Removes what a test has left: ends all faults, aborts open transactions, empties all topics,
   * and deletes the groups without members. Clients may stay connected. Topics keep their settings,
   * and offsets go on from where they were. Paused and cut-off nodes are healed; stopped ones stay
   * stopped. Afterwards no running broker is degraded, and the preferred replicas lead if they run.
   */
  public void reset() {
    nodes.reset();
  }

  /**
   * Stops all nodes, and deletes their data unless the cluster was given a directory. A second call
   * does nothing.
   */
  @Override
  public void close() {
    nodes.close();
  }

  /** Configures a cluster. */
  public static final class Builder {
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final Map<Integer, Map<String, String>> settingsOfNodes = new TreeMap<>();
    private final List<Nodes.Topic> topics = new ArrayList<>();
    private Integer nodes;
    private int controllers;
    private int brokers;
    private Path directory;
    private ClientAccess access = ClientAccess.OPEN;

    private Builder() {}

    /** Sets the number of nodes that are both broker and controller; three if no number is set. */
    public Builder nodes(int count) {
      this.nodes = count;
      return this;
    }

    /** Sets the number of controller-only nodes, which have the next ids. */
    public Builder controllers(int count) {
      this.controllers = count;
      return this;
    }

    /** Sets the number of broker-only nodes, which have the last ids. */
    public Builder brokers(int count) {
      this.brokers = count;
      return this;
    }

    /** Sets the port of the first broker; see {@link DisposableBroker.Plan#port}. */
    public Builder port(int port) {
      access = access.withPorts(port);
      return this;
    }

    /** Makes clients use TLS; see {@link DisposableBroker.Plan#tls}. */
    public Builder tls() {
      access = access.withTls();
      return this;
    }

    /** Makes clients authenticate; see {@link DisposableBroker.Plan#sasl}. */
    public Builder sasl(String user, String password) {
      access = access.withUser(user, password);
      return this;
    }

    /** Serves the schema registry; see {@link DisposableBroker.Plan#schemas}. */
    public Builder schemas() {
      enableRegistry(settings);
      return this;
    }

    /** Limits the time of a start; see {@link DisposableBroker.Plan#startTimeout}. */
    public Builder startTimeout(Duration timeout) {
      return config(START_TIMEOUT, Long.toString(timeout.toMillis()));
    }

    /** Sets a setting of Kafka or Milena on every node. */
    public Builder config(String name, String value) {
      settings.put(name, value);
      return this;
    }

    /** Sets a setting on one node only. */
    public Builder config(int node, String name, String value) {
      settingsOfNodes.computeIfAbsent(node, id -> new LinkedHashMap<>()).put(name, value);
      return this;
    }

    /** Creates the topic at the start, with a replica on each broker, but three at most. */
    public Builder topic(String name, int partitions) {
      return topic(name, partitions, Map.of());
    }

    /** Creates the topic with these settings at the start. */
    public Builder topic(String name, int partitions, Map<String, String> configs) {
      topics.add(new Nodes.Topic(name, partitions, new LinkedHashMap<>(configs)));
      return this;
    }

    /** Stores the nodes' data in this directory, and keeps it at the end. */
    public Builder directory(Path path) {
      this.directory = path;
      return this;
    }

    /**
     * Starts all nodes and waits until each serves.
     *
     * @throws RuntimeException when they can't all start within the start timeout; then all are
     *     stopped and deleted
     */
    public MilenaCluster start() {
      int both = nodes != null ? nodes : controllers + brokers > 0 ? 0 : 3;
      return new MilenaCluster(
          Hosts.start(
              new Nodes.Plan(
                  new Nodes.Roles(both, controllers, brokers),
                  settings,
                  settingsOfNodes,
                  topics,
                  directory == null ? null : directory.toAbsolutePath().toString(),
                  access)));
    }
  }
}
