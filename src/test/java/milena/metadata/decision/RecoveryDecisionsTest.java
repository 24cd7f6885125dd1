package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.log.segment.LeaderEpochs;
import milena.metadata.AssignedReplica;
import milena.metadata.BrokerIdentity;
import milena.metadata.ClusterImage;
import milena.metadata.DirectoryHistory;
import milena.metadata.FormatVersion;
import milena.metadata.HiddenConfig;
import milena.metadata.Images;
import milena.metadata.MemberNode;
import milena.metadata.NewReplicas;
import milena.metadata.PartitionImage;
import milena.metadata.PreviousStop;
import milena.metadata.RecoveryEntries;
import milena.metadata.TopicEvent;
import milena.metadata.decision.BrokerDecisions.Heartbeat;
import milena.metadata.recovery.LogEnd;
import milena.metadata.recovery.LogEnd.Condition;
import milena.metadata.recovery.LogFacts;
import milena.metadata.recovery.LogReport;
import milena.metadata.recovery.PartitionRecovery;
import milena.metadata.recovery.RecoveryCodec;
import milena.metadata.recovery.RecoveryState.AfterPowerLoss;
import milena.metadata.recovery.ReplicaEvidence;
import milena.metadata.recovery.ReplicaReport;
import milena.metadata.recovery.ReplicaReport.Claim;
import milena.metadata.recovery.ReplicaReport.Scan;
import milena.metadata.recovery.ReplicaState;
import milena.metadata.recovery.Truncation.Verdict;
import milena.metadata.recovery.TruncationRules;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Who leads, and what followers keep, after replicas have lost records. */
public class RecoveryDecisionsTest extends JUnitSuite {
  private static final String TOPIC = Topic.TRANSACTION_STATE_TOPIC_NAME;
  private static final TopicIdPartition ID = new TopicIdPartition(Images.topicId(TOPIC), 0);

  private static final long SESSION_MS = 3_000;

  private long nowMs;
  private LogEndWaits waits = new LogEndWaits(SESSION_MS, SESSION_MS, () -> nowMs);
  private ElectionRules rules = new ElectionRules(1, false);
  private ClusterImage image =
      Images.withTopic(Images.brokers(3), TOPIC, Images.partition(1, 2, 3));

  @Test
  public void aRestoredLastLeaderWaitsForAllLogEndsAndTheLongestLeads() {
    stop(3, 2, 1);
    restart(1, Images.directory(1), 50);
    report(1, end(0, 5, 5));
    unfence(2);
    report(2, end(0, 7, 7));
    assertFalse(partition().hasLeader());

    unfence(3);
    report(3, end(0, 10, 9));

    assertEquals(3, partition().leader());
    assertTrue("nobody knows how far 1 had come", evidence(3).isElectedWithLoss());
  }

  @Test
  public void aRunOfAReleaseWithoutRunMarksIsNoRestoredSnapshot() {
    stop(3, 2, 1);
    long uid = 100;
    for (int version :
        List.of(FormatVersion.WITH_DATA_CHECKS - 1, FormatVersion.LATEST, FormatVersion.LATEST)) {
      MemberNode run = new MemberNode(1, "host", 9093, uid++, true);
      image =
          Images.after(
              image, MembershipDecisions.announce(image, run, version, NodeSessions.Claim.GRANTED));
    }
    restart(1, Images.directory(1), 50);
    assertEquals(1, partition().leader());
    assertFalse(evidence(1).isElectedWithLoss());
  }

  @Test
  public void anUncleanElectionTakesTheLongestReportedLog() {
    stop(3, 2, 1);
    restart(1, Images.directory(1), 50);
    report(1, end(0, 5, 5));
    unfence(2);
    report(2, end(0, 7, 7));

    electUncleanly();

    assertEquals(2, partition().leader());
    assertEquals(Verdict.SET_ASIDE_AS_LOST, verdict(evidence(3), 7, 0, 9, 7));
    assertEquals(Verdict.SET_ASIDE_AS_LOST, verdict(evidence(3), 7, 0, 0, 7));
    image = image.apply(new TopicEvent.TopicDeleted(ID.topicId()));
    assertEquals(RecoveryEntries.NONE, RecoveryEntries.of(image, ID));
  }

  @Test
  public void aNewDirectoryIdCountsOnlyIfTheLastIncarnationUsedTheDirectory() {
    stop(3, 2, 1);
    ClusterImage stopped = image;
    restart(1, new Uuid(8, 8), 50);
    assertFalse(partition().hasLeader());

    image = stopped;
    restart(1, new Uuid(8, 8), 101);
    assertEquals(1, partition().leader());
    assertFalse(evidence(1).isElectedWithLoss());
  }

  @Test
  public void aDiskThatReturnsInPlaceOfItsSubstituteReportsTheLoss() {
    image = Images.withTopic(Images.brokers(3), TOPIC, Images.partition(1));
    stop(1);
    Uuid returned = new Uuid(8, 8);
    restart(1, returned, 50);
    apply(
        new DirectoryDecisions(rules)
            .assign(
                image,
                1,
                image.brokers().get(1).epoch(),
                List.of(new AssignedReplica(ID, returned))));

    assertEquals(1, partition().leader());
    assertTrue(evidence(1).isElectedWithLoss());
  }

  @Test
  public void consumersPastAnUnverifiedLogWaitOnlyWhileAFollowerCanRestoreIt() {
    stop(3, 2);
    unfence(2);
    assertFalse(awaitsVerification());
    stop(2, 1);
    unfence(1);
    assertFalse(awaitsVerification());
    unfence(2);
    assertTrue(awaitsVerification());
  }

  @Test
  public void consumersAlsoWaitForAStoppedFollowerWithoutWhichNothingIsCommitted() {
    rules = new ElectionRules(2, false);
    stop(3, 2, 1);
    unfence(1);
    assertTrue(awaitsVerification());
  }

  @Test
  public void aPlainFailoverTruncatesUncommittedRecordsWithoutTheController() {
    stop(1);
    assertEquals(Verdict.DELETE, verdict(evidence(1), 7, 0, 7, 7));
    assertEquals(Verdict.DELETE, verdict(evidence(3), 7, 0, 5, 7));
    assertEquals(Verdict.KEEP, verdict(evidence(3), 7, 0, 8, 7));
    assertEquals(Verdict.KEEP_IN_DOUBT, verdict(olderCopy(3), 7, 0, 8, 7));
    assertEquals(Verdict.SET_ASIDE_AS_LOST, verdict(olderCopy(3), 7, 0, 8, 8));
  }

  @Test
  public void aFollowerTakesOverUnlessTheLeaderHasOtherRecords() {
    stop(3, 2, 1);
    unfence(1);
    unfence(2);
    assertEquals(Verdict.KEEP, verdict(evidence(2), 5, 0, 8, 5));
    unfence(3);
    report(2, Claim.CERTAIN);
    report(2, end(0, 10, 8));
    report(3, end(0, 2, 2));
    ClusterImage comparing = image;

    report(1, end(0, 5, 5));
    assertEquals(2, partition().leader());
    assertFalse(evidence(2).isElectedWithLoss());

    image = comparing;
    report(1, end(2, 6, 5));
    assertEquals(1, partition().leader());
    assertTrue(evidence(1).isElectedWithLoss());
    assertEquals(Verdict.SET_ASIDE_AS_LOST, verdict(evidence(2), 5, 0, 8, 5));
  }

  @Test
  public void aLeadersUncommittedRecordsAreNotHeldAgainstAnotherEligibleReplica() {
    rules = new ElectionRules(2, false);
    stop(3, 2, 1);
    unfence(1);
    stop(1);
    unfence(2);
    assertEquals(Verdict.SET_ASIDE_AS_UNCOMMITTED, verdict(evidence(1), 5, 0, 5, 8));
  }

  @Test
  public void aTopicThatAllowsUncleanElectionsDoesNotWaitForStoppedBrokers() {
    rules = new ElectionRules(1, true);
    stop(3, 2, 1);
    unfence(1);
    report(1, new LogEnd(0, 5, Condition.SHORTENED, 8));

    assertEquals(1, partition().leader());
    assertTrue(evidence(1).mayLeadIncomplete());
  }

  @Test
  public void anUncommittedTailDoesNotDisplaceWhatTheLeaderHasAcknowledgedSince() {
    rules = new ElectionRules(2, false);
    stop(3, 1, 2);
    unfence(2);
    unfence(1);
    unfence(3);
    assertTrue(partition().elr().contains(1));
    report(1, Claim.IN_DOUBT);
    report(1, end(0, 6, 5));
    report(3, end(0, 2, 2));
    ClusterImage comparing = image;

    report(2, end(3, 1000, 5)); // written with acks=1
    assertEquals(2, partition().leader());
    assertFalse(verdict(evidence(1), 5, 0, 5, 5).keeps());

    image = comparing;
    report(2, end(0, 5, 5));
    assertEquals(1, partition().leader());
  }

  @Test
  public void aDamagedLeaderStaysUntilAnotherReplicaIsVerified() {
    report(2, Scan.INTACT); // too early to count
    report(1, Scan.DAMAGED);
    assertLed(1, 1, 2, 3);
    assertFalse(evidence(1).mayRefetch());
    assertTrue(evidence(2).mustReport(Scan.INTACT) && evidence(3).mustReport(Scan.INTACT));

    report(3, Scan.INTACT);

    assertLed(3, 2, 3);
    assertTrue(evidence(1).mayRefetch());
    assertFalse(
        evidence(2).mayRefetch()
            || evidence(2).mustReport(Scan.INTACT)
            || evidence(3).mustReport(Scan.INTACT));
    stop(3);
    assertFalse("its new leader is not verified", evidence(1).mayRefetch());
  }

  @Test
  public void aDamagedFollowerLeavesTheIsrOnlyUnderAVerifiedLeader() {
    int epoch = partition().leaderEpoch();
    report(2, Scan.DAMAGED);
    report(3, Scan.INTACT);
    assertLed(1, 1, 2, 3);

    report(1, Scan.INTACT);

    assertLed(1, 1, 3);
    assertEquals(epoch + 1, partition().leaderEpoch());
    assertTrue(evidence(2).mayRefetch());
  }

  @Test
  public void damagedReplicasLeaveTheIsrOneAtATime() {
    report(1, Scan.DAMAGED);
    report(2, Scan.DAMAGED);
    report(3, Scan.INTACT);
    report(3, Scan.INTACT);

    assertLed(3, 2, 3);
    assertFalse(evidence(2).mayRefetch());
  }

  @Test
  public void whileAReplicaIsDownADamagedLeaderOnlyHandsOver() {
    stop(3);
    report(1, Scan.DAMAGED);
    report(2, Scan.INTACT);

    assertLed(2, 1, 2);
    assertFalse(evidence(1).mayRefetch() || evidence(2).mustReport(Scan.INTACT));
  }

  @Test
  public void aReplicaWhoseDamageIsGoneWithdrawsItsReport() {
    report(1, Scan.DAMAGED);
    report(1, Scan.INTACT);
    report(2, Scan.INTACT);

    assertLed(1, 1, 2, 3);
    assertEquals(RecoveryEntries.NONE, RecoveryEntries.of(image, ID));
  }

  @Test
  public void afterAPowerLossARunningReplicaGetsMoreTimeThanAStoppedOne() {
    losePowerAndRestart(1, 2);
    report(1, end(0, 5, 5));
    nowMs += AfterPowerLoss.INTERVALS_FOR_STOPPED_BROKER * SESSION_MS;
    report(1, end(0, 5, 5));
    assertFalse("broker 2 is recovering its log", partition().hasLeader());
    ClusterImage waiting = image;

    report(2, end(0, 7, 5));
    assertEquals(2, partition().leader());
    assertEquals(Verdict.KEEP_IN_DOUBT, verdict(evidence(3), 7, 0, 7, 7));
    assertEquals(Verdict.SET_ASIDE_AS_LOST, verdict(evidence(3), 7, 0, 9, 8));

    image = waiting;
    report(1, end(0, 5, 5));
    nowMs += AfterPowerLoss.INTERVALS_FOR_RUNNING_BROKER * SESSION_MS;
    report(1, end(0, 5, 5));
    assertEquals(1, partition().leader());
  }

  @Test
  public void aReplicaThatFailedWithTheControllerIsAwaitedIfCommittedRecordsAreMissing() {
    waits.onImage(image);
    losePowerAndRestart(1, 2);
    report(1, end(0, 5, 5));
    nowMs += AfterPowerLoss.INTERVALS_FOR_STOPPED_BROKER * SESSION_MS;
    report(2, end(0, 5, 9));
    assertFalse("broker 3 may have offsets 5 to 8", partition().hasLeader());

    waits = new LogEndWaits(SESSION_MS, SESSION_MS, () -> nowMs);
    waits.onImage(image);
    report(1, end(0, 5, 5));
    nowMs += AfterPowerLoss.INTERVALS_FOR_STOPPED_BROKER * SESSION_MS;
    report(1, end(0, 5, 5));
    assertFalse("the next controller waits too", partition().hasLeader());

    nowMs += AfterPowerLoss.INTERVALS_FOR_RUNNING_BROKER * SESSION_MS;
    report(1, end(0, 5, 5));
    assertEquals(1, partition().leader());
  }

  @Test
  public void aControllerThatSurvivesALongPowerLossAwaitsOnlyBrokersThatFailedWithTheLeader() {
    for (long failedEarlierMs : List.of(SESSION_MS, 2 * SESSION_MS)) {
      image = Images.withTopic(Images.brokers(3), TOPIC, Images.partition(1, 2, 3));
      waits = new LogEndWaits(SESSION_MS, SESSION_MS, () -> nowMs);
      stopBesideController(3);
      nowMs += failedEarlierMs;
      stopBesideController(2, 1);
      nowMs += TimeUnit.HOURS.toMillis(1);
      waits.onImage(image);
      losePowerAndRestart(1, 2);
      waits.onImage(image);

      report(1, end(0, 5, 5));
      nowMs += AfterPowerLoss.INTERVALS_FOR_STOPPED_BROKER * SESSION_MS;
      report(2, end(0, 5, 9));

      assertEquals(failedEarlierMs > SESSION_MS, partition().hasLeader());
    }
  }

  @Test
  public void aRestoredSurvivorDoesNotWaitForTheBrokersThatARecoveryGaveUp() {
    stop(3, 2, 1);
    PartitionRecovery recovered = RecoveryCodec.read(image, ID).givingUp(List.of(2, 3));
    image =
        image.apply(
            HiddenConfig.recovery(ID).replacedBy(RecoveryCodec.entries(recovered, TOPIC, image)));
    restart(1, Images.directory(1), 50);
    ClusterImage waiting = image;

    report(1, end(0, 5, 5));
    assertEquals(1, partition().leader());
    assertTrue(evidence(1).isElectedWithLoss());
    assertEquals(Verdict.SET_ASIDE_AS_LOST, verdict(evidence(3), 5, 0, 5, 7));

    image = waiting;
    restart(3, Images.directory(3), -1);
    report(1, end(0, 5, 5));
    assertFalse("broker 3 has returned after all", partition().hasLeader());
    report(3, end(0, 9, 9));
    assertEquals(3, partition().leader());
  }

  @Test
  public void aReplicaThatWasDownBeforeAPowerLossIsNotAwaited() {
    losePowerAndRestart(1, 2);
    waits.onImage(image);
    report(1, end(0, 5, 5));
    nowMs += AfterPowerLoss.INTERVALS_FOR_STOPPED_BROKER * SESSION_MS;
    report(2, end(0, 5, 9));
    assertEquals(1, partition().leader());
    assertEquals(
        List.of(partition().leaderEpoch()),
        RecoveryCodec.losses(image, ID).settled().riskyEpochs());
  }

  @Test
  public void afterAPowerLossALaterEpochWinsOnlyIfItContinuesTheLastLeadersLog() {
    losePowerAndRestart(1, 2);
    LeaderEpochs common = LeaderEpochs.EMPTY.with(0, 0);
    LogFacts continued = new LogFacts(common.with(1, 10), 12, -1, 5, 0, -1);
    assertEquals(Optional.empty(), evidence(2).logEnd(continued));

    report(1, end(0, 10, 5));
    assertEquals(Optional.of(end(1, 12, 5)), evidence(2).logEnd(continued));
    report(2, evidence(2).logEnd(new LogFacts(common.with(1, 8), 12, -1, 5, 0, -1)).orElseThrow());
    unfence(3);
    ClusterImage waiting = image;
    report(3, end(0, 6, 5));
    assertEquals(1, partition().leader());

    image = waiting;
    report(3, end(1, 9, 9));
    assertEquals("broker 3 knows that epoch 1 is committed", 2, partition().leader());
  }

  @Test
  public void aLogThatContinuesCommittedRecordsWinsAlthoughTheBaselinesTruncationWasUndone() {
    losePowerAndRestart(1, 2);
    unfence(3);
    report(1, end(0, 10, 5));
    LeaderEpochs common = LeaderEpochs.EMPTY.with(0, 0);
    LogFacts committed = new LogFacts(common.with(1, 8), 12, -1, 9, 0, -1);
    ClusterImage waiting = image;

    LogFacts continued = new LogFacts(committed.epochs().with(2, 13), 15, -1, 5, 0, -1);
    report(2, evidence(2).logEnd(continued).orElseThrow());
    report(3, evidence(3).logEnd(committed).orElseThrow());
    assertEquals(2, partition().leader());

    image = waiting;
    LogFacts other = new LogFacts(common.with(2, 8), 15, -1, 5, 0, -1);
    report(2, evidence(2).logEnd(other).orElseThrow());
    report(3, evidence(3).logEnd(committed).orElseThrow());
    assertEquals("broker 2 lacks the committed epoch 1", 3, partition().leader());
  }

  @Test
  public void aReassignmentRemovesNoReplicaWhileTheLogsAreCompared() {
    image = Images.withTopic(Images.brokers(3), TOPIC, Images.partition(1));
    reassign(Optional.of(List.of(2)));
    stop(2, 1);
    restart(1, Images.directory(1), 50);
    assertFalse("broker 2 may have the only copy of some records", partition().hasLeader());

    assertEquals(Errors.INVALID_REPLICA_ASSIGNMENT, reassign(Optional.empty()));
    assertEquals(Errors.NONE, reassign(Optional.of(List.of(3))));
    assertTrue(partition().replicas().contains(2));
  }

  /** Cancels the reassignment if there are no brokers. */
  private Errors reassign(Optional<List<Integer>> brokers) {
    List<NewReplicas> wanted = List.of(new NewReplicas(TOPIC, 0, brokers));
    Proposal<List<Outcome>> proposal = new Reassignments(rules).alter(image, wanted, true);
    apply(proposal);
    return proposal.reply().get(0).toError();
  }

  /** Broker 1 has led last. */
  private void losePowerAndRestart(int... brokers) {
    stop(3, 2, 1);
    for (int broker : brokers) {
      restart(broker, Images.directory(broker), -1, PreviousStop.LOSSY);
    }
  }

  private void assertLed(int leader, Integer... isr) {
    assertEquals(leader, partition().leader());
    assertEquals(List.of(isr), partition().isr());
    assertEquals(List.of(), partition().elr());
  }

  private PartitionImage partition() {
    return image.partition(ID);
  }

  private ReplicaEvidence evidence(int broker) {
    return new ReplicaEvidence(broker, new ReplicaState.Intact(), RecoveryCodec.read(image, ID));
  }

  /** On the records from this offset on, which the leader lacks. */
  private static Verdict verdict(
      ReplicaEvidence at,
      long offset,
      int lastEpoch,
      long highWatermark,
      long leadersHighWatermark) {
    return new TruncationRules(at.self(), at.state(), at.recovery())
        .decide(
            new TruncationRules.Own(0, 20, lastEpoch, highWatermark, -1, false),
            new TruncationRules.Leaders(
                0, leadersHighWatermark, TruncationRules.Fit.DIVERGES, offset))
        .verdict();
  }

  private ReplicaEvidence olderCopy(int broker) {
    return new ReplicaEvidence(
        broker, new ReplicaState.Unconfirmed(), RecoveryCodec.read(image, ID));
  }

  private boolean awaitsVerification() {
    return RecoveryCodec.read(image, ID)
        .awaitsVerification(
            partition().leaderEpoch(), broker -> ElectionRules.canLead(image, partition(), broker));
  }

  private static LogEnd end(int epoch, long offset, long highWatermark) {
    return new LogEnd(epoch, offset, Condition.INTACT, highWatermark);
  }

  private void apply(Proposal<?> proposal) {
    image = Images.after(image, proposal);
  }

  private void stop(int... brokers) {
    for (int broker : brokers) {
      apply(new BrokerDecisions(rules).fence(image, List.of(image.brokers().get(broker))));
    }
  }

  private void stopBesideController(int... brokers) {
    for (int broker : brokers) {
      waits.onImage(image);
      stop(broker);
    }
  }

  private void restart(int broker, Uuid directory, long recordedEpoch) {
    restart(broker, directory, recordedEpoch, PreviousStop.CLEAN);
  }

  private void restart(int broker, Uuid directory, long recordedEpoch, PreviousStop stop) {
    BrokerIdentity identity =
        new BrokerIdentity(
            broker,
            new Uuid(4, broker),
            Optional.empty(),
            Map.of(),
            Optional.empty(),
            List.of(directory),
            stop,
            List.of(new DirectoryHistory(directory, recordedEpoch, List.of())));
    apply(new BrokerDecisions(rules).register(image, identity, false));
    unfence(broker);
  }

  private void unfence(int broker) {
    long epoch = image.brokers().get(broker).epoch();
    Heartbeat beat = new Heartbeat(broker, epoch, epoch, false, false, List.of());
    apply(new BrokerDecisions(rules).heartbeat(image, beat, 0));
  }

  private void report(int broker, ReplicaReport sent) {
    LogReport report = LogReport.of(ID, partition().leaderEpoch(), sent);
    long brokerEpoch = image.brokers().get(broker).epoch();
    apply(new RecoveryDecisions(rules).report(image, broker, brokerEpoch, List.of(report), waits));
  }

  private void electUncleanly() {
    apply(new ElectionDecisions(rules).elect(image, ElectionType.UNCLEAN, Optional.empty()));
  }
}
