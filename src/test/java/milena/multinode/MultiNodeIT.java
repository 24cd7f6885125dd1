package milena.multinode;

import milena.testing.Extended;
import milena.testing.Slow;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Three nodes and a client, in a JVM each; what they said is in target/multi-node. */
@Category(Slow.class)
public class MultiNodeIT extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void streamsOutliveLeaderCoordinatorAndController() throws Exception {
    Launcher.run(DeathInEachRole.class, folder.getRoot().toPath());
  }

  @Test
  @Category(Extended.Recovery.class)
  public void streamsOutliveACutAndARollingRestart() throws Exception {
    Launcher.run(CutAndRestarts.class, folder.getRoot().toPath());
  }
}
