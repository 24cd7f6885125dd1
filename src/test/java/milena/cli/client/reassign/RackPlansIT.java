package milena.cli.client.reassign;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import milena.it.fixture.Await;
import milena.it.fixture.StockTool;
import milena.it.fixture.ToolProcess;
import milena.metadata.placement.PlanBroker;
import milena.testing.Extended;
import milena.testing.KafkaPlacer;
import milena.testing.SeedRule;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Plans repair a poor spread over racks, and never cause one. */
public class RackPlansIT extends JUnitSuite {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  @Rule public final SeedRule seeds = new SeedRule();
  @Rule public final KafkaPlacer kafka = new KafkaPlacer();

  @Test
  public void plansAndDrainsAreAsSafeAsKafkasPlacement() throws Exception {
    Random random = seeds.random();
    for (int round = 0; round < 300; round++) {
      int brokers = 2 + random.nextInt(9);
      int rackCount = 1 + random.nextInt(4);
      Map<Integer, String> racks = new TreeMap<>();
      for (int id = 1; id <= brokers; id++) {
        racks.put(id, random.nextInt(12) == 0 ? null : "rack" + random.nextInt(rackCount));
      }
      Map<TopicPartition, List<Integer>> current = new HashMap<>();
      Map<TopicPartition, Long> bytes = new HashMap<>();
      for (int p = random.nextInt(20); p >= 0; p--) {
        TopicPartition partition = new TopicPartition("t" + p % 3, p);
        int factor = 1 + random.nextInt(Math.min(6, brokers - 1));
        current.put(
            partition, random.ints(1, brokers + 3).distinct().limit(factor).boxed().toList());
        bytes.put(partition, random.nextLong(1L << 30));
      }
      ReassignmentPlan plan = new ReassignmentPlan(current).spread(bytes, PlanBroker.of(racks));
      assertAsSafe(current, plan, racks);
      racks.remove(1);
      assertAsSafe(current, plan.drained(bytes, PlanBroker.of(racks)), racks);
    }
  }

  private void assertAsSafe(
      Map<TopicPartition, List<Integer>> current, ReassignmentPlan plan, Map<Integer, String> racks)
      throws Exception {
    for (TopicPartition partition : current.keySet()) {
      assertEquals(current.get(partition).size(), plan.replicas().get(partition).size());
      kafka.assertAsSafe(plan.replicas().get(partition), racks, Set.of());
    }
  }

  @Test
  @Category(Slow.class)
  public void healthReportsAPoorSpreadUntilAPlanRepairsIt() throws Exception {
    try (MilenaCluster cluster = start("a", "a", "b");
        Admin admin = admin(cluster)) {
      create(admin, "orders", 1, 2);
      create(admin, "__consumer_offsets", 2, 1);
      awaitHealth(cluster, "__consumer_offsets-0: 2 of 2 replicas are in rack a");
      assertEquals(1, milena(cluster, "cluster health").exitCode());

      milena(cluster, "configs set broker 3 cordoned.log.dirs=*").succeeded();
      awaitHealth(cluster, "All is well");
      milena(cluster, "configs unset broker 3 cordoned.log.dirs").succeeded();
      awaitHealth(cluster, "orders-0: 2 of 2");

      Moves.start(admin, read(milena(cluster, "reassign plan")));
      awaitHealth(cluster, "All is well");
    }
  }

  @Test
  @Category(Extended.Tools.class)
  public void aBrokerThatIsDownDoesNotCostAPartitionItsSecondRack() throws Exception {
    try (MilenaCluster cluster = start("a", "a", "b", "b");
        Admin admin = admin(cluster)) {
      create(admin, "orders", 1, 3);
      cluster.stopNode(4);
      Await.until("broker 4 is fenced", () -> admin.describeCluster().nodes().get().size() == 3);

      StockTool drain = milena(cluster, "reassign drain 3");
      assertEquals(1, drain.exitCode());
      assertTrue(drain.errors(), drain.errors().contains("[4]"));

      cluster.stopNode(3);
      Await.until("broker 3 is fenced", () -> admin.describeCluster().nodes().get().size() == 2);
      StockTool plan = milena(cluster, "reassign plan");
      assertEquals(List.of(1, 3), read(plan).replicas().get(ORDERS));
      assertTrue(plan.errors(), plan.errors().contains("--brokers"));
      assertEquals(
          List.of(1, 2),
          read(milena(cluster, "reassign plan --brokers 1,2")).replicas().get(ORDERS));
    }
  }

  @Test
  @Category(Extended.Tools.class)
  public void aLostRackCanBeDrainedWithAThrottle() throws Exception {
    try (MilenaCluster cluster = start("a", "a", "a", "b", "b");
        Admin admin = admin(cluster)) {
      create(admin, "orders", 1, 4, 5);
      cluster.killNode(4);
      cluster.killNode(5);
      Await.until("rack b is fenced", () -> admin.describeCluster().nodes().get().size() == 3);

      milena(cluster, "reassign drain 4 --throttle 5000000").printed("is now unregistered");
      milena(cluster, "reassign drain 5").printed("is now unregistered");

      awaitHealth(cluster, "All is well");
    }
  }

  private static MilenaCluster start(String... racks) {
    MilenaCluster.Builder builder = MilenaCluster.builder().nodes(1).brokers(racks.length - 1);
    for (int id = 1; id <= racks.length; id++) {
      builder.config(id, "broker.rack", racks[id - 1]);
    }
    return builder.start();
  }

  private static Admin admin(MilenaCluster cluster) {
    return Admin.create(Map.of("bootstrap.servers", cluster.node(1).bootstrapServers()));
  }

  private static void create(Admin admin, String topic, Integer... replicas) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas))))).all().get();
  }

  private static void awaitHealth(MilenaCluster cluster, String text) {
    Await.until(text, () -> milena(cluster, "cluster health").output().contains(text));
  }

  private static StockTool milena(MilenaCluster cluster, String command) {
    return ToolProcess.milena(
        "", (command + " -b " + cluster.node(1).bootstrapServers()).split(" "));
  }

  private static ReassignmentPlan read(StockTool plan) {
    return ReassignmentPlan.read(plan.succeeded().getBytes(StandardCharsets.UTF_8), "the plan");
  }
}
