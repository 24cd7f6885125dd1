package milena.node;

import milena.common.Problem;
import milena.common.Problems;
import milena.it.fixture.Await;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Brokers tell only the voters of their problems, yet each one can report on all. */
@Category(Slow.class)
public class ProblemRelayIT extends JUnitSuite {

  @Test
  public void aBrokerHearsOfAnothersProblemAndOfItsEnd() {
    try (MilenaCluster cluster = MilenaCluster.builder().controllers(1).brokers(2).start()) {
      Problems reporter = NodeRuns.runOf(cluster.node(2)).core().problems();
      Problems listener = NodeRuns.runOf(cluster.node(3)).core().problems();
      Problem problem = new Problem(Problem.Kind.MIRROR, 2, "A mirror of node 2 has stopped.");

      reporter.report("mirror", problem);
      Await.until("node 3 knows it", () -> listener.all().contains(problem));

      reporter.end("mirror", null);
      Await.until("node 3 has forgotten it", () -> !listener.all().contains(problem));
    }
  }
}
