package milena.testkit;

import java.io.Serializable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.node.NodeHandle;
import milena.streams.Brokers;

/**
 * Controls the nodes of a {@link DisposableBroker} or {@link MilenaCluster}, in this JVM or
 * another. It is not public API; {@link MilenaCluster} documents the methods. Calls may cross
 * processes, so signatures use only types of the JDK and the test kit.
 *
 * @hidden
 */
public interface Nodes extends AutoCloseable {
  /** Where nodes run. */
  interface Host {
    /** Starts the nodes and creates the topics; leaves nothing behind if it fails. */
    Nodes start(Plan plan);
  }

  /**
   * What to start.
   *
   * @param roles null for a single broker, which takes any free port
   * @param directory keeps the data; null for a temporary one
   */
  record Plan(
      Roles roles,
      Map<String, String> settings,
      Map<Integer, Map<String, String>> settingsOfNodes,
      List<Topic> topics,
      String directory,
      ClientAccess access)
      implements Serializable {
    /** A new map with the test's settings for one node. */
    public Map<String, String> settingsOf(int id) {
      Map<String, String> all = new LinkedHashMap<>(settings);
      all.putAll(settingsOfNodes.getOrDefault(id, Map.of()));
      return all;
    }
  }

  /** How many nodes are broker and controller, only controller, and only broker. */
  record Roles(int both, int controllers, int brokers) implements Serializable {}

  /** A topic to create, with as many replicas as there are brokers, but three at most. */
  record Topic(String name, int partitions, Map<String, String> configs) implements Serializable {}

  String bootstrapServers();

  String memberAddresses();

  List<Integer> nodeIds();

  NodeHandle node(int id);

  /** Runs in the test's JVM, so that it fails if the nodes are in another. */
  default Brokers brokers() {
    throw NodeHandle.outside();
  }

  int controllerId();

  int leaderOf(String topic, int partition);

  int coordinatorOf(String groupId);

  void awaitInSync();

  void startStoppedNodes();

  void isolateNode(int id);

  /** Fails if too many controllers are stopped for this node to start, and nobody starts them. */
  void requireMajorityWith(int id);

  void startNode(int id);

  void stopNode(int id);

  void killNode(int id);

  void pauseNode(int id);

  void cutNode(int id);

  void healNode(int id);

  Faults faults();

  Contents contents();

  void reset();

  @Override
  void close();
}
