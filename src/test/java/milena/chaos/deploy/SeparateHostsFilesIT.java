package milena.chaos.deploy;

import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.chaos.process.Loopback;
import milena.chaos.process.NodeProcess;
import milena.chaos.process.Place;
import milena.chaos.process.ProcessCluster;
import milena.node.FreePorts;
import milena.testing.Slow;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Nodes that can't resolve the names by which the controllers call themselves. */
@Category(Slow.class)
public class SeparateHostsFilesIT extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final List<Integer> ports = FreePorts.some(4);
  private final List<NodeProcess> nodes = new ArrayList<>();

  @After
  public void end() {
    nodes.stream().filter(NodeProcess::isAlive).forEach(NodeProcess::kill);
  }

  @Test
  public void anyNameThatLeadsToThePortWillDo() throws Exception {
    String voters = "controller.quorum.voters=1@%s:" + ports.get(0) + ",2@%s:" + ports.get(1);
    start(
        1,
        "kafka_1 Two.Example.",
        "process.roles=broker,controller",
        voters.formatted("kafka_1", "Two.Example."),
        "listeners=PLAINTEXT://127.0.0.1:%d,CONTROLLER://kafka_1:%d"
            .formatted(ports.get(2), ports.get(0)));
    start(
        2,
        "one kafka.2nd",
        "process.roles=controller",
        voters.formatted("one", "kafka.2nd"),
        "listeners=CONTROLLER://kafka.2nd:" + ports.get(1));
    start(
        3,
        "1st 2nd",
        "process.roles=broker",
        "controller.quorum.bootstrap.servers=1st:%d,2nd:%d".formatted(ports.get(0), ports.get(1)),
        "listeners=PLAINTEXT://broker_3:" + ports.get(3));

    for (NodeProcess node : nodes) {
      assertTrue("node " + node.id + " is up", ProcessCluster.await(90, node::isUp));
    }
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + ports.get(2)))) {
      admin.createTopics(List.of(new NewTopic("on-both", 2, (short) 2))).all().get();
    }
  }

  /**
   * @param controllers the names of controllers that this node can resolve
   */
  private void start(int id, String controllers, String... settings) throws IOException {
    Path home = folder.newFolder("" + id).toPath();
    Path hosts =
        Files.writeString(
            home.resolve("hosts"), "127.0.0.1 localhost broker_3 " + controllers + "\n");
    List<String> lines = new ArrayList<>(List.of(settings));
    lines.add("node.id=" + id);
    lines.add("controller.listener.names=CONTROLLER");
    lines.add("log.dirs=" + home.resolve("data"));
    Place place =
        new Loopback(home) {
          @Override
          public List<String> inside(int node, List<String> command) {
            String option = "MILENA_OPTS=-Djdk.net.hosts.file=" + hosts;
            return Stream.concat(Stream.of("env", option), command.stream()).toList();
          }
        };
    Path config = Files.write(home.resolve("server.properties"), lines);
    NodeProcess node = new NodeProcess(id, place, config, home.resolve("node.log"));
    nodes.add(node);
    node.start();
  }
}
