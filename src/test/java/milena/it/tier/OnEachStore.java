package milena.it.tier;

import java.util.List;
import org.junit.runner.RunWith;
import org.junit.runners.Parameterized;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Runs a class's tests with each kind of store, on a cluster that they share. It begins as node 1.
 */
@RunWith(Parameterized.class)
public abstract class OnEachStore extends JUnitSuite {
  static TieredCluster cluster;

  @Parameterized.Parameter public TestStore.Kind kind;

  @Parameterized.Parameters(name = "{0}")
  public static List<TestStore.Kind> stores() {
    return TestStore.Kind.all();
  }

  @Parameterized.BeforeParam
  public static void startCluster(TestStore.Kind kind) throws Exception {
    cluster = new TieredCluster(kind);
    cluster.open();
  }

  @Parameterized.AfterParam
  public static void stopCluster() {
    cluster.close();
  }
}
