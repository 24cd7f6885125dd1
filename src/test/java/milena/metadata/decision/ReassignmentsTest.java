package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerEvent;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.Degradation;
import milena.metadata.Images;
import milena.metadata.InSyncChange;
import milena.metadata.InSyncChange.Member;
import milena.metadata.NewPartitions;
import milena.metadata.NewReplicas;
import milena.metadata.PartitionImage;
import milena.metadata.PartitionImage.Reassignment;
import milena.metadata.election.Election;
import milena.metadata.election.ElectionTerms;
import milena.testing.SeedRule;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Reassignments step by step, then random sequences of plans and failures. */
public class ReassignmentsTest extends JUnitSuite {
  private static final TopicIdPartition ID = new TopicIdPartition(Images.topicId("t"), 0);
  private static final ElectionRules RULES = new ElectionRules(1, false);

  @Rule public final SeedRule seeds = new SeedRule();

  private final Reassignments reassignments = new Reassignments(RULES);
  private final InSyncDecisions inSync = new InSyncDecisions(RULES);
  private final BrokerDecisions brokers = new BrokerDecisions(RULES);
  private ClusterImage image =
      Images.withTopic(Images.brokers(6), "t", Images.partition(1, 2), Images.partition(2, 1));

  private Errors alter(boolean mayChangeFactor, NewReplicas wanted) {
    Proposal<List<Outcome>> decision = reassignments.alter(image, List.of(wanted), mayChangeFactor);
    image = Images.after(image, decision);
    return decision.reply().get(0).toError();
  }

  private Errors move(Integer... to) {
    return alter(true, new NewReplicas("t", 0, Optional.of(List.of(to))));
  }

  private Errors cancel() {
    return alter(true, new NewReplicas("t", 0, Optional.empty()));
  }

  private PartitionImage partition() {
    return image.partition(ID);
  }

  private void inSync(Integer... isr) {
    PartitionImage now = partition();
    Proposal<?> decision =
        inSync.alter(
            image,
            now.leader(),
            image.brokers().get(now.leader()).epoch(),
            List.of(
                new InSyncChange(
                    ID,
                    now.leaderEpoch(),
                    now.partitionEpoch(),
                    List.of(isr).stream().map(broker -> new Member(broker, -1)).toList())));
    image = Images.after(image, decision);
  }

  private void handOver() {
    image = Images.after(image, WillingLeaders.handOver(new Handovers(RULES, false), image));
  }

  private void fence(int broker) {
    image = Images.after(image, brokers.fence(image, List.of(image.brokers().get(broker))));
  }

  private void assertPlan(List<Integer> replicas, List<Integer> adding, List<Integer> removing) {
    assertEquals(replicas, partition().replicas());
    assertEquals(new Reassignment(adding, removing), partition().reassignment());
    for (int broker : replicas) {
      assertEquals(Images.directory(broker), partition().directoryOf(broker));
    }
  }

  @Test
  public void aCordonedBrokerKeepsItsReplicasAndGetsNoOthers() {
    for (String broker : List.of("2", "3")) {
      image =
          image.apply(
              new ClusterEvent.ConfigsReplaced(
                  new ConfigResource(ConfigResource.Type.BROKER, broker),
                  Map.of("cordoned.log.dirs", "*")));
    }
    assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, move(1, 3));
    assertEquals(List.of(1, 2), partition().replicas());
    assertEquals(Errors.NONE, move(4, 2));
  }

  @Test
  public void newReplicasReplaceTheOldOnesOnceInSync() {
    assertEquals(Errors.NONE, move(3, 4));
    assertPlan(List.of(3, 4, 1, 2), List.of(3, 4), List.of(1, 2));
    assertEquals(List.of(1, 2), partition().isr());
    assertEquals("the leader is not disturbed", 0, partition().leaderEpoch());
    inSync(1, 2, 3);
    handOver();
    assertPlan(List.of(3, 4, 1, 2), List.of(3, 4), List.of(1, 2));
    inSync(1, 2, 3, 4);
    assertEquals("it may be the only one with acknowledged records", 1, partition().leader());
    handOver();
    assertPlan(List.of(3, 4), List.of(), List.of());
    assertEquals(List.of(3, 4), partition().isr());
    assertEquals(3, partition().leader());
    assertEquals(1, partition().leaderEpoch());
  }

  @Test
  public void aRemainingLeaderGetsANewEpoch() {
    move(1, 3);
    inSync(1, 2, 3);
    assertPlan(List.of(1, 3), List.of(), List.of());
    assertEquals(1, partition().leader());
    assertEquals("removed replicas are forgotten", 1, partition().leaderEpoch());
  }

  @Test
  public void aMoveEndsWithoutAHandoverIfTheLeaderIsFenced() {
    move(3);
    inSync(1, 2, 3);
    fence(1);
    assertPlan(List.of(3), List.of(), List.of());
    assertEquals(3, partition().leader());
  }

  @Test
  public void aMoveEndsEvenIfOnlyReplicasThatItRemovesAreHealthy() {
    move(3);
    inSync(1, 2, 3);
    Degradation probation = Degradation.NONE.onProbation(0);
    image =
        image.apply(
            new BrokerEvent.DegradationsReplaced(3, Map.of(Degradation.WHOLE_BROKER, probation)));
    handOver();
    assertPlan(List.of(3), List.of(), List.of());
  }

  @Test
  public void anEligibleReplicaTakesThePlaceOfARemovedLastKnownLeader() {
    image =
        Images.withTopic(
            Images.brokers(6),
            "t",
            new PartitionImage(
                List.of(4, 2, 1),
                List.of(Images.directory(4), Images.directory(2), Images.directory(1)),
                List.of(),
                List.of(1),
                4,
                PartitionImage.NO_LEADER,
                7,
                16,
                new Reassignment(List.of(4), List.of(1))));
    fence(1);
    assertEquals(Errors.NONE, cancel());
    assertPlan(List.of(2, 1), List.of(), List.of());

    ElectionTerms all =
        new ElectionTerms(
            2, false, broker -> true, broker -> Degradation.NONE, any -> Optional.empty());
    PartitionImage crashed = Election.withoutReplica(partition(), 1, all).orElseThrow();
    assertEquals(1, Election.elect(crashed, all).orElse(crashed).leader());
  }

  @Test
  public void theLastKnownLeaderIsNotRemoved() {
    image =
        Images.withTopic(
            Images.brokers(6),
            "t",
            new PartitionImage(
                List.of(5, 2, 3),
                List.of(Images.directory(5), Images.directory(2), Images.directory(3)),
                List.of(),
                List.of(),
                5,
                PartitionImage.NO_LEADER,
                4,
                9,
                new Reassignment(List.of(5, 2), List.of(3))));
    assertEquals(Errors.NONE, move(1, 4));
    assertPlan(List.of(1, 4, 5, 3), List.of(1, 4, 5), List.of(5, 3));
    assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, cancel());
  }

  @Test
  public void moreReplicasNeedNoNewEpoch() {
    move(1, 2, 3);
    assertPlan(List.of(1, 2, 3), List.of(3), List.of());
    inSync(1, 2, 3);
    assertPlan(List.of(1, 2, 3), List.of(), List.of());
    assertEquals(0, partition().leaderEpoch());
  }

  @Test
  public void aMoveWithoutCopyingWaitsOnlyForTheLeader() {
    assertEquals(Errors.NONE, move(2, 1));
    assertPlan(List.of(2, 1), List.of(), List.of());
    assertEquals("leadership goes back in its time", 1, partition().leader());
    assertEquals(Errors.NONE, move(2));
    handOver();
    assertPlan(List.of(2), List.of(), List.of());
    assertEquals(2, partition().leader());
    int epoch = partition().partitionEpoch();
    assertEquals("the current assignment changes nothing", Errors.NONE, move(2));
    assertEquals(epoch, partition().partitionEpoch());
  }

  @Test
  public void aCancelledMoveKeepsTheOldReplicas() {
    assertEquals(Errors.NO_REASSIGNMENT_IN_PROGRESS, cancel());
    move(3, 4);
    inSync(1, 2, 3);
    assertEquals(Errors.NONE, cancel());
    assertPlan(List.of(1, 2), List.of(), List.of());
    assertEquals(List.of(1, 2), partition().isr());
    assertEquals("3 is forgotten", 1, partition().leaderEpoch());
    assertEquals(Errors.NO_REASSIGNMENT_IN_PROGRESS, cancel());
  }

  @Test
  public void aNewPlanReplacesTheCurrentOne() {
    move(3, 4);
    inSync(1, 2, 3);
    move(5, 6);
    // 4 has nothing yet and goes; 3 is in sync and goes with the others.
    assertPlan(List.of(5, 6, 3, 1, 2), List.of(5, 6, 3), List.of(3, 1, 2));
    cancel();
    assertPlan(List.of(1, 2), List.of(), List.of());
    move(3, 4);
    move(3, 1);
    assertPlan(List.of(3, 1, 2), List.of(3), List.of(2));
  }

  @Test
  public void oldReplicasStayUntilANewOneCanLead() {
    move(3);
    fence(3);
    assertPlan(List.of(3, 1, 2), List.of(3), List.of(1, 2));
    assertEquals(List.of(1, 2), partition().isr());
    assertEquals(1, partition().leader());
  }

  @Test
  public void cancellingNeedsAReplicaWithAllRecords() {
    move(3, 4);
    inSync(1, 3);
    fence(1);
    assertEquals("with one in sync nobody else is needed", List.of(3), partition().isr());
    assertEquals(3, partition().leader());
    assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, cancel());
    image =
        image.apply(
            new ClusterEvent.ConfigsReplaced(
                new ConfigResource(ConfigResource.Type.TOPIC, "t"),
                Map.of("unclean.leader.election.enable", "true")));
    assertEquals(Errors.NONE, cancel());
    assertPlan(List.of(1, 2), List.of(), List.of());
    assertEquals(2, partition().leader());
  }

  @Test
  public void invalidRequestsAreRejected() {
    assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, move());
    assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, move(1, 1));
    assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, move(1, 77));
    assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, move(1, -1));
    List<Integer> three = List.of(1, 2, 3);
    assertEquals(
        Errors.UNKNOWN_TOPIC_OR_PARTITION,
        alter(true, new NewReplicas("u", 0, Optional.of(three))));
    assertEquals(
        Errors.UNKNOWN_TOPIC_OR_PARTITION,
        alter(true, new NewReplicas("t", 2, Optional.of(three))));
    assertEquals(
        Errors.INVALID_REPLICATION_FACTOR,
        alter(false, new NewReplicas("t", 0, Optional.of(three))));
    assertEquals(
        "as many as there will be",
        Errors.NONE,
        alter(true, new NewReplicas("t", 0, Optional.of(three))));
    assertEquals(Errors.NONE, alter(false, new NewReplicas("t", 0, Optional.of(List.of(4, 5, 6)))));
  }

  @Test
  public void newPartitionsGetTheFactorAfterTheMove() {
    move(1, 2, 3, 4);
    TopicDecisions topics =
        new TopicDecisions(
            new TopicDecisions.TopicDefaults(1, (short) 1),
            milena.common.config.TestSettings.ANY_RULES,
            Policies.NONE);
    image =
        Images.after(
            image,
            topics.grow(
                image, List.of(new NewPartitions("t", 3, Optional.empty())), new Random(1)));
    assertEquals(4, image.topic("t").partition(2).replicas().size());
  }

  /**
   * Random plans, cancellations, crashes and returns. In-sync replicas always have all records, and
   * once all replicas are back and in sync, the last plan is complete.
   */
  @Test
  public void randomPlansAndFailuresKeepTheInvariants() {
    Random random = seeds.random();
    for (int round = 0; round < 300; round++) {
      image = Images.withTopic(Images.brokers(6), "t", Images.partition(1, 2));
      List<Integer> wanted = List.of(1, 2);
      for (int step = 0; step < 30; step++) {
        PartitionImage before = partition();
        Set<Integer> found = Set.of();
        switch (random.nextInt(5)) {
          case 0 -> {
            List<Integer> target = some(random);
            if (move(target.toArray(Integer[]::new)) == Errors.NONE) {
              wanted = target;
            }
          }
          case 1 -> {
            List<Integer> former = before.replicasBefore();
            if (cancel() == Errors.NONE) {
              wanted = former;
            }
          }
          case 2 -> found = changeInSync(random);
          case 3 -> handOver();
          default -> comeOrGo(random);
        }
        assertSound(before, partition(), found);
      }
      for (int broker = 1; broker <= 6; broker++) {
        unfence(broker);
      }
      assertTrue("somebody leads: " + partition(), partition().hasLeader());
      inSync(partition().replicas().toArray(Integer[]::new));
      handOver();
      assertEquals(wanted, partition().replicas());
      assertFalse(partition().reassignment().isUnderWay());
    }
  }

  private static List<Integer> some(Random random) {
    List<Integer> all = new ArrayList<>(List.of(1, 2, 3, 4, 5, 6));
    Collections.shuffle(all, random);
    return all.subList(0, 1 + random.nextInt(4));
  }

  private Set<Integer> changeInSync(Random random) {
    PartitionImage now = partition();
    Set<Integer> isr = new HashSet<>();
    if (now.hasLeader()) {
      isr.add(now.leader());
      now.replicas().stream()
          .filter(broker -> image.brokers().get(broker).active() && random.nextBoolean())
          .forEach(isr::add);
      inSync(isr.toArray(Integer[]::new));
    }
    return isr;
  }

  private void comeOrGo(Random random) {
    int broker = 1 + random.nextInt(6);
    if (image.brokers().get(broker).fenced()) {
      unfence(broker);
    } else {
      fence(broker);
    }
  }

  private void unfence(int broker) {
    image =
        Images.after(
            image,
            brokers.heartbeat(
                image,
                new BrokerDecisions.Heartbeat(
                    broker, 100 + broker, Long.MAX_VALUE, false, false, List.of()),
                0));
  }

  private void assertSound(PartitionImage old, PartitionImage now, Set<Integer> found) {
    String step = old + " -> " + now;
    assertTrue(step, now.replicas().containsAll(now.isr()));
    assertTrue(step, now.replicas().containsAll(now.elr()));
    int last = now.lastKnownLeader();
    assertTrue(step, last == PartitionImage.NO_LEADER || now.replicas().contains(last));
    assertTrue(step, Collections.disjoint(now.isr(), now.elr()));
    assertFalse(step, now.replicasWanted().isEmpty());
    assertFalse(step, now.replicasBefore().isEmpty());
    if (now.hasLeader()) {
      assertTrue(step, now.isr().contains(now.leader()));
      assertTrue(step, image.brokers().get(now.leader()).active());
    }
    boolean newLeader = now.leader() != old.leader();
    boolean someoneLeft = !now.replicas().containsAll(old.replicas());
    assertEquals(step, newLeader || someoneLeft, now.leaderEpoch() > old.leaderEpoch());
    if (newLeader && now.hasLeader()) {
      assertTrue(
          "only a replica with all records leads: " + step,
          old.isr().contains(now.leader())
              || old.elr().contains(now.leader())
              || found.contains(now.leader())
              || now.leader() == old.lastKnownLeader());
    }
  }
}
