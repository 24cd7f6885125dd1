package milena.node;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.it.fixture.Await;
import milena.node.network.StartupThread;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.After;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Nodes whose settings spell the loopback address differently. */
@Category(Slow.class)
public class HostNamesIT extends JUnitSuite {
  private static final int VOTERS = 3;
  private static final int BROKER = 4;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final List<Integer> ports = FreePorts.some(2 * BROKER);
  private final Map<Integer, MilenaNode> nodes = new HashMap<>();

  @After
  public void end() {
    nodes.values().forEach(MilenaNode::kill);
  }

  /** "127.1" is a valid host for Kafka, but not in a URI. */
  @Test
  public void votersAreRenamedOneByOne() throws Exception {
    List<String> hosts = List.of("127.0.0.1", "localhost", "127.0.0.1", "LOCALHOST");
    List<CompletableFuture<MilenaNode>> starting = new ArrayList<>();
    for (int id = 1; id <= BROKER; id++) {
      starting.add(start(id, hosts.get(id - 1)));
    }
    for (int id = 1; id <= BROKER; id++) {
      nodes.put(id, starting.get(id - 1).get(60, TimeUnit.SECONDS));
    }
    try (Admin admin =
        Admin.create(Map.of("bootstrap.servers", nodes.get(BROKER).bootstrapServers()))) {
      for (int id = 1; id <= VOTERS; id++) {
        if (id == 2) {
          nodes.get(id).kill();
        } else {
          nodes.get(id).close();
        }
        nodes.put(id, start(id, "127.1").get(60, TimeUnit.SECONDS));
        awaitAllNodesApply(admin, "after-" + id);
      }
    }

    MilenaNode.Builder twin =
        builder(BROKER, "127.0.0.1")
            .config("listeners", "PLAINTEXT://127.0.0.1:0")
            .dataDir(folder.newFolder().toPath());
    String rejection = Assert.assertThrows(CannotStart.class, twin::start).getMessage();
    Assert.assertTrue(rejection, rejection.contains("node.id 4 is in use"));
  }

  private void awaitAllNodesApply(Admin admin, String topic) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    for (MilenaNode node : nodes.values()) {
      ImageWait.until(NodeRuns.runOf(node).core().images(), image -> image.topic(topic) != null);
    }
    Await.until("all brokers serve", () -> admin.describeCluster().nodes().get().size() == BROKER);
  }

  private CompletableFuture<MilenaNode> start(int id, String host) {
    return StartupThread.run("test-" + id, builder(id, host)::start);
  }

  private MilenaNode.Builder builder(int id, String host) {
    String clients = "PLAINTEXT://%s:%d".formatted(host, ports.get(BROKER + id - 1));
    String controllers = ",CONTROLLER://%s:%d".formatted(host, ports.get(id - 1));
    String voters =
        IntStream.rangeClosed(1, VOTERS)
            .mapToObj(voter -> voter + "@" + host + ":" + ports.get(voter - 1))
            .collect(Collectors.joining(","));
    return MilenaNode.builder()
        .config("process.roles", id == BROKER ? "broker" : "broker,controller")
        .config("node.id", "" + id)
        .config("controller.quorum.voters", voters)
        .config("controller.listener.names", "CONTROLLER")
        .config("listeners", id == BROKER ? clients : clients + controllers)
        .dataDir(folder.getRoot().toPath().resolve("" + id));
  }
}
