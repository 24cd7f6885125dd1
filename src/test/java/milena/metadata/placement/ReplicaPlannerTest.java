package milena.metadata.placement;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import milena.metadata.placement.ReplicaPlanner.Assignment;
import milena.metadata.placement.ReplicaPlanner.Scope;
import milena.testing.Cases;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The planner's goals in their order. {@code ReassignmentPlanTest} checks the exact counts. */
public class ReplicaPlannerTest extends JUnitSuite {
  private static final long GIB = 1L << 30;

  @Rule public final SeedRule seeds = new SeedRule();

  private final List<PlanPartition> partitions = new ArrayList<>();

  /** Adds partitions in turn on the brokers from the first to the last. */
  private void add(String topic, int count, long bytes, int factor, int first, int last) {
    for (int p = 0; p < count; p++) {
      partitions.add(
          new PlanPartition(
              topic,
              bytes,
              IntStream.range(p, p + factor)
                  .mapToObj(i -> first + i % (last - first + 1))
                  .toList()));
    }
  }

  private static List<PlanBroker> brokers(int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(id -> new PlanBroker(id, null, true, 2000 * GIB, 0))
        .toList();
  }

  private GeneratedCluster planned(List<PlanBroker> brokers) {
    GeneratedCluster cluster = new GeneratedCluster(brokers, partitions);
    return cluster.after(cluster.plan());
  }

  @Test
  public void disksBecomeEvenWithFewCopiesAndThenNothingMoves() {
    Random random = seeds.random();
    for (int round = 0; round < Cases.of(30); round++) {
      int filled = 3 * (1 + random.nextInt(4));
      int kept =
          filled > 6 && random.nextBoolean() ? filled - 3 : filled + 3 * (1 + random.nextInt(2));
      GeneratedCluster cluster =
          GeneratedCluster.of(random, filled, kept, 6000, random.nextBoolean());
      List<Assignment> plan = cluster.plan();
      GeneratedCluster after = cluster.after(plan);

      assertTrue("disks differ by " + after.diskRatio(), after.diskRatio() < 1.1);
      assertTrue(
          filled + " to " + kept + " brokers copied " + cluster.copyRatio(plan),
          cluster.copyRatio(plan) < 1.2);
      plan.forEach(
          each -> assertEquals(3, each.brokers().stream().map(id -> id % 3).distinct().count()));
      assertEquals(
          List.of(),
          after.plan().stream()
              .filter(each -> each.goal() != null && each.goal() != MoveGoal.LEADERS)
              .toList());
    }
  }

  @Test
  public void oneHugePartitionDoesNotExcuseUnevenDisks() {
    add("huge", 1, 500 * GIB, 3, 1, 3);
    add("small", 100, 5 * GIB, 3, 1, 3);
    assertTrue(planned(brokers(6)).diskRatio() < 1.1);
  }

  @Test
  public void aLargeTopicIsSpreadAlthoughTheTotalsAreEven() {
    add("left", 30, GIB, 1, 1, 3);
    add("right", 30, GIB, 1, 4, 6);
    GeneratedCluster after = planned(brokers(6));
    Map<Integer, BrokerTotals> left =
        new GeneratedCluster(List.of(), after.partitions().subList(0, 30)).totals();
    assertEquals(6, left.size());
    left.values().forEach(each -> assertEquals(5, each.replicas(), 1));
    assertEquals(1, after.diskRatio(), 0);
  }

  @Test
  public void aDiskThatOtherFilesFillIsRelieved() {
    add("t", 90, GIB, 1, 1, 3);
    List<PlanBroker> brokers =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new PlanBroker(id, null, true, 100 * GIB, id == 1 ? 60 * GIB : 0))
            .toList();
    add("empty", 9, 0, 1, 2, 3);
    List<Assignment> plan = new GeneratedCluster(brokers, partitions).plan();
    BrokerTotals relieved = planned(brokers).totals().get(1);
    assertTrue(relieved.toString(), relieved.bytes() <= 20 * GIB && relieved.replicas() <= 20);
    assertTrue(plan.stream().anyMatch(each -> each.goal() == MoveGoal.DISK));
  }

  @Test
  public void brokersThatShareOneFullDiskAreStillBalanced() {
    add("t", 12, GIB / 100, 1, 1, 1);
    List<PlanBroker> brokers =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new PlanBroker(id, null, true, 100 * GIB, 90 * GIB))
            .toList();
    assertEquals(1, planned(brokers).diskRatio(), 0);
  }

  @Test
  public void aReplicaWithoutAPlaceStays() {
    partitions.add(new PlanPartition("fewBrokers", GIB, List.of(1, 2, 9)));
    partitions.add(new PlanPartition("tooLarge", 3000 * GIB, List.of(9)));
    for (Assignment each :
        new ReplicaPlanner(brokers(2), 80).plan(partitions, Scope.NOTHING_ELSE)) {
      assertEquals(null, each.goal());
      assertTrue(each.brokers().contains(9));
    }
  }

  @Test(timeout = 60_000)
  public void aReplicaThatWouldOnlySwapTwoBrokersLoadsStays() {
    List<PlanBroker> almostEqual =
        IntStream.rangeClosed(1, 4)
            .mapToObj(id -> new PlanBroker(id, null, true, 1000 * GIB - 2 + id % 2, 0))
            .toList();
    add("large", 1, 60 * GIB, 1, 4, 4);
    add("small", 1, 30 * GIB, 1, 4, 4);
    List<Assignment> plan = new GeneratedCluster(almostEqual, partitions).plan();
    assertNotEquals(plan.get(0).brokers(), plan.get(1).brokers());
  }

  @Test
  public void leadersFollowTrafficWithoutACopy() {
    for (int p = 0; p < 12; p++) {
      List<Integer> ids = List.of(1 + p % 3, 1 + (p + 1) % 3, 1 + (p + 2) % 3);
      partitions.add(
          new PlanPartition(
              "t" + p, GIB, p % 3 == 0 && p < 9 ? 30 << 20 : 0, ids, List.of(), any -> true));
    }
    for (BrokerTotals each : planned(brokers(3)).totals().values()) {
      assertEquals(new BrokerTotals(12, 4, 12 * GIB, 30 << 20), each);
    }
  }
}
