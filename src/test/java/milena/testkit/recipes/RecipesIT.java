package milena.testkit.recipes;

import static org.junit.Assert.assertEquals;

import java.util.List;
import milena.testing.Slow;
import milena.testkit.DisposableBroker;
import milena.testkit.MilenaCluster;
import milena.testkit.TopicRecord;
import milena.testkit.junit4.MilenaRule;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Runs recipes of docs/testing.md. Each stands word for word in this folder or in a project. */
@Category(Slow.class)
public class RecipesIT extends JUnitSuite {
  @ClassRule
  public static final MilenaRule BROKER =
      new MilenaRule().config("message.max.bytes", "2000000").topic("orders", 3);

  @Test
  public void ordersArrive() throws Exception {
    Shop.order(BROKER.bootstrapServers());
  }

  @Test
  public void withoutAFramework() throws Exception {
    try (DisposableBroker broker = DisposableBroker.with().topic("orders", 3).start()) {
      Shop.order(broker.bootstrapServers());
    }
  }

  @Test
  public void tlsAndSasl() throws Exception {
    try (DisposableBroker broker = DisposableBroker.with().tls().sasl("ann", "secret").start()) {
      Shop.order(broker.clientProperties());
    }
  }

  @Test
  public void failuresAndAssertions() throws Exception {
    try (DisposableBroker broker = DisposableBroker.with().topic("orders", 3).start()) {
      broker.faults().refuseWrites("orders", 3, "NOT_ENOUGH_REPLICAS");
      broker.faults().dropAnswers("Produce", 1);
      Shop.order(broker.bootstrapServers());
      assertEquals(1, broker.contents().records("orders").size());

      broker.reset();

      Shop.order(broker.bootstrapServers());
      List<TopicRecord> orders = broker.contents().awaitRecords("orders", 1);
      assertEquals("one tea", orders.get(0).value());
    }
  }

  @Test
  public void severalNodes() throws Exception {
    try (MilenaCluster cluster =
        MilenaCluster.builder().nodes(3).config("min.insync.replicas", "2").start()) {
      cluster.killNode(2); // as kill -9
      Shop.order(cluster.bootstrapServers());
      cluster.startNode(2); // its old ports and data
      cluster.pauseNode(1); // as SIGSTOP
      cluster.healNode(1);
      cluster.cutNode(3); // as a network that drops every packet
      cluster.healNode(3);
      Shop.order(cluster.bootstrapServers());
    }
  }

  @Test
  public void thePageShowsOnlyWhatRunsHere() throws Exception {
    Recipes.assertAllAreIn(
        "docs/testing.md", "src/test/java/milena/testkit/recipes", "src/test/projects");
  }
}
