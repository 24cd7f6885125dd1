package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.common.config.TestSettings;
import milena.metadata.BrokerEvent;
import milena.metadata.BrokerEvent.BrokerStateChanged;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.metadata.HiddenConfig;
import milena.metadata.Images;
import milena.metadata.NewReplicas;
import milena.metadata.PartitionImage;
import milena.metadata.PartitionImage.Reassignment;
import milena.metadata.decision.ElectionDecisions.Elected;
import milena.metadata.decision.ElectionDecisions.Named;
import milena.metadata.recovery.LogEnd;
import milena.metadata.recovery.LogEnds;
import milena.metadata.recovery.LogReport;
import milena.metadata.recovery.PartitionRecovery;
import milena.metadata.recovery.PastLosses;
import milena.metadata.recovery.RecoveryCodec;
import milena.metadata.recovery.RecoveryState;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Requested elections, preferred leaders and risky elections. */
public class ElectionDecisionsTest extends JUnitSuite {
  private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "t");
  private static final ConfigResource EVERY_BROKER =
      new ConfigResource(ConfigResource.Type.BROKER, "");
  private static final String UNCLEAN = "unclean.leader.election.enable";
  private static final ElectionRules RULES = new ElectionRules(1, false);

  private final ElectionDecisions elections = new ElectionDecisions(RULES);
  private final BrokerDecisions brokers = new BrokerDecisions(RULES);
  private final ConfigDecisions configs =
      new ConfigDecisions(TestSettings.ANY_RULES, RULES, Policies.NONE);

  private static PartitionImage partition(
      List<Integer> isr, List<Integer> elr, int last, int leader) {
    List<Integer> replicas = List.of(1, 2, 3);
    return new PartitionImage(
        replicas,
        replicas.stream().map(Images::directory).toList(),
        isr,
        elr,
        last,
        leader,
        4,
        7,
        Reassignment.NONE);
  }

  private static ClusterImage image(PartitionImage... partitions) {
    return Images.withTopic(Images.brokers(3), "t", partitions);
  }

  private ClusterImage without(ClusterImage image, int broker) {
    return Images.after(image, brokers.fence(image, List.of(image.brokers().get(broker))));
  }

  private static PartitionImage first(ClusterImage image) {
    return image.partition(new TopicIdPartition(Images.topicId("t"), 0));
  }

  private Errors elect(ClusterImage image, ElectionType type, String topic, int partition) {
    List<Named> wanted = List.of(new Named(topic, partition));
    return elections.elect(image, type, Optional.of(wanted)).reply().get(0).outcome().toError();
  }

  @Test
  public void thePreferredReplicaLeadsWhenItIsInSync() {
    ClusterImage image = image(partition(List.of(2, 1), List.of(), 2, 2));
    Proposal<List<Elected>> decision =
        elections.elect(image, ElectionType.PREFERRED, Optional.empty());
    assertEquals(List.of(new Elected(new Named("t", 0), Outcome.SUCCESS)), decision.reply());
    ClusterImage after = Images.after(image, decision);
    assertEquals(1, first(after).leader());
    assertEquals(5, first(after).leaderEpoch());
    assertEquals(List.of(2, 1), first(after).isr());
    assertEquals(Errors.ELECTION_NOT_NEEDED, elect(after, ElectionType.PREFERRED, "t", 0));
    assertEquals(
        "what needs no election is not listed",
        List.of(),
        elections.elect(after, ElectionType.PREFERRED, Optional.empty()).reply());
  }

  @Test
  public void theLeaderStaysWhenThePreferredReplicaCannotLead() {
    assertEquals(
        Errors.PREFERRED_LEADER_NOT_AVAILABLE,
        elect(image(partition(List.of(2, 3), List.of(), 2, 2)), ElectionType.PREFERRED, "t", 0));
    ClusterImage fenced = without(image(Images.partition(1, 2)), 1);
    assertEquals(
        Errors.PREFERRED_LEADER_NOT_AVAILABLE, elect(fenced, ElectionType.PREFERRED, "t", 0));
  }

  @Test
  public void anOperatorCanForceAnUncleanElection() {
    ClusterImage image = without(image(partition(List.of(1), List.of(), 1, 1)), 1);
    assertFalse("no replica leads without a request: " + first(image), first(image).hasLeader());
    assertEquals(
        "no replica can lead without a loss",
        Errors.PREFERRED_LEADER_NOT_AVAILABLE,
        elect(image, ElectionType.PREFERRED, "t", 0));
    assertEquals(ElectionDecisions.COMPARING, elect(image, ElectionType.UNCLEAN, "t", 0));
    image = Images.after(image, elections.elect(image, ElectionType.UNCLEAN, Optional.empty()));
    image = Images.after(image, report(image, 3, 5, new LogEndWaits(1, 1, () -> 0)));
    Proposal<?> decision = report(image, 2, 7, new LogEndWaits(1, 1, () -> 0));
    ClusterImage after = Images.after(image, decision);
    assertEquals(2, first(after).leader());
    assertEquals(List.of(2), first(after).isr());
    assertEquals(List.of(), first(after).elr());
    List<RiskyElection> risky = RiskyElection.among(image, decision.events());
    assertEquals(1, risky.size());
    assertEquals("t", risky.get(0).topic());
    assertFalse(risky.get(0).ofLastKnownLeader());
    assertEquals(Errors.ELECTION_NOT_NEEDED, elect(after, ElectionType.UNCLEAN, "t", 0));
  }

  @Test
  public void missingPartitionsAreRejected() {
    ClusterImage image = image(Images.partition(1, 2));
    assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, elect(image, ElectionType.PREFERRED, "u", 0));
    assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, elect(image, ElectionType.PREFERRED, "t", 1));
    ClusterImage dead = without(without(image, 1), 2);
    assertEquals(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, elect(dead, ElectionType.UNCLEAN, "t", 0));
  }

  @Test
  public void aTopicMayAllowUncleanElectionsAtAnyTime() {
    ClusterImage stuck = without(image(partition(List.of(1), List.of(), 1, 1)), 1);
    for (ConfigResource resource : List.of(TOPIC, EVERY_BROKER)) {
      ConfigChange allow =
          new ConfigChange(
              resource,
              false,
              List.of(new ConfigChange.Op(UNCLEAN, ConfigChange.Kind.SET, "true")));
      ClusterImage after = Images.after(stuck, configs.alter(stuck, List.of(allow)));
      assertEquals(resource.toString(), 3, leaderAfterReports(after));
    }
  }

  @Test
  public void uncleanElectionsHappenOnlyWhereAllowed() {
    ClusterImage image =
        image(partition(List.of(1), List.of(), 1, 1))
            .apply(new ClusterEvent.ConfigsReplaced(TOPIC, Map.of(UNCLEAN, "true")));
    Proposal<?> decision = brokers.fence(image, List.of(image.brokers().get(1)));
    assertEquals(3, leaderAfterReports(Images.after(image, decision)));
    ClusterImage forbidden =
        image.apply(new ClusterEvent.ConfigsReplaced(EVERY_BROKER, Map.of(UNCLEAN, "true")));
    forbidden = forbidden.apply(new ClusterEvent.ConfigsReplaced(TOPIC, Map.of(UNCLEAN, "false")));
    assertFalse("the setting of the topic counts", first(without(forbidden, 1)).hasLeader());
  }

  @Test
  public void anEligibleReplicasElectionIsCountedButNotRisky() {
    ClusterImage image = image(partition(List.of(), List.of(1), 2, -1));
    Proposal<?> decision = elections.elect(image, ElectionType.PREFERRED, Optional.empty());
    assertEquals(1, first(Images.after(image, decision)).leader());
    assertEquals(List.of(), RiskyElection.among(image, decision.events()));
    assertEquals(1, RiskyElection.eligibleAmong(image, decision.events()));
  }

  @Test
  public void theLastKnownLeadersElectionIsReported() {
    ClusterImage image = image(partition(List.of(), List.of(), 2, -1));
    ClusterImage fenced = image.apply(new BrokerEvent.BrokerStateChanged(2, 102, true, false));
    Proposal<?> decision =
        brokers.heartbeat(
            fenced,
            new BrokerDecisions.Heartbeat(2, 102, Long.MAX_VALUE, false, false, List.of()),
            0);
    assertEquals(2, first(Images.after(fenced, decision)).leader());
    List<RiskyElection> risky = RiskyElection.among(fenced, decision.events());
    assertTrue(risky.get(0).ofLastKnownLeader());
    assertEquals(
        "elections without a loss are not",
        List.of(),
        RiskyElection.among(
            image(Images.partition(1, 2)),
            brokers
                .fence(image(Images.partition(1, 2)), List.of(image.brokers().get(1)))
                .events()));
  }

  @Test
  public void aSoleRunningReplicaNeedsNoComparison() {
    ClusterImage image = without(without(image(partition(List.of(1), List.of(), 1, 1)), 1), 2);

    assertEquals(Errors.NONE, elect(image, ElectionType.UNCLEAN, "t", 0));
  }

  @Test
  public void aRunningReplicaThatNeverReportsDelaysAnUncleanElectionOnlyForAWhile() {
    ClusterImage image =
        without(
            image(partition(List.of(1), List.of(), 1, 1))
                .apply(new ClusterEvent.ConfigsReplaced(TOPIC, Map.of(UNCLEAN, "true"))),
            1);
    long[] nowMs = {0};
    LogEndWaits waits = new LogEndWaits(1_000, 1_000, () -> nowMs[0]);
    waits.onImage(image);

    for (; nowMs[0] <= 3_000; nowMs[0] += 1_000) {
      assertFalse(first(image).hasLeader());
      image = Images.after(image, report(image, 3, 5, waits));
    }

    assertEquals(3, first(image).leader());
  }

  @Test
  public void divergenceFromABaselineThatIsGivenUpDoesNotCount() {
    ClusterImage image = without(image(partition(List.of(), List.of(), -1, -1)), 1);
    LogEnd.Condition intact = LogEnd.Condition.INTACT;
    LogEnds ends =
        new LogEnds(
            Set.of(),
            Map.of(
                1, new LogEnd(0, 1_005, intact, 1_000),
                2, new LogEnd(1, 1_010, intact, 1_000, -1, -1, 1, true),
                3, new LogEnd(0, 100, intact, 100)));
    PartitionRecovery waiting =
        PartitionRecovery.of(first(image), PastLosses.NONE)
            .with(new RecoveryState.AfterPowerLoss(ends, 1, Set.of()));
    image =
        image.apply(
            HiddenConfig.recovery(new TopicIdPartition(Images.topicId("t"), 0))
                .replacedBy(RecoveryCodec.entries(waiting, "t", image)));

    image = Images.after(image, elections.elect(image, ElectionType.UNCLEAN, Optional.empty()));

    assertEquals(2, first(image).leader());
  }

  @Test
  public void anAddedReplicaLeadsIfUncleanElectionsAreEnabled() {
    ClusterImage image =
        without(
            image(Images.partition(1))
                .apply(new ClusterEvent.ConfigsReplaced(TOPIC, Map.of(UNCLEAN, "true"))),
            1);
    List<NewReplicas> move = List.of(new NewReplicas("t", 0, Optional.of(List.of(2))));

    image = Images.after(image, new Reassignments(elections.rules()).alter(image, move, true));

    AtomicLong nowMs = new AtomicLong();
    LogEndWaits waits = new LogEndWaits(1, 1, nowMs::getAndIncrement);
    image = Images.after(image, report(image, 2, 0, waits));
    image = Images.after(image, report(image, 2, 0, waits));

    assertEquals(2, first(image).leader());
    assertEquals(
        "broker 1 may still set its records aside", List.of(2, 1), first(image).replicas());
  }

  @Test
  public void aBrokerThatShutsDownDoesNotProlongTheWaitOfASoleReplica() {
    ClusterImage image = image(partition(List.of(), List.of(1), 1, -1));
    image = image.apply(new BrokerStateChanged(1, image.brokers().get(1).epoch(), false, true));
    image = without(image, 3);
    image = image.apply(new ClusterEvent.ConfigsReplaced(TOPIC, Map.of(UNCLEAN, "true")));
    AtomicLong nowMs = new AtomicLong();
    LogEndWaits waits = new LogEndWaits(120_000, 120_000, nowMs::get);
    waits.onImage(image);
    image = Images.after(image, report(image, 2, 0, waits));
    image = Images.after(image, report(image, 2, 0, waits));
    assertEquals(-1, first(image).leader());

    nowMs.set(3_000);
    assertEquals(2, first(Images.after(image, report(image, 2, 0, waits))).leader());
  }

  /** Broker 3 has the longer log. */
  private int leaderAfterReports(ClusterImage image) {
    LogEndWaits waits = new LogEndWaits(1, 1, () -> 0);
    ClusterImage between = Images.after(image, report(image, 2, 5, waits));
    return first(Images.after(between, report(between, 3, 7, waits))).leader();
  }

  private Proposal<?> report(ClusterImage image, int broker, long end, LogEndWaits waits) {
    LogReport report =
        LogReport.of(
            new TopicIdPartition(Images.topicId("t"), 0),
            first(image).leaderEpoch(),
            new LogEnd(0, end, LogEnd.Condition.INTACT, end));
    return new RecoveryDecisions(elections.rules())
        .report(image, broker, image.brokers().get(broker).epoch(), List.of(report), waits);
  }
}
