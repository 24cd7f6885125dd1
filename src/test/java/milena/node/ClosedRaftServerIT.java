package milena.node;

import static org.junit.Assert.assertTrue;

import java.lang.reflect.Field;
import milena.broker.raft.RatisMetadataLog;
import milena.it.fixture.Await;
import milena.testing.Slow;
import org.apache.ratis.server.RaftServer;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

@Category(Slow.class)
public class ClosedRaftServerIT extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void theNodeRestartsAndCommitsAgain() throws Exception {
    try (MilenaNode node = MilenaNode.builder().dataDir(folder.getRoot().toPath()).start()) {
      RunningNode first = NodeRuns.runOf(node);
      Field field = RatisMetadataLog.class.getDeclaredField("server");
      field.setAccessible(true);
      RaftServer server = (RaftServer) field.get(first.core().log());

      // This is what Ratis does after an unexpected error.
      server.getDivision(server.getGroupIds().iterator().next()).close();

      Await.until("the node has restarted", () -> NodeRuns.runOf(node) != first);
      assertTrue(NodeRuns.runOf(node).core().log().testCommit().toCompletableFuture().get());
    }
  }
}
