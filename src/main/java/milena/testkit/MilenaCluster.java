package milena.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.node.MilenaNode;
import org.apache.kafka.common.utils.Utils;

/**
 * A cluster in this JVM whose nodes have the ids 1, 2, 3 ... By default, each is broker and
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
  private final Builder plan;
  private final ClusterLayout layout;
  private final Path directory;
  private final Map<Integer, MilenaNode> running = new TreeMap<>();
  private final Map<Integer, Standstill> disturbed = new HashMap<>();
  private boolean isClosed;

  private MilenaCluster(Builder plan, Path directory) {
    this.plan = plan;
    this.layout = plan.layout();
    this.directory = directory;
  }

  public static Builder builder() {
    return new Builder();
  }

  /** The addresses of all brokers, running or not, for Kafka clients. */
  public String bootstrapServers() {
    return layout.bootstrapServers();
  }

  /** The addresses of all controllers, running or not, for {@code MilenaClient}. */
  public String memberAddresses() {
    return layout.controllers();
  }

  /** The ids of all nodes, running or not. */
  public List<Integer> nodeIds() {
    return layout.nodeIds();
  }

  /**
   * Returns a running node.
   *
   * @throws IllegalStateException when it is not running
   */
  public synchronized MilenaNode node(int id) {
    MilenaNode node = running.get(id);
    if (node == null) {
      throw new IllegalStateException("Node " + id + " is not running");
    }
    return node;
  }

  /** The id of the active controller, -1 if there is none. Ignores paused and cut-off nodes. */
  public synchronized int controllerId() {
    return running.entrySet().stream()
        .filter(each -> !disturbed.containsKey(each.getKey()))
        .mapToInt(each -> each.getValue().controllerId())
        .filter(running::containsKey)
        .findFirst()
        .orElse(-1);
  }

  /**
   * Starts a stopped node with its old data and waits until it serves.
   *
   * @throws RuntimeException when it can't start within a minute; it needs a majority of
   *     controllers
   * @throws IllegalArgumentException when the cluster has no such node
   * @throws IllegalStateException when the node is running, or the cluster is closed
   */
  public void startNode(int id) {
    if (!nodeIds().contains(id)) {
      throw new IllegalArgumentException("There is no node " + id + ", only " + nodeIds());
    }
    synchronized (this) {
      if (isClosed || running.containsKey(id)) {
        throw new IllegalStateException(
            isClosed ? "The cluster is closed" : "Node " + id + " is running already");
      }
    }
    startNodes(List.of(id));
  }

  /** Stops a node cleanly. */
  public void stopNode(int id) {
    take(id).stop();
  }

  /** Kills a node, like a crash. */
  public void killNode(int id) {
    take(id).kill();
  }

  /**
   * Pauses a node until {@link #healNode}; see {@link Standstill#pause}.
   *
   * @throws IllegalStateException when it is not running, or is paused or cut off already
   */
  public synchronized void pauseNode(int id) {
    disturbed.put(id, Standstill.pause(undisturbed(id)));
  }

  /**
   * Cuts a node off from other nodes and clients until {@link #healNode}; see {@link
   * Standstill#cut}.
   *
   * @throws IllegalStateException when it is not running, or is paused or cut off already
   */
  public synchronized void cutNode(int id) {
    disturbed.put(id, Standstill.cut(undisturbed(id)));
  }

  /**
   * Ends the effect of {@link #pauseNode} or {@link #cutNode}, if there is one. Stopping the node
   * does so, too.
   */
  public synchronized void healNode(int id) {
    Standstill standstill = disturbed.remove(id);
    if (standstill != null) {
      standstill.end();
    }
  }

  private MilenaNode undisturbed(int id) {
    if (disturbed.containsKey(id)) {
      throw new IllegalStateException("Node " + id + " is paused or cut off already");
    }
    return node(id);
  }

  private synchronized MilenaNode take(int id) {
    MilenaNode node = node(id);
    healNode(id);
    running.remove(id);
    return node;
  }

  /** Starts nodes in parallel: they wait for a majority, and in a new cluster for all. */
  private void startNodes(List<Integer> ids) {
    NodeStarts.run(
        ids,
        id -> {
          MilenaNode node = builderOf(id).start();
          synchronized (this) {
            running.put(id, node);
          }
        });
  }

  private MilenaNode.Builder builderOf(int id) {
    Map<String, String> settings = new LinkedHashMap<>(layout.settingsOf(id));
    settings.putAll(Standstill.SETTINGS);
    settings.putAll(plan.settings);
    settings.putAll(plan.settingsOfNodes.getOrDefault(id, Map.of()));
    MilenaNode.Builder builder =
        MilenaNode.builder().dataDir(directory.resolve(Integer.toString(id)));
    settings.forEach(builder::config);
    return builder;
  }

  /**
   * Stops all nodes, and deletes their data unless the cluster was given a directory. A second call
   * does nothing.
   */
  @Override
  public void close() {
    List<MilenaNode> rest;
    synchronized (this) {
      isClosed = true;
      List.copyOf(disturbed.keySet()).forEach(this::healNode);
      rest = List.copyOf(running.values());
      running.clear();
    }
    // The remaining nodes have no majority to hand over to, so they are killed.
    rest.parallelStream().forEach(MilenaNode::kill);
    if (plan.directory == null) {
      delete(directory);
    }
  }

  static void delete(Path directory) {
    try {
      Utils.delete(directory.toFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Configures a cluster. */
  public static final class Builder {
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final Map<Integer, Map<String, String>> settingsOfNodes = new TreeMap<>();
    private Integer nodes;
    private int controllers;
    private int brokers;
    private Path directory;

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

    private ClusterLayout layout() {
      int both = nodes != null ? nodes : controllers + brokers > 0 ? 0 : 3;
      return new ClusterLayout(both, controllers, brokers);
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

    /** Stores the nodes' data in this directory, and keeps it at the end. */
    public Builder directory(Path path) {
      this.directory = path;
      return this;
    }

    /**
     * Starts all nodes and waits until each serves.
     *
     * @throws RuntimeException when they can't all start within a minute; then all are stopped and
     *     deleted
     */
    public MilenaCluster start() {
      MilenaCluster cluster = new MilenaCluster(this, directoryToUse());
      try {
        cluster.startNodes(cluster.nodeIds());
        return cluster;
      } catch (RuntimeException e) {
        cluster.close();
        throw e;
      }
    }

    private Path directoryToUse() {
      try {
        return directory == null ? Files.createTempDirectory("milena-cluster") : directory;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
