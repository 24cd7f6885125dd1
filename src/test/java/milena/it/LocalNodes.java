package milena.it;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import milena.node.FreePorts;
import milena.node.MilenaNode;
import org.junit.rules.TemporaryFolder;

/** Nodes in this JVM, each with a file of settings for Kafka's tools. They end with the test. */
final class LocalNodes extends TemporaryFolder {
  private static final int MOST = 4;

  private final List<Integer> ports = FreePorts.some(2 * MOST);
  private final Map<Integer, Map<String, String>> settings = new HashMap<>();
  private final Map<Integer, CompletableFuture<MilenaNode>> nodes = new TreeMap<>();

  /** The address of a node's controller listener. */
  String controller(int id) {
    return "127.0.0.1:" + ports.get(id - 1);
  }

  /** The address of a node's listener for clients. */
  String broker(int id) {
    return "127.0.0.1:" + ports.get(MOST + id - 1);
  }

  Path directory(int id) {
    return getRoot().toPath().resolve("data-" + id);
  }

  /** Writes the file of a node with an id from 1 to 4. */
  Path configure(int id, String roles, Map<String, String> more) throws IOException {
    List<String> listeners = new ArrayList<>();
    if (roles.contains("broker")) {
      listeners.add("PLAINTEXT://" + broker(id));
    }
    if (roles.contains("controller")) {
      listeners.add("CONTROLLER://" + controller(id));
    }
    Map<String, String> all = new HashMap<>();
    all.put("process.roles", roles);
    all.put("node.id", "" + id);
    all.put("controller.listener.names", "CONTROLLER");
    all.put("listeners", String.join(",", listeners));
    all.put("log.dirs", directory(id).toString());
    all.putAll(more);
    settings.put(id, all);
    return write("node-" + id, all);
  }

  Path write(String name, Map<String, String> values) throws IOException {
    Path file = getRoot().toPath().resolve(name + ".properties");
    Properties properties = new Properties();
    properties.putAll(values);
    try (Writer out = Files.newBufferedWriter(file)) {
      properties.store(out, null);
    }
    return file;
  }

  /** Starts nodes, and doesn't wait for them. */
  void launch(int... ids) {
    for (int id : ids) {
      MilenaNode.Builder builder = MilenaNode.builder();
      settings.get(id).forEach(builder::config);
      nodes.put(
          id, CompletableFuture.supplyAsync(builder::start, task -> new Thread(task).start()));
    }
  }

  /** Starts nodes, and waits until they are up. */
  void start(int... ids) throws Exception {
    launch(ids);
    for (int id : ids) {
      node(id);
    }
  }

  /** Waits until a node is up. */
  MilenaNode node(int id) throws Exception {
    return nodes.get(id).get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
  }

  void kill(int... ids) throws Exception {
    for (int id : ids) {
      node(id).kill();
      nodes.remove(id);
    }
  }

  @Override
  protected void after() {
    nodes.values().forEach(node -> node.thenAccept(MilenaNode::kill));
    super.after();
  }
}
