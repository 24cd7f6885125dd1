package milena.node;

import static org.junit.Assert.assertEquals;

import akka.cluster.typed.Cluster;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** The address of a crashed node now belongs to a node of another cluster. */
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
}
