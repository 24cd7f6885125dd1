package milena.node;

import static org.junit.Assert.assertEquals;

import akka.cluster.typed.Cluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The address of a crashed node now belongs to another process. */
@Category(Slow.class)
public class ReusedAddressIT extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aRestartedNodeDoesNotJoinTheOtherCluster() throws Exception {
    try (MilenaCluster cluster =
        MilenaCluster.builder()
            .nodes(1)
            .brokers(1)
            .config("broker.session.timeout.ms", "3000")
            .start()) {
      int port = NodeRuns.runOf(cluster.node(2)).core().run().port();
      cluster.killNode(1);
      cluster.killNode(2);
      try (MilenaNode stranger =
          MilenaNode.builder()
              .dataDir(folder.getRoot().toPath())
              .config("node.id", "7")
              .config("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:" + port)
              .config("controller.quorum.voters", "7@127.0.0.1:" + port)
              .start()) {
        cluster.startNode(1);
        assertEquals(
            1, Cluster.get(NodeRuns.runOf(stranger).core().system()).state().members().size());
      }
    }
  }

  /** Akka's connections carry data one way, so it fails one on which bytes arrive. */
  @Test
  public void aServerThatGreetsItsClientsStopsNoNode() throws Exception {
    try (MilenaCluster cluster =
        MilenaCluster.builder()
            .nodes(1)
            .brokers(1)
            .config("broker.session.timeout.ms", "3000")
            .start()) {
      int port = NodeRuns.runOf(cluster.node(2)).core().run().port();
      cluster.killNode(1);
      cluster.killNode(2);
      try (ServerSocket stranger = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
        CompletableFuture.runAsync(() -> greet(stranger), task -> new Thread(task).start());
        cluster.startNode(1);
        cluster.startNode(2);
        assertEquals(
            2,
            Cluster.get(NodeRuns.runOf(cluster.node(1)).core().system()).state().members().size());
      }
    }
  }

  private static void greet(ServerSocket server) {
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        client.getOutputStream().write("SSH-2.0-stranger\r\n".getBytes(StandardCharsets.US_ASCII));
        client.shutdownOutput();
      } catch (IOException e) {
        // The node has closed the connection, or the test has closed the server.
      }
    }
  }
}
