package milena.testkit;

import static org.junit.Assert.assertEquals;

import akka.cluster.Cluster;
import akka.remote.artery.Association;
import ch.qos.logback.classic.Level;
import java.util.List;
import milena.broker.controller.Controller;
import milena.common.Problems;
import milena.it.fixture.Await;
import milena.node.MilenaNode;
import milena.testing.LogLines;
import milena.testing.Slow;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Nodes warn of an outage only if no test has ordered it. */
@Category(Slow.class)
public class OrderedOutagesIT extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final LogLines controller = new LogLines(Controller.class);
  private final LogLines problems = new LogLines(Problems.class);

  @After
  public void close() {
    controller.close();
    problems.close();
  }

  @Test
  public void aRestartedNodeDoesNotReportItsOwnDeath() {
    MilenaNode.Builder node = MilenaNode.builder().dataDir(folder.getRoot().toPath());
    node.start().stop();
    node.start().stop();
    assertEquals(List.of(), controller.containing("dead"));
  }

  @Test
  public void onlyTheNodeThatDiesUnaskedCausesAWarning() {
    try (MilenaCluster cluster = MilenaCluster.builder().controllers(1).brokers(2).start();
        LogLines remoting = new LogLines(Association.class);
        LogLines members = new LogLines(Cluster.class)) {
      cluster.node(2).kill(); // as if it had crashed
      assertLogged(Level.WARN, controller, "Node 2 is dead: ");
      assertLogged(Level.WARN, problems, "Broker 2 is ");

      cluster.killNode(3);
      assertLogged(Level.INFO, controller, "Node 3 is dead: ");
      assertLogged(Level.INFO, problems, "Broker 3 is ");

      // The test's logging setup lets Akka's warnings pass, as an application's would.
      cluster.startNode(3);
      assertEquals(List.of(), remoting.all());
      assertEquals(List.of(), members.all());
    }
  }

  private static void assertLogged(Level level, LogLines log, String words) {
    Await.until("the log has " + words, () -> !log.containing(words).isEmpty());
    assertEquals(level, log.levelOfLast(words));
  }
}
