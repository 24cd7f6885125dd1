package milena.balancer.core;

import static milena.balancer.core.BalancedCluster.CAPACITY_BYTES;
import static milena.balancer.core.BalancedCluster.GIB;
import static milena.balancer.core.BalancedCluster.MINUTE_MS;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import milena.common.TopicIdPartition;
import milena.common.config.BalancerConfig;
import milena.metadata.AnnouncedKeys;
import milena.metadata.BalancerChange.Action;
import milena.metadata.BalancerState;
import milena.metadata.BalancerStep.Start;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.Degradation.Cause;
import milena.metadata.Images;
import milena.metadata.PartitionImage;
import milena.metadata.Rollback;
import milena.metadata.keys.StoredKeys;
import milena.metadata.placement.MoveGoal;
import milena.testing.Cases;
import milena.testing.SeedRule;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The balancer heals and balances under faults, does no harm, and is then silent. */
public class BalancerSimulationTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();

  private BalancedCluster cluster(int brokers) {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), brokers, 1);
    cluster.addTopic("orders", 12 * brokers, 3, brokers, () -> 10 * GIB);
    cluster.run(5 * MINUTE_MS);
    assertEquals(List.of(), cluster.started);
    return cluster;
  }

  private static void assertBlocked(BalancedCluster cluster, String text) {
    assertTrue(cluster.status().toString(), cluster.status().obstacles().toString().contains(text));
  }

  @Test
  public void aNewBrokerBeginsToGetItsShareWithinAMinute() {
    BalancedCluster cluster = cluster(3);
    cluster.addBroker(1);
    cluster.run(MINUTE_MS);
    assertTrue(
        cluster.status().toString(),
        cluster.status().running() > 0
            && cluster.status().running() <= MoveQueue.COPIES_PER_BROKER);
    cluster.run(30 * MINUTE_MS);
    assertEquals(27, cluster.replicasOn(4));
    assertEquals(9, (int) cluster.image.totals().leaders().get(4));
    cluster.sizes.keySet().stream()
        .map(cluster.image::partition)
        .forEach(each -> assertEquals((int) each.replicas().get(0), each.leader()));
  }

  @Test
  public void aBrokerGetsNoReplicasWhileItLacksAKeyInUse() {
    Map<String, String> stored =
        StoredKeys.entries(
            Map.of(), Map.of("aa", new TreeSet<>(Set.of("orders"))), Optional.empty());
    for (Map<String, String> use : List.of(Map.of(AnnouncedKeys.DEFAULT, "shop"), stored)) {
      BalancedCluster cluster = cluster(3);
      Map<String, String> keys = new HashMap<>(use);
      keys.putAll(Map.of("shop", "aa", "unused", "bb"));
      List.of(1, 2, 3).forEach(id -> cluster.announceKeys(id, keys));
      cluster.announceKeys(cluster.addBroker(1), Map.of("shop", "cc"));
      cluster.run(10 * MINUTE_MS);
      assertEquals(List.of(), cluster.started);
      assertBlocked(
          cluster, "Brokers 4 get no replicas, because they lack the encryption keys shop");

      cluster.announceKeys(4, Map.of("shop", "aa"));
      cluster.run(30 * MINUTE_MS);
      assertEquals(27, cluster.replicasOn(4));
      assertEquals(List.of(), cluster.status().obstacles());
    }
  }

  @Test
  public void aKeyThatIsErasedOrLostEverywhereStopsNoRebuild() {
    BalancedCluster cluster = cluster(4);
    cluster.announceKeys(1, Map.of(AnnouncedKeys.DEFAULT, "shop", "shop", "aa"));
    List.of(2, 3).forEach(id -> cluster.announceKeys(id, Map.of(AnnouncedKeys.erased("aa"), "")));
    cluster.announceKeys(4, Map.of(AnnouncedKeys.DEFAULT, "lost", "lost", "bb"));
    cluster.stop(4);
    cluster.run(30 * MINUTE_MS);
    assertEquals(0, cluster.replicasOn(4));
  }

  @Test
  public void aMoveIsCancelledIfItsNewBrokerLosesAKey() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 2, 0);
    cluster.addTopic("orders", 1, 1, 1, () -> 300 * GIB);
    List.of(1, 2)
        .forEach(
            id -> cluster.announceKeys(id, Map.of(AnnouncedKeys.DEFAULT, "shop", "shop", "aa")));
    cluster.request(Action.DRAIN, List.of(1), List.of(), 0);
    cluster.run(MINUTE_MS);
    assertEquals(1, cluster.replicasOn(2));
    cluster.announceKeys(2, Map.of());
    cluster.run(10 * MINUTE_MS);
    assertEquals(0, cluster.replicasOn(2));
    assertBlocked(cluster, "lack the encryption keys");
  }

  @Test
  public void anInternalTopicGetsItsReplicasWhenTheClusterHasGrown() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 1, 1);
    cluster.config =
        new BalancerConfig(
            true, GIB, 15 * MINUTE_MS, 80, List.of(), Map.of("internal", 3), Map.of());
    List.of("internal", "orders").forEach(name -> cluster.addTopic(name, 6, 1, 1, () -> GIB));
    cluster.run(5 * MINUTE_MS);
    assertEquals(List.of(), cluster.status().obstacles());

    cluster.addBroker(1);
    cluster.addBroker(1);
    cluster.run(10 * MINUTE_MS);

    Map.of("internal", 3, "orders", 1)
        .forEach(
            (name, factor) ->
                cluster
                    .image
                    .topic(name)
                    .partitions()
                    .forEach(each -> assertEquals(name, (int) factor, each.isr().size())));
  }

  @Test
  public void aBrokerIsReplacedOnlyAfterItsTime() {
    BalancedCluster cluster = cluster(4);
    cluster.stop(2);
    cluster.run(14 * MINUTE_MS);
    assertEquals(List.of(), cluster.started);
    assertBlocked(cluster, "Brokers are down");
    cluster.run(15 * MINUTE_MS);
    assertEquals(0, cluster.replicasOn(2));
    assertEquals(List.of(), cluster.status().obstacles());

    cluster.start(2);
    cluster.run(30 * MINUTE_MS);
    assertEquals(36, cluster.replicasOn(2), 2);
  }

  @Test
  public void aRebuildNeverFillsAHealthyBroker() {
    BalancedCluster cluster = cluster(4);
    cluster.config =
        new BalancerConfig(true, GIB / 10, 15 * MINUTE_MS, 80, List.of(), Map.of(), Map.of());
    cluster.stop(4);
    cluster.otherBytes.put(2, 500 * GIB);
    cluster.run(15 * MINUTE_MS + 20_000);
    cluster.otherBytes.put(2, 605 * GIB); // while copies are running
    cluster.run(30 * MINUTE_MS);
    assertTrue(cluster.reports().get(2).usedBytes() < 0.99 * CAPACITY_BYTES);
    assertBlocked(cluster, "has room");
  }

  @Test
  public void aDiskThatFillsDuringARebuildChangesThePlan() {
    BalancedCluster cluster = cluster(5);
    cluster.addTopic("many", 100, 3, 5, () -> GIB);
    cluster.stop(5);
    cluster.run(15 * MINUTE_MS + 20_000);
    cluster.otherBytes.put(2, CAPACITY_BYTES - cluster.reports().get(2).usedBytes() - GIB);
    cluster.run(20_000);
    assertTrue(cluster.status().planned() > 0);
    assertEquals(
        List.of(),
        cluster.status().moves().stream()
            .filter(move -> move.to().contains(2) && !move.from().contains(2))
            .toList());
  }

  @Test
  public void aCopyIntoAFullDirectoryIsCancelledAlthoughOthersAreComplete() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 4, 0);
    cluster.directoryCounts.put(4, 2);
    cluster.addTopic("orders", 1, 1, 1, () -> 10 * GIB);
    cluster.stalled.add(4);
    cluster.request(Action.SET_FACTOR, List.of(), List.of("orders"), 4);
    cluster.run(MINUTE_MS);
    cluster.otherBytes.put(4, CAPACITY_BYTES / 2 - GIB);
    cluster.run(MINUTE_MS);
    cluster.stalled.clear();
    cluster.run(MINUTE_MS);
    assertEquals(Map.of(), cluster.directoriesOf(4).get(0).sizes());
    assertEquals(4, cluster.image.topic("orders").partition(0).isr().size());
    assertEquals(
        "the complete copies are kept",
        List.of(4),
        cluster.started.get(cluster.started.size() - 1).added());
  }

  /** Cancelling all of it would leave one replica in sync, and stop the writes. */
  @Test
  public void aRebuildKeepsItsCompleteCopyWhenItsOtherNewBrokerDies() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 6, 0);
    cluster.config =
        new BalancerConfig(false, GIB, 15 * MINUTE_MS, 80, List.of(), Map.of(), Map.of());
    cluster.addTopic("orders", 1, 3, 3, () -> 10 * GIB);
    List.of(2, 3).forEach(cluster::stop);
    cluster.stalled.addAll(List.of(4, 5, 6));
    cluster.request(Action.DRAIN, List.of(2, 3), List.of(), 0);
    cluster.run(MINUTE_MS);
    int dying = cluster.started.get(0).added().get(0);
    cluster.stalled.retainAll(List.of(dying));
    cluster.run(MINUTE_MS);
    cluster.stop(dying);
    cluster.run(3 * MINUTE_MS);
    assertEquals(3, cluster.image.topic("orders").partition(0).isr().size());
    List.of(2, 3, dying).forEach(id -> assertEquals(0, cluster.replicasOn(id)));
  }

  @Test
  public void aPartlyCancelledMoveKeepsTheFactorAndIsNotTakenForAnOperators() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 4, 0);
    cluster.addTopic("orders", 1, 2, 2, () -> 10 * GIB);
    cluster.stalled.add(4);
    cluster.request(Action.DRAIN, List.of(1, 2), List.of(), 0);
    cluster.run(MINUTE_MS);
    cluster.stop(4);
    cluster.run(3 * MINUTE_MS);
    PartitionImage partition = cluster.image.topic("orders").partition(0);
    assertTrue(partition.toString(), partition.isr().size() == 2 && partition.isr().contains(3));
    assertEquals(0, cluster.replicasOn(4));

    cluster.image.brokers().keySet().forEach(cluster::uncordon);
    cluster.stalled.clear();
    cluster.start(4);
    cluster.addTopic("more", 42, 1, 1, () -> 10 * GIB);
    cluster.run(30 * MINUTE_MS);
    List.of(1, 2, 3, 4).forEach(id -> assertEquals(11, cluster.replicasOn(id), 1));
  }

  @Test
  public void withoutASpareBrokerALostOneKeepsItsReplicas() {
    BalancedCluster cluster = cluster(3);
    cluster.stop(2);
    cluster.run(30 * MINUTE_MS);
    assertEquals(36, cluster.replicasOn(2));
    assertBlocked(cluster, "no other broker");
  }

  @Test
  public void aFillingDiskIsRelieved() {
    BalancedCluster cluster = cluster(5);
    cluster.otherBytes.put(1, 550 * GIB);
    cluster.run(30 * MINUTE_MS);
    assertTrue(cluster.reports().get(1).usedBytes() < 0.8 * CAPACITY_BYTES);
    cluster.otherBytes.put(1, 850 * GIB);
    cluster.run(30 * MINUTE_MS);
    assertBlocked(cluster, "stay above 80%");
  }

  @Test
  public void aFullDiskIsRelievedAlthoughItsReplicasHaveLeftTheIsr() {
    BalancedCluster cluster = cluster(5);
    cluster.otherBytes.put(1, CAPACITY_BYTES - cluster.reports().get(1).usedBytes());
    int replicas = cluster.replicasOn(1);
    cluster.degrade(1, Cause.DISK_FULL);
    cluster.run(30 * MINUTE_MS);
    assertTrue(
        cluster.replicasOn(1) + " of " + replicas + " are left",
        cluster.replicasOn(1) < replicas / 2);
  }

  @Test
  public void nothingMovesWhileItWouldBeUnwise() {
    BalancedCluster cluster = cluster(4);
    cluster.addBroker(1);
    for (int restart = 0; restart < 20; restart++) {
      cluster.stop(1 + restart % 4);
      cluster.run(MINUTE_MS);
      cluster.start(1 + restart % 4);
      cluster.run(20_000);
    }
    cluster.request(Action.PAUSE, List.of(), List.of(), 0);
    cluster.run(5 * MINUTE_MS);
    assertBlocked(cluster, "paused");

    cluster.addBroker(1);
    List.of(1, 2, 3).forEach(cluster::stop);
    cluster.request(Action.RESUME, List.of(), List.of(), 0);
    cluster.run(60 * MINUTE_MS);
    assertBlocked(cluster, "half of the brokers");

    List.of(1, 2, 3).forEach(cluster::start);
    cluster.image =
        cluster.image.applyAll(Rollback.declare(cluster.image, 0, 1_800_000_000_000L, "a test"));
    cluster.run(60 * MINUTE_MS);
    assertBlocked(cluster, "rolled back");
    assertEquals(List.of(), cluster.started);
  }

  @Test
  public void manualReassignmentsAndExcludedTopicsAreLeftAlone() {
    BalancedCluster cluster = cluster(3);
    cluster.addTopic("excluded-audit", 30, 1, 1, () -> GIB);
    cluster.addTopic("manual", 1, 1, 1, () -> 300 * GIB);
    cluster.reassign("manual", 0, cluster.addBroker(1));
    cluster.run(4 * MINUTE_MS);
    assertBlocked(cluster, "manual-0");
    assertEquals(List.of(), cluster.started);

    cluster.addBroker(1);
    cluster.run(60 * MINUTE_MS);
    assertTrue(cluster.replicasOn(5) > 0);
    cluster
        .image
        .topic("excluded-audit")
        .partitions()
        .forEach(each -> assertEquals(List.of(1), each.replicas()));
  }

  @Test
  public void commandsWorkWhileItIsDisabledAndMoveNothingElse() {
    BalancedCluster cluster = cluster(5);
    cluster.config =
        new BalancerConfig(false, GIB, 15 * MINUTE_MS, 80, List.of("orders"), Map.of(), Map.of());
    cluster.addBroker(1);
    List.of(3, 4).forEach(cluster::stop);
    cluster.request(Action.DRAIN, List.of(3, 4), List.of(), 0);
    cluster.run(60 * MINUTE_MS);
    assertEquals(0, cluster.replicasOn(3) + cluster.replicasOn(4));
    assertEquals(72, cluster.started.stream().mapToInt(each -> each.added().size()).sum());

    assertEquals(
        Errors.INVALID_REPLICATION_FACTOR,
        cluster.request(Action.SET_FACTOR, List.of(), List.of("orders"), 5).toError());
    for (int factor : List.of(4, 2)) {
      cluster.request(Action.SET_FACTOR, List.of(), List.of("orders"), factor);
      cluster.run(60 * MINUTE_MS);
      cluster
          .image
          .topic("orders")
          .partitions()
          .forEach(each -> assertEquals(factor, each.isr().size()));
      List.of(1, 2, 5, 6).forEach(id -> assertEquals(15 * factor, cluster.replicasOn(id), 4));
    }
    assertFalse(BalancerState.of(cluster.image).hasWork());
  }

  @Test
  public void singleReplicasTakeWritesWhileTheyMove() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 1, 0);
    cluster.addTopic("orders", 3, 1, 1, () -> 10 * GIB);
    cluster.addBroker(0);
    cluster.addBroker(0);
    cluster.run(10 * MINUTE_MS);
    List.of(1, 2, 3).forEach(id -> assertEquals(1, cluster.replicasOn(id)));
  }

  @Test
  public void anInternalTopicGetsItsMinimumTogetherWithItsReplicas() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 1, 0);
    cluster.config =
        new BalancerConfig(
            true, GIB, 15 * MINUTE_MS, 80, List.of(), Map.of("internal", 3), Map.of("internal", 2));
    cluster.addTopic("internal", 6, 1, 1, () -> 10 * GIB);
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "internal");
    cluster.image =
        cluster.image.apply(new ConfigsReplaced(topic, Map.of("min.insync.replicas", "1")));
    cluster.addBroker(0);
    cluster.addBroker(0);
    cluster.run(10 * MINUTE_MS);
    assertEquals(Map.of("min.insync.replicas", "2"), cluster.image.config(topic));
  }

  /** The value may be left from a smaller cluster, or an operator's choice. */
  @Test
  public void aLowMinimumOfAGrownInternalTopicIsReportedAndNotChanged() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 3, 0);
    cluster.config =
        new BalancerConfig(
            true, GIB, 15 * MINUTE_MS, 80, List.of(), Map.of("internal", 3), Map.of("internal", 2));
    cluster.addTopic("internal", 12, 3, 3, () -> GIB);
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "internal");
    Map<String, String> low = Map.of("min.insync.replicas", "1");
    cluster.image = cluster.image.apply(new ConfigsReplaced(topic, low));
    cluster.addBroker(0);
    cluster.run(10 * MINUTE_MS);
    assertEquals(low, cluster.image.config(topic));
    assertBlocked(cluster, "milena configs set topic internal min.insync.replicas=2");

    cluster.image =
        cluster.image.apply(new ConfigsReplaced(topic, Map.of("min.insync.replicas", "2")));
    assertEquals(List.of(), cluster.status().obstacles());
  }

  @Test
  public void aDrainSparesTheFullerOfTwoDirectories() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 2, 0);
    cluster.directoryCounts.put(2, 2);
    cluster.leaveRoom(2, 100 * GIB);
    cluster.addTopic("orders", 8, 1, 1, () -> 40 * GIB);
    cluster.request(Action.DRAIN, List.of(1), List.of(), 0);
    cluster.run(30 * MINUTE_MS);
    assertEquals(8, cluster.replicasOn(2));
  }

  @Test
  public void aPartitionThatFitsNoDirectoryIsAnObstacle() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 2, 0);
    cluster.directoryCounts.put(2, 4);
    cluster.addTopic("orders", 1, 1, 1, () -> 300 * GIB);
    cluster.request(Action.DRAIN, List.of(1), List.of(), 0);
    cluster.run(30 * MINUTE_MS);
    assertBlocked(cluster, "has room");
  }

  @Test
  public void itWaitsWhileOnlySomeBrokersHaveARack() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 4, 0);
    cluster.addTopic("orders", 24, 2, 4, () -> GIB);
    for (int id = 1; id < 4; id++) {
      cluster.register(id, Optional.of("rack" + id / 3));
      cluster.run(10 * MINUTE_MS);
      assertBlocked(cluster, "Only some brokers have a rack");
    }
    assertEquals(List.of(), cluster.started);
    cluster.register(4, Optional.of("rack1"));
    cluster.run(30 * MINUTE_MS);
    List.of(1, 2, 3, 4).forEach(id -> assertEquals(12, cluster.replicasOn(id)));
    assertEquals(MoveGoal.RACKS, cluster.started.get(0).goal());
  }

  @Test
  public void theOnlyBrokerOfARackIsNotFilledBeyondTheLimit() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 4, 1);
    cluster.addTopic("orders", 24, 2, 4, () -> 39 * GIB);
    cluster.register(1, Optional.of("other"));
    cluster.run(60 * MINUTE_MS);
    assertTrue(cluster.replicasOn(1) > 12);
    assertBlocked(cluster, "the other racks have no room");
    assertTrue(cluster.reports().get(1).usedBytes() < 0.8 * CAPACITY_BYTES);
  }

  @Test
  public void aLostBrokersDrainMovesWhatHasALeaderAndListsTheRest() {
    BalancedCluster cluster = cluster(4);
    cluster.addTopic("single", 4, 1, 4, () -> GIB);
    cluster.stop(4);
    cluster.unregister(4);
    cluster.config =
        new BalancerConfig(false, GIB, 15 * MINUTE_MS, 80, List.of(), Map.of(), Map.of());
    assertTrue(cluster.request(Action.DRAIN, List.of(4), List.of(), 1_000).ok());
    cluster.run(30 * MINUTE_MS);
    assertEquals(1, cluster.replicasOn(4));
    assertBlocked(cluster, "single-3");
    assertEquals(
        GIB, BalancerState.of(cluster.image).bytesPerSecond(cluster.image, cluster.config));
  }

  @Test
  public void anUnregisteredBrokerIsLostAtOnce() {
    BalancedCluster cluster = cluster(4);
    cluster.stop(2);
    cluster.unregister(2);
    cluster.run(10 * MINUTE_MS);
    assertEquals(0, cluster.replicasOn(2));
  }

  @Test
  public void aBrokerThatWasEmptiedByHandStaysEmptyForSixHours() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 4, 0);
    cluster.addTopic("orders", 16, 1, 4, () -> GIB);
    cluster.run(5 * MINUTE_MS);
    for (int p = 3; p < 16; p += 4) {
      cluster.reassign("orders", p, 1 + p % 3);
    }
    cluster.run(350 * MINUTE_MS);
    assertEquals(0, cluster.replicasOn(4));
    cluster.run(30 * MINUTE_MS);
    assertEquals(4, cluster.replicasOn(4));
  }

  @Test
  public void theEstimateComesFromTheMeasuredRate() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 2, 0);
    cluster.addTopic("orders", 1, 1, 1, () -> 300 * GIB);
    // The simulated copy runs at the configured 1 GiB/s, far below this throttle.
    cluster.request(Action.DRAIN, List.of(1), List.of(), 100 * GIB);
    cluster.run(MINUTE_MS);
    BalancerStatus status = cluster.status();
    assertEquals(GIB, status.bytesPerSecond(), 0.1 * GIB);
    assertEquals(status.bytesLeft() / GIB, status.secondsLeft(), 25);

    TopicIdPartition id = cluster.sizes.keySet().iterator().next();
    for (int tick = 0; tick < 15; tick++) {
      cluster.grow(id, 6 * GIB);
      cluster.run(5_000);
    }
    assertEquals(0, cluster.status().secondsLeft());
    assertBlocked(cluster, "grow faster");
    assertBlocked(cluster, "throttle is not the limit");

    cluster.request(Action.DRAIN, List.of(1), List.of(), GIB);
    assertBlocked(cluster, "Raise the throttle");
  }

  @Test
  public void aGrowingPartitionThatAwaitsItsTurnIsNoObstacle() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 2, 0);
    cluster.addTopic("small", 80, 1, 1, () -> 1_000);
    cluster.addTopic("waiting", 1, 1, 1, () -> GIB);
    cluster.request(Action.DRAIN, List.of(1), List.of(), 0);
    for (int tick = 0; tick < 12; tick++) {
      cluster.grow(new TopicIdPartition(Images.topicId("waiting"), 0), 1_000_000);
      cluster.run(5_000);
    }
    assertTrue(cluster.status().planned() > 0 && cluster.status().bytesPerSecond() > 0);
    assertEquals(List.of(), cluster.status().obstacles());
  }

  @Test
  public void aThrottleIsForgottenOnlyWhenItsPartitionsNoLongerMove() {
    BalancedCluster cluster = new BalancedCluster(seeds.random(), 2, 0);
    cluster.addTopic("orders", 1, 1, 1, () -> 100 * GIB);
    cluster.image =
        cluster.image.applyAll(
            List.of(
                new ConfigsReplaced(
                    new ConfigResource(ConfigResource.Type.TOPIC, "orders"),
                    Map.of("follower.replication.throttled.replicas", "0:2")),
                new ConfigsReplaced(
                    new ConfigResource(ConfigResource.Type.BROKER, "2"),
                    Map.of("follower.replication.throttled.rate", "1000"))));
    cluster.request(Action.DRAIN, List.of(1), List.of(), 0);
    cluster.run(MINUTE_MS);
    assertBlocked(cluster, "throttle also limits the moves of orders");
    assertEquals(Set.of(), OperatorThrottles.forgotten(cluster.image));
    cluster.run(5 * MINUTE_MS);
    assertEquals(Set.of("orders"), OperatorThrottles.forgotten(cluster.image));
  }

  @Test
  public void afterAnyFaultsItConvergesAndIsSilent() {
    Random seed = seeds.random();
    for (int run = 0; run < Integer.getInteger("balancer.runs", Cases.of(10)); run++) {
      long own = seed.nextLong();
      try {
        runWithFaults(new Random(own));
      } catch (AssertionError e) {
        throw new AssertionError("Run " + run + " failed", e);
      }
    }
  }

  private static void runWithFaults(Random random) {
    int racks = 1 + random.nextInt(3);
    BalancedCluster cluster = new BalancedCluster(random, 6, racks);
    for (int id = 1; id <= 6; id++) {
      cluster.directoryCounts.put(id, 1 + random.nextInt(3));
    }
    cluster.addTopic("large", 3, 2, 6, () -> random.nextLong(120 * GIB));
    cluster.addTopic("single", 1 + random.nextInt(6), 1, 3, () -> 1 + random.nextLong(8 * GIB));
    for (int topic = 0; topic < 4; topic++) {
      cluster.addTopic(
          "t" + topic,
          6 + random.nextInt(24),
          2 + random.nextInt(2),
          3 + random.nextInt(4),
          () -> 1 + random.nextLong(8 * GIB));
    }
    cluster.directoryCounts.forEach(
        (id, count) -> {
          if (count > 1) {
            cluster.leaveRoom(id, random.nextLong(20 * GIB));
          }
        });
    cluster.unreliability = 0.2;
    int lost = 1 + random.nextInt(6);
    for (int fault = 0; fault < 15; fault++) {
      injectFault(cluster, racks, lost);
      cluster.run(random.nextLong(random.nextInt(4) == 0 ? 20 * MINUTE_MS : MINUTE_MS));
    }
    cluster.unreliability = 0;
    cluster.stalled.clear();
    cluster.request(Action.RESUME, List.of(), List.of(), 0);
    cluster.image.brokers().keySet().forEach(cluster::restore);
    cluster.image.brokers().keySet().forEach(cluster::start);
    cluster.run(5 * MINUTE_MS);
    cluster.stop(lost);
    cluster.rounds = new BalancerRounds();
    cluster.started.clear();
    cluster.run(90 * MINUTE_MS);
    assertNothingReturned(cluster.started);
    if (cluster.image.brokers().values().stream()
        .anyMatch(each -> each.id() != lost && each.rack().isEmpty())) {
      assertTrue(cluster.started.stream().allMatch(each -> each.goal() == MoveGoal.REPLICATION));
    }

    cluster.started.clear();
    cluster.run(10 * MINUTE_MS);
    assertEquals(List.of(), cluster.started);
    assertEquals(cluster.status().toString(), List.of(), cluster.status().moves());
    for (TopicIdPartition id : cluster.sizes.keySet()) {
      PartitionImage partition = cluster.image.partition(id);
      if (partition.replicas().equals(List.of(lost))) {
        assertBlocked(cluster, "no leader");
      } else {
        assertEquals(
            cluster.status().toString(),
            Set.copyOf(partition.replicas()),
            Set.copyOf(partition.isr()));
      }
    }
    assertTrue(
        cluster.status().toString(),
        cluster.replicasOn(lost) > 0 || !BalancerState.of(cluster.image).hasWork());
    cluster
        .reports()
        .values()
        .forEach(
            each ->
                assertTrue(
                    each.usedBytes() <= 0.8 * CAPACITY_BYTES
                        || !cluster.status().obstacles().isEmpty()));
  }

  private static void injectFault(BalancedCluster cluster, int racks, int lost) {
    Random random = cluster.random;
    int broker = 1 + random.nextInt(cluster.image.brokers().size());
    switch (random.nextInt(14)) {
      case 0, 1 -> cluster.stop(broker);
      case 2, 3 -> cluster.start(broker);
      case 4 -> cluster.addBroker(racks);
      case 5 -> cluster.rounds = new BalancerRounds();
      case 6 ->
          cluster.otherBytes.put(
              broker, random.nextLong(700 * GIB / cluster.directoryCounts.getOrDefault(broker, 1)));
      case 7 ->
          cluster.request(Action.DRAIN, List.of(random.nextBoolean() ? lost : 1), List.of(), 0);
      case 8 ->
          cluster.request(
              Action.SET_FACTOR,
              List.of(),
              List.of("t" + random.nextInt(4)),
              2 + random.nextInt(2));
      case 9 -> cluster.addBroker(0);
      case 10 -> cluster.degrade(broker, random.nextBoolean() ? Cause.DISK_FULL : Cause.NETWORK);
      case 11 -> cluster.restore(broker);
      case 12 -> cluster.stalled.add(broker);
      default -> cluster.request(Action.values()[random.nextInt(2)], List.of(), List.of(), 0);
    }
  }

  private static void assertNothingReturned(List<Start> moves) {
    Map<TopicIdPartition, Set<Integer>> left = new HashMap<>();
    for (Start move : moves) {
      Set<Integer> earlier = left.computeIfAbsent(move.id(), any -> new HashSet<>());
      if (move.goal() != MoveGoal.REPLICATION) {
        assertTrue(
            move.toString(),
            move.goal() == MoveGoal.DISK || Collections.disjoint(earlier, move.added()));
        move.from().stream().filter(id -> !move.to().contains(id)).forEach(earlier::add);
      }
    }
  }
}
