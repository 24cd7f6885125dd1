package milena.chaos.deploy;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import milena.chaos.process.Loopback;
import milena.chaos.process.NodeProcess;
import milena.chaos.process.Place;
import milena.chaos.process.ProcessCluster;
import milena.node.FreePorts;
import milena.testing.Slow;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * The pods of the Helm chart as processes. As in Kubernetes, they know each other by names, and a
 * pod has another address after each restart.
 */
@Category(Slow.class)
public class KubernetesIT extends JUnitSuite {

  @Test
  public void theClusterOutlivesChangesOfItsAddresses() throws Exception {
    Pods pods = new Pods();
    try {
      pods.nodes.forEach(NodeProcess::start);
      pods.nodes.forEach(pods::awaitReady);
      pods.milena("topics", "create", "t", "--partitions", "3", "--replication-factor", "3");
      for (NodeProcess node : pods.nodes) {
        assertEquals("exit code of node " + node.id, 0, node.stop());
        pods.move(node.id);
        node.start();
        pods.awaitReady(node);
        pods.milena("produce", "t", "after the move of node " + node.id);
      }
      pods.milena("cluster", "health");
    } finally {
      pods.nodes.stream().filter(NodeProcess::isAlive).forEach(NodeProcess::kill);
    }
  }

  /** Three pods, each with an address of this machine's loopback network. */
  private static final class Pods {
    private final HttpClient client = HttpClient.newHttpClient();
    private final Path home;
    private final int port = FreePorts.withOffsets(0, 1, 2);
    private final HelmChart chart =
        HelmChart.render(
            "listeners:",
            "  client: {port: " + port + "}",
            "  controller: {port: " + (port + 1) + "}",
            "http: {port: " + (port + 2) + "}");
    private final int[] moves = new int[3];
    private final List<NodeProcess> nodes = new ArrayList<>();

    Pods() throws IOException {
      Path parent = Path.of(System.getProperty("chaos.home", "target/chaos")).toAbsolutePath();
      home = Files.createTempDirectory(Files.createDirectories(parent), "pods-");
      Place place =
          new Loopback(home) {
            @Override
            public List<String> inside(int node, List<String> command) {
              return inPod(node);
            }
          };
      for (int id = 0; id < 3; id++) {
        Path log = home.resolve("pod-" + id + ".log");
        nodes.add(new NodeProcess(id, place, home, log));
      }
      writeNames();
    }

    /** Waits as a rolling restart does. */
    void awaitReady(NodeProcess node) {
      HttpRequest ready =
          HttpRequest.newBuilder(
                  URI.create("http://" + address(node.id) + ":" + (port + 2) + "/health/ready"))
              .build();
      assertTrue(
          "node " + node.id + " is ready",
          ProcessCluster.await(
              180,
              () ->
                  client
                      .sendAsync(ready, BodyHandlers.discarding())
                      .handle(
                          (response, failure) -> failure == null && response.statusCode() == 200)
                      .join()));
    }

    /** Runs a command for this cluster, which must succeed. */
    void milena(String... command) throws Exception {
      List<String> whole = new ArrayList<>();
      whole.add(NodeProcess.PROJECT.resolve("bin/milena").toString());
      whole.addAll(List.of(command));
      whole.addAll(List.of("--bootstrap", address(0) + ":" + port));
      ProcessBuilder process = new ProcessBuilder(whole).redirectErrorStream(true);
      process.environment().put("MILENA_OPTS", names());
      Process running = process.start();
      running.getOutputStream().close();
      String said = new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(String.join(" ", command) + ": " + said, 0, running.waitFor());
    }

    private String names() {
      return "-Djdk.net.hosts.file=" + home.resolve("hosts");
    }

    private String address(int node) {
      return "127.0." + (moves[node] + 1) + "." + (node + 1);
    }

    void move(int node) throws IOException {
      moves[node]++;
      writeNames();
    }

    /** What the service without an address of its own makes of the pods' names. */
    private void writeNames() throws IOException {
      List<String> names = new ArrayList<>(List.of("127.0.0.1 localhost"));
      for (int id = 0; id < 3; id++) {
        names.add(address(id) + " test-milena-" + id + ".test-milena-nodes.ns.svc");
      }
      Path written = Files.write(home.resolve("hosts.new"), names);
      Files.move(written, home.resolve("hosts"), StandardCopyOption.REPLACE_EXISTING);
    }

    /** A pod has all ports of its address to itself; here it must not take those of the others. */
    private List<String> inPod(int id) {
      try {
        Path pod = home.resolve("pod-" + id);
        Path settings = pod.resolve("settings");
        chart.writeFiles(settings);
        for (String file : List.of("start.sh", "server.properties")) {
          String text = Files.readString(settings.resolve(file));
          Files.writeString(
              settings.resolve(file),
              text.replace("://:", "://" + address(id) + ":")
                  .replace("0.0.0.0", address(id))
                  .replace("/var/lib/milena", pod.toString()));
        }
        return List.of(
            "env",
            "HOSTNAME=test-milena-" + id,
            "SETTINGS=" + settings,
            "TMPDIR=" + pod,
            "MILENA_HOME=" + NodeProcess.PROJECT,
            "MILENA_OPTS=" + chart.environment("MILENA_OPTS") + " " + names(),
            "sh",
            settings.resolve("start.sh").toString());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
