package milena.metadata.decision;

import static milena.metadata.Complaints.NO_PEER;
import static milena.metadata.Degradation.WHOLE_BROKER;
import static milena.metadata.decision.DegradationDecisions.RECOVERY_MS;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerEvent.BrokerRegistered;
import milena.metadata.BrokerEvent.BrokerStateChanged;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.Complaints.Stall;
import milena.metadata.Degradation;
import milena.metadata.Degradation.Cause;
import milena.metadata.Degradation.Stage;
import milena.metadata.Images;
import milena.metadata.InSyncChange;
import milena.metadata.MemberEvent.NodePresent;
import milena.metadata.MemberNode;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent.PartitionChanged;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Follows heartbeats through the {@link Diagnosis} and the {@link DegradationDecisions}. */
public class DegradationTest extends JUnitSuite {
  private static final long UNIT_MS = 3_000;
  private static final long STEP_MS = 500;
  private static final int CONTROLLER = 1;
  private static final ElectionRules RULES = new ElectionRules(2, true);

  /** A broker's wait, which is over at {@code toMs}. */
  private record Wait(int broker, Cause cause, int peer, long fromMs, long toMs) {}

  private final Diagnosis diagnosis = new Diagnosis(CONTROLLER, UNIT_MS);
  private Handovers handovers = new Handovers(RULES, true);
  private final List<Wait> waits = new ArrayList<>();
  private final Map<Integer, Long> stuckAtSequence = new HashMap<>();
  private DegradationDecisions decisions = new DegradationDecisions(RULES, RECOVERY_MS);
  private ClusterImage image = cluster(3, Images.partition(2, 3, 1));

  /** The leaders from which each broker gets bytes. */
  private final Map<Integer, List<Integer>> served = new HashMap<>();

  /** Those whose responses are not due yet. */
  private final Map<Integer, List<Integer>> idle = new HashMap<>();

  private Set<Integer> full = Set.of();
  private Set<Integer> silent = Set.of();
  private long nowMs;

  private static ClusterImage cluster(int brokers, PartitionImage partition) {
    return Images.withTopic(Images.brokers(brokers), "t", partition);
  }

  @Test
  public void aFullDiskMovesTheLeaderAndShrinksTheIsrAtOnce() {
    full = Set.of(2);
    pass(STEP_MS);
    assertEquals(Map.of(2, Cause.DISK_FULL), degraded());
    assertPartition(3, List.of(3, 1));
  }

  @Test
  public void aBrokerThatNobodyCanFetchFromIsDegradedWithinFourSeconds() {
    stall(1, Cause.NETWORK, 2, 60_000);
    stall(3, Cause.NETWORK, 2, 60_000);
    pass(2_500);
    assertEquals(Map.of(), degraded());
    pass(1_000);
    assertEquals(Map.of(2, Cause.NETWORK), degraded());
    assertEquals(List.of(1, 3), Degradation.worstOf(image, 2).peers());
  }

  @Test
  public void aBrokerThatAccusesEverybodyIsDegradedItself() {
    image = cluster(100, Images.partition(2, 3, 50));
    IntStream.rangeClosed(1, 20).forEach(peer -> stall(50, Cause.NETWORK, peer, 60_000));
    pass(30_000);
    assertEquals(Map.of(50, Cause.NETWORK), degraded());
  }

  @Test
  public void oneLongPauseDegradesNobodyButTwoShortOnesDo() {
    stall(2, Cause.PAUSES, NO_PEER, 5_000);
    nowMs += 5_000;
    pass(20_000);
    assertEquals(Map.of(), degraded());
    stutter(2, 6_000);
    pass(6_000);
    assertEquals(Map.of(2, Cause.PAUSES), degraded());
  }

  /** With a lossy link, a broker's heartbeats are late just when its followers stall. */
  @Test
  public void aSilentLeaderIsDegradedForItsSecondStallButNotForItsFirst() {
    pass(STEP_MS);
    silent = Set.of(2);
    stall(3, Cause.NETWORK, 2, 3_500);
    pass(4_000);
    assertEquals(Map.of(), degraded());
    stall(3, Cause.NETWORK, 2, 60_000);
    pass(1_500);
    assertEquals(Map.of(2, Cause.NETWORK), degraded());
  }

  @Test
  public void followersWithHungDisksDoNotIncriminateTheirLeader() {
    image = cluster(5, Images.partition(2, 3, 4));
    for (int follower : List.of(3, 4)) {
      stall(follower, Cause.DISK_SLOW, NO_PEER, 60_000);
      stall(follower, Cause.NETWORK, 2, 60_000);
    }
    pass(10_000);
    assertEquals(Map.of(3, Cause.DISK_SLOW, 4, Cause.DISK_SLOW), degraded());
    assertEquals(Set.of(Images.directory(3)), Degradation.of(image, 3).keySet());
    assertEquals("min.insync.replicas remain", 2, partition().isr().size());
    assertEquals(2, partition().leader());
  }

  @Test
  public void fetchesThatOutlastAHungDiskDoNotDegradeTheWholeBroker() {
    stall(2, Cause.DISK_SLOW, NO_PEER, 20_000);
    stall(3, Cause.NETWORK, 2, 21_500);
    pass(25_000);
    assertEquals(Set.of(Images.directory(2)), Degradation.of(image, 2).keySet());
  }

  @Test
  public void aBrokerThatWasPausedIsKnownForItsLinksOnceTheyFail() {
    stutter(2, 6_000);
    pass(6_000);
    long sinceMs = Degradation.worstOf(image, 2).sinceMs();
    stall(3, Cause.NETWORK, 2, 60_000);
    pass(10_000);
    assertEquals(
        new Degradation(Stage.DEGRADED, Cause.NETWORK, sinceMs, 0, List.of(3)),
        Degradation.worstOf(image, 2));
  }

  @Test
  public void nobodyIsDegradedWhileAllStallEvenIfOneStallsMost() {
    stutter(2, 60_000);
    for (long fromMs = 0; fromMs < 60_000; fromMs += 2_000) {
      waits.add(new Wait(1, Cause.PAUSES, NO_PEER, fromMs, fromMs + 1_000));
      waits.add(new Wait(3, Cause.PAUSES, NO_PEER, fromMs, fromMs + 1_000));
    }
    pass(60_000);
    assertEquals(Map.of(), degraded());
    assertTrue(diagnosis.diagnose(image, nowMs).isWidespread());
  }

  @Test
  public void halfOfTheBrokersAreNeverDegraded() {
    for (int brokers = 1; brokers <= 7; brokers++) {
      image = cluster(brokers, Images.partition(1));
      full = Set.of(1, 2, 3, 4, 5, 6, 7);
      pass(60_000);
      assertEquals("of " + brokers, (brokers - 1) / 2, degraded().size());
      assertPartition(1, List.of(1));
    }
  }

  @Test
  public void theWrongEndOfALinkMakesWayForTheRightOneAndNeedsNoProbation() {
    image = cluster(3, Images.partition(2, 1, 3));
    stall(3, Cause.NETWORK, 2, 60_000);
    pass(4_000);
    assertEquals(Map.of(2, Cause.NETWORK), degraded());
    stall(3, Cause.NETWORK, 1, 60_000);
    pass(4_000);
    assertEquals(Map.of(3, Cause.NETWORK), degraded());
    assertEquals(Map.of(), Degradation.of(image, 2));
  }

  @Test
  public void aLeaderThatServesAnotherFollowerOnTimeIsCleared() {
    image = cluster(5, Images.partition(2, 3, 4, 5));
    served.put(5, List.of(2));
    stall(3, Cause.NETWORK, 2, 60_000);
    stall(4, Cause.NETWORK, 2, 60_000);
    pass(30_000);
    assertEquals(Map.of(3, Cause.NETWORK, 4, Cause.NETWORK), degraded());
    assertEquals(0, partition().leaderEpoch());
  }

  @Test
  public void oneFollowerCannotClearALeaderThatMostBrokersAccuse() {
    image = cluster(5, Images.partition(2, 5, 1, 3, 4));
    served.put(5, List.of(2));
    List.of(1, 3, 4).forEach(follower -> stall(follower, Cause.NETWORK, 2, 60_000));
    pass(4_000);
    assertEquals(Map.of(2, Cause.NETWORK), degraded());
    assertEquals(5, partition().leader());
  }

  /** It would never learn that its follower has left the ISR. */
  @Test
  public void aLeaderThatGetsNoMetadataIsBlamedForItsStalledLink() {
    stuckAtSequence.put(2, image.lastSequence());
    served.put(1, List.of(2));
    stall(3, Cause.NETWORK, 2, 60_000);
    pass(8_000);
    assertEquals(Map.of(2, Cause.NETWORK), degraded());
    assertEquals(1, partition().leader());
  }

  @Test
  public void aLeaderIsNotBlamedBeforeTheFetchOfItsIdleFollowerIsDue() {
    idle.put(1, List.of(2));
    stall(3, Cause.NETWORK, 2, 60_000);
    pass(4_500);
    assertEquals(Map.of(), degraded());
    idle.clear();
    served.put(1, List.of(2));
    pass(STEP_MS);
    assertEquals(Map.of(3, Cause.NETWORK), degraded());
  }

  @Test
  public void stallsWithAnEarlierIncarnationDegradeNobody() {
    for (int peer : List.of(1, 3)) {
      stall(2, Cause.NETWORK, peer, 12_000);
      stall(peer, Cause.NETWORK, 2, 12_000);
      image = image.apply(new BrokerStateChanged(peer, 100 + peer, true, false));
    }
    pass(10_000);
    for (int peer : List.of(1, 3)) {
      fenceBriefly(peer);
      image = image.apply(new BrokerStateChanged(peer, 100 + peer, false, false));
    }
    pass(2_000);
    assertEquals(
        List.of(),
        diagnosis.diagnose(image, nowMs).findings().stream()
            .filter(Diagnosis.Finding::isConfirmed)
            .toList());
    pass(10_000);
    assertEquals(Map.of(), Degradation.of(image, 2));
  }

  @Test
  public void probationDoesNotBeginWhileAHungDiskKeepsItsBrokerFenced() {
    image = image.apply(new NodePresent(new MemberNode(2, "localhost", 2, 2, true)));
    stall(2, Cause.DISK_SLOW, NO_PEER, 60_000);
    pass(9_000);
    image = image.apply(new BrokerStateChanged(2, 102, true, false));
    pass(60_000);
    assertEquals(Map.of(2, Cause.DISK_SLOW), degraded());
    image = image.apply(new BrokerStateChanged(2, 102, false, false));
    pass(RECOVERY_MS);
    assertEquals(Stage.PROBATION, Degradation.worstOf(image, 2).stage());
  }

  @Test
  public void aStoppedBrokerHasNoEvidenceAndTakesNoPlace() {
    image = cluster(4, Images.partition(2, 3, 1));
    full = Set.of(4);
    pass(STEP_MS);
    image = image.apply(new BrokerStateChanged(4, 104, true, false));
    stall(3, Cause.DISK_SLOW, NO_PEER, 60_000);
    pass(3_500);
    assertEquals(Cause.DISK_SLOW, degraded().get(3));
    demote(4, false);
    pass(1_000);
    assertEquals(Set.of(3), degraded().keySet());
  }

  @Test
  public void theLastReplicaOutsideTheLeadersRackStaysInTheIsr() {
    for (BrokerImage each : image.brokers().values()) {
      Optional<String> rack = Optional.of(each.id() == 3 ? "b" : "a");
      image =
          image.apply(
              new BrokerRegistered(
                  new BrokerImage(
                      each.id(),
                      each.epoch(),
                      each.incarnation(),
                      each.listeners(),
                      rack,
                      each.directories(),
                      false,
                      false)));
    }
    served.put(1, List.of(2));
    stall(3, Cause.NETWORK, 2, 60_000);
    pass(10_000);
    assertEquals(Map.of(3, Cause.NETWORK), degraded());
    assertPartition(2, List.of(2, 3, 1));
  }

  @Test
  public void aPauseDoesNotExtendAProbationButARelapseSoonAfterItCounts() {
    full = Set.of(2);
    pass(STEP_MS);
    full = Set.of();
    pass(RECOVERY_MS + 10_000);
    stall(2, Cause.PAUSES, NO_PEER, 2_000);
    pass(10_000);
    assertEquals(Map.of(), Degradation.of(image, 2));
    full = Set.of(2);
    pass(STEP_MS);
    assertEquals(1, Degradation.worstOf(image, 2).relapses());
  }

  @Test
  public void aPauseAndTheStalledLinksThatOutlastItAreOneHiccup() {
    stall(2, Cause.PAUSES, NO_PEER, 2_500);
    stall(1, Cause.NETWORK, 2, 3_500);
    stall(3, Cause.NETWORK, 2, 3_500);
    pass(10_000);
    assertEquals(Map.of(), Degradation.of(image, 2));
  }

  @Test
  public void twoBrokersThatFailInTurnStopMovingLeadership() {
    for (int turn = 0; turn < 20; turn++) {
      full = Set.of(2 + turn % 2);
      pass(4_000);
    }
    assertEquals(1, degraded().size());
    assertTrue(partition().toString(), partition().leaderEpoch() <= 3);
  }

  /** A slow replica still has every record, which the loss of the other would otherwise take. */
  @Test
  public void pausesAndASlowDiskLeaveTwoReplicasInSync() {
    use(new ElectionRules(1, false));
    image = cluster(3, Images.partition(2, 3));
    stutter(2, 6_000);
    pass(6_000);
    assertEquals(Map.of(2, Cause.PAUSES), degraded());
    assertPartition(3, List.of(2, 3));
    pass(400_000);
    stall(3, Cause.DISK_SLOW, NO_PEER, 10_000);
    pass(6_000);
    assertEquals(Map.of(3, Cause.DISK_SLOW), degraded());
    assertPartition(2, List.of(2, 3));
  }

  @Test
  public void complaintsOfPeersLeaveTwoReplicasInSync() {
    use(new ElectionRules(1, false));
    image = cluster(3, Images.partition(2, 3));
    stall(3, Cause.NETWORK, 2, 60_000);
    pass(4_000);
    assertPartition(3, List.of(2, 3));
    full = Set.of(2);
    pass(STEP_MS);
    assertPartition(3, List.of(3));
  }

  /** Its replacement would truncate the records that it alone has acknowledged with acks=1. */
  @Test
  public void aLoneLeaderIsNeverReplacedByAnEligibleReplica() {
    image = cluster(3, ledAloneBy2(List.of(1)));
    stall(2, Cause.DISK_SLOW, NO_PEER, 60_000);
    pass(30_000);
    assertEquals(Map.of(2, Cause.DISK_SLOW), degraded());
    assertPartition(2, List.of(2));
  }

  @Test
  public void theBadLinkOfAFollowerThatDelaysNoWriteDegradesNobody() {
    image = cluster(3, ledAloneBy2(List.of(3)));
    stall(3, Cause.NETWORK, 2, 60_000);
    pass(30_000);
    assertEquals(Map.of(), degraded());
  }

  private static PartitionImage ledAloneBy2(List<Integer> elr) {
    PartitionImage all = Images.partition(2, 3, 1);
    return new PartitionImage(all.replicas(), all.directories(), List.of(2), elr, 2, 0, 0);
  }

  /** The leader rejects writes while the ELR has a member. */
  @Test
  public void aNewControllerWithALowerMinInSyncEmptiesTheElr() {
    image = cluster(3, ledAloneBy2(List.of(1)));
    assertEquals(List.of(), new ElectionDecisions(RULES).electMissing(image).events());
    ElectionDecisions lower = new ElectionDecisions(new ElectionRules(1, false));
    image = Images.after(image, lower.electMissing(image));
    assertEquals(List.of(), partition().elr());
  }

  @Test
  public void aDemotionHidesNoFaultAndOutlastsIt() {
    stutter(2, 10_000);
    pass(6_000);
    demote(2, true);
    assertEquals(Cause.PAUSES, Degradation.of(image, 2, null).cause());
    pass(400_000);
    assertEquals(Map.of(2, Cause.OPERATOR), degraded());
  }

  @Test
  public void eachRelapseDoublesTheWaitAndProbationEndsByItself() {
    for (long waitMs : List.of(9_000L, 18_000L, 36_000L)) {
      full = Set.of(2);
      pass(STEP_MS);
      full = Set.of();
      pass(waitMs - STEP_MS);
      assertEquals(Stage.DEGRADED, Degradation.worstOf(image, 2).stage());
      pass(STEP_MS);
      assertEquals(Stage.PROBATION, Degradation.worstOf(image, 2).stage());
    }
    image = image.apply(new PartitionChanged(id(), partition().ledBy(3, List.of(3, 1, 2))));
    pass(STEP_MS);
    assertEquals(3, partition().leader());
    pass(300_000);
    assertEquals(Map.of(), Degradation.of(image, 2));
    assertEquals(2, partition().leader());
  }

  @Test
  public void aSecondFencingWithinAMinuteDegrades() {
    for (long gapMs : List.of(61_000L, 61_000L, 20_000L)) {
      assertEquals(Map.of(), degraded());
      pass(gapMs);
      fenceBriefly(3);
      pass(2_000);
    }
    assertEquals(Map.of(3, Cause.CONTROLLER), degraded());
  }

  @Test
  public void aFencingCountsEvenIfThisControllerHadNotHeardTheBroker() {
    diagnosis.diagnose(image, nowMs);
    fenceBriefly(3);
    pass(10_000);
    fenceBriefly(3);
    pass(STEP_MS);
    assertEquals(Map.of(3, Cause.CONTROLLER), degraded());
  }

  @Test
  public void onlyACurrentReportShowsThatABrokerServes() {
    served.put(3, List.of(2));
    pass(STEP_MS);
    assertTrue(diagnosis.isServing(2, nowMs));
    assertFalse(diagnosis.isServing(2, nowMs + UNIT_MS));
    stall(3, Cause.NETWORK, 2, 60_000);
    pass(STEP_MS);
    assertFalse(diagnosis.isServing(2, nowMs));
  }

  @Test
  public void metadataThatIsStuckDegradesOneBrokerButNotAll() {
    List.of(2, 3).forEach(broker -> stuckAtSequence.put(broker, 1L));
    pass(10_000);
    assertEquals(Map.of(), degraded());
    stuckAtSequence.remove(2);
    pass(2_000);
    assertEquals(Map.of(3, Cause.CONTROLLER), degraded());
  }

  @Test
  public void stallsWithAFencedBrokerDegradeNobody() {
    image = image.apply(new BrokerStateChanged(2, 102, true, false));
    stall(2, Cause.NETWORK, 3, 60_000);
    pass(10_000);
    assertEquals(Map.of(), degraded());
  }

  @Test
  public void aDemotionLastsUntilThePromotionEvenIfDegradationIsOff() {
    assertEquals(Errors.NONE, demote(2, true));
    assertPartition(3, List.of(3, 1));
    pass(600_000);
    image = image.applyAll(decisions.endAutomatic(image));
    assertEquals(Map.of(2, Cause.OPERATOR), degraded());
    assertEquals(Errors.NONE, demote(3, true));
    assertPartition(1, List.of(3, 1));
    assertEquals(Errors.INVALID_REQUEST, demote(1, true));
    assertEquals(Errors.BROKER_ID_NOT_REGISTERED, demote(9, false));
    assertEquals(Errors.NONE, demote(2, false));
    assertEquals(Set.of(3), degraded().keySet());
  }

  @Test
  public void aDemotedReplicaIsNeededBeforeADegradedOne() {
    demote(2, true);
    full = Set.of(3);
    pass(STEP_MS);
    var replicas = Degradation.ofReplicas(image, partition());
    assertFalse(Degradation.excludes(2, List.of(1, 3), 2, replicas, image::rackOf));
    assertTrue(Degradation.excludes(3, List.of(1, 2, 3), 2, replicas, image::rackOf));
  }

  @Test
  public void aFollowerThatCatchesUpReplacesADegradedLeaderInACleanElection() {
    ElectionRules rules = new ElectionRules(1, true);
    use(rules);
    image = Images.after(image, alterIsr(rules, 2));
    full = Set.of(2);
    pass(STEP_MS);
    assertPartition(2, List.of(2));

    var joined = alterIsr(rules, 2, 3);
    assertEquals(List.of(), RiskyElection.among(image, joined.events()));
    image = Images.after(image, joined);
    handOver();
    assertPartition(3, List.of(3));
  }

  private Proposal<?> alterIsr(ElectionRules rules, int... isr) {
    var members = IntStream.of(isr).mapToObj(id -> new InSyncChange.Member(id, -1)).toList();
    var change =
        new InSyncChange(id(), partition().leaderEpoch(), partition().partitionEpoch(), members);
    return new InSyncDecisions(rules).alter(image, isr[0], 100 + isr[0], List.of(change));
  }

  private void use(ElectionRules rules) {
    decisions = new DegradationDecisions(rules, RECOVERY_MS);
    handovers = new Handovers(rules, true);
  }

  private Errors demote(int broker, boolean isDemoted) {
    var proposal = decisions.demote(image, broker, isDemoted, nowMs);
    image = Images.after(image, proposal);
    handOver();
    return proposal.reply().toError();
  }

  private void fenceBriefly(int broker) {
    ClusterImage fenced = image.apply(new BrokerStateChanged(broker, 100 + broker, true, false));
    diagnosis.heard(fenced, broker, fenced.lastSequence(), Complaints.NONE, nowMs);
  }

  private void stall(int broker, Cause cause, int peer, long ms) {
    waits.add(new Wait(broker, cause, peer, nowMs, nowMs + ms));
  }

  private void stutter(int broker, long ms) {
    for (long fromMs = nowMs; fromMs < nowMs + ms; fromMs += 2_500) {
      waits.add(new Wait(broker, Cause.PAUSES, NO_PEER, fromMs, fromMs + 2_000));
    }
  }

  private void pass(long ms) {
    for (long endMs = nowMs + ms; nowMs < endMs; ) {
      nowMs += STEP_MS;
      for (int broker : image.brokers().keySet()) {
        if (image.brokers().get(broker).fenced() || silent.contains(broker)) {
          continue;
        }
        long applied = stuckAtSequence.getOrDefault(broker, image.lastSequence());
        diagnosis.heard(image, broker, applied, complaints(broker), nowMs);
      }
      var events = decisions.decide(image, diagnosis.diagnose(image, nowMs), nowMs, nowMs);
      assertEquals(List.of(), RiskyElection.among(image, events));
      image = image.applyAll(events);
      handOver();
    }
  }

  private void handOver() {
    image = Images.after(image, WillingLeaders.handOver(handovers, image));
  }

  /** A process can report a pause only afterwards. */
  private Complaints complaints(int broker) {
    return new Complaints(
        full.contains(broker) ? List.of(Images.directory(broker)) : List.of(),
        waits.stream()
            .filter(
                each ->
                    each.broker == broker
                        && nowMs >= (each.cause == Cause.PAUSES ? each.toMs : each.fromMs))
            .map(
                each ->
                    new Stall(
                        each.cause,
                        each.peer,
                        each.cause == Cause.DISK_SLOW ? Images.directory(broker) : WHOLE_BROKER,
                        nowMs - each.fromMs,
                        nowMs - each.toMs,
                        each.cause == Cause.DISK_SLOW))
            .toList(),
        served.getOrDefault(broker, List.of()),
        idle.getOrDefault(broker, List.of()));
  }

  private Map<Integer, Cause> degraded() {
    Map<Integer, Cause> causes = new TreeMap<>();
    for (int broker : image.brokers().keySet()) {
      Optional.of(Degradation.worstOf(image, broker))
          .filter(Degradation::isInForce)
          .ifPresent(each -> causes.put(broker, each.cause()));
    }
    return causes;
  }

  private static TopicIdPartition id() {
    return new TopicIdPartition(Images.topicId("t"), 0);
  }

  private PartitionImage partition() {
    return image.partition(id());
  }

  private void assertPartition(int leader, List<Integer> isr) {
    assertEquals(leader + " " + isr, partition().leader() + " " + partition().isr());
  }
}
