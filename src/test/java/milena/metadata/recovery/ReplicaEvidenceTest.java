package milena.metadata.recovery;

import static milena.metadata.PartitionImage.NO_LEADER;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import milena.log.disk.IncompleteMark;
import milena.log.segment.LeaderEpochs;
import milena.metadata.Images;
import milena.metadata.PartitionImage;
import milena.metadata.recovery.LogEnd.Condition;
import milena.metadata.recovery.RecoveryState.AfterPowerLoss;
import milena.metadata.recovery.RecoveryState.Repairing;
import milena.metadata.recovery.ReplicaReport.Scan;
import milena.metadata.recovery.ReplicaState.Incomplete;
import milena.metadata.recovery.ReplicaState.Intact;
import milena.metadata.recovery.ReplicaState.Unconfirmed;
import milena.metadata.recovery.ReplicaTransition.Decided;
import milena.metadata.recovery.Truncation.Verdict;
import milena.metadata.recovery.TruncationRules.Fit;
import milena.metadata.recovery.TruncationRules.Leaders;
import milena.metadata.recovery.TruncationRules.Own;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Broker 1 leads in epoch 5, broker 2 is in sync, and broker 3 is not. */
public class ReplicaEvidenceTest extends JUnitSuite {
  private static final long NEXT_PRODUCER_ID = 1_000;

  /** The leader lacks the follower's records from this offset on. */
  private record Cut(long offset, int lastEpoch, long highWatermark, long leadersHighWatermark) {}

  /** The follower has records of epoch 3 from offset 7 on, and knows that they are committed. */
  private static final Cut COMMITTED = new Cut(7, 3, 9, 7);

  private static final Cut ABOVE_HIGH_WATERMARK = new Cut(7, 3, 7, 7);

  /** The log ends at offset 7, but had a high watermark of 9. That was found in epoch 5. */
  private static final ReplicaState SHORTENED =
      new Incomplete(new IncompleteMark(7, 9, 700, 5), 7, List.of(), false);

  private static final LogFacts LOG = new LogFacts(LeaderEpochs.EMPTY.with(3, 0), 7, -1, 7, 0, -1);

  private PartitionImage partition =
      Images.partition(1, 2, 3).ledBy(1, List.of(1, 2)).withLeaderEpoch(5);
  private PartitionRecovery recovery = PartitionRecovery.of(partition, PastLosses.NONE);

  @Test
  public void committedRecordsAreGivenUpOnlyForAnElectionAfterTheirEpoch() {
    PastLosses losses = PastLosses.NONE.unclean(3).powerLoss(3);
    recovery = PartitionRecovery.of(partition, losses);
    assertEquals(Verdict.KEEP, judge(COMMITTED));
    recovery = PartitionRecovery.of(partition, losses.unclean(4));
    assertEquals(Verdict.SET_ASIDE_AS_LOST, judge(COMMITTED));
    assertEquals(
        "the checkpoint may be seconds old",
        Verdict.SET_ASIDE_AS_LOST,
        judge(ABOVE_HIGH_WATERMARK));
  }

  @Test
  public void recordsAboveTheHighWatermarkAreNotDeletedForAnUnverifiedLeader() {
    recovery = PartitionRecovery.of(partition, PastLosses.NONE.unverified(4, Set.of()));
    assertEquals(Verdict.SET_ASIDE_AS_UNCOMMITTED, judge(ABOVE_HIGH_WATERMARK));
    assertEquals(Verdict.DELETE, judge(new Cut(7, 4, 7, 7)));
  }

  @Test
  public void aReplicaThatIsAddedAgainDeletesNoRecords() {
    PartitionImage adding =
        new PartitionImage(
            partition.replicas(),
            partition.directories(),
            partition.isr(),
            partition.elr(),
            1,
            1,
            5,
            0,
            new PartitionImage.Reassignment(List.of(3), List.of()));
    recovery = PartitionRecovery.of(adding, PastLosses.NONE);
    assertEquals(Verdict.SET_ASIDE, judge(ABOVE_HIGH_WATERMARK));
    assertEquals(Verdict.SET_ASIDE_AS_LOST, judge(new Cut(7, 3, 9, 8)));
  }

  @Test
  public void bothKindsOfClaimedRecordsStayInTheLog() {
    assertEquals(
        List.of(Verdict.KEEP, Verdict.KEEP_IN_DOUBT),
        Stream.of(Verdict.values()).filter(Verdict::keeps).toList());
  }

  @Test
  public void aFollowerClaimsRecordsOnlyOnceAndBeforeTheLeaderCommitsOthers() {
    PastLosses losses = PastLosses.NONE.powerLoss(4);
    recovery = PartitionRecovery.of(partition, losses.unverified(4, Set.of(1, 2)));
    assertEquals(Verdict.KEEP, judge(COMMITTED));
    assertEquals(Verdict.KEEP_IN_DOUBT, judge(ABOVE_HIGH_WATERMARK));
    assertEquals(Verdict.SET_ASIDE_AS_LOST, judge(new Cut(7, 3, 9, 8)));

    recovery = PartitionRecovery.of(partition, losses.unverified(4, Set.of(1, 3)));
    assertEquals(Verdict.SET_ASIDE_AS_LOST, judge(COMMITTED));
  }

  @Test
  public void anIncompleteReplicaLeadsOnlyAloneOrAfterItsLossWasAccepted() {
    recovery = PartitionRecovery.of(partition, PastLosses.NONE.accepted(4));
    assertFalse(at(1, SHORTENED).mayLead());
    assertFalse(at(1).hasAcceptedLossSince(4));
    assertTrue(at(1).hasAcceptedLossSince(3));

    recovery = PartitionRecovery.of(Images.partition(1), PastLosses.NONE);
    assertTrue(at(1, SHORTENED).mayLead());
  }

  @Test
  public void anIncompleteReplicaReportsUntilItIsNoCandidate() {
    assertTrue(at(2, SHORTENED).mustReportEnd());
    assertEquals(
        Optional.of(new LogEnd(3, 7, Condition.SHORTENED, 9)), at(2, SHORTENED).logEnd(LOG));
    assertEquals(SHORTENED, ReplicaTransition.next(SHORTENED, new Decided(partition, 2)));
    assertFalse(at(2).mustReportEnd());

    assertFalse(at(3, SHORTENED).mustReportEnd());
    assertEquals(new Unconfirmed(), ReplicaTransition.next(SHORTENED, new Decided(partition, 3)));
  }

  @Test
  public void everyReplicaReportsWhileTheLogsAreCompared() {
    partition = partition.stopped(List.of(), NO_LEADER);
    recovery = PartitionRecovery.of(partition, PastLosses.NONE);
    assertTrue(at(3).mustReportEnd());
    assertEquals(Optional.of(new LogEnd(3, 7, Condition.INTACT, 7)), at(3).logEnd(LOG));
    assertEquals(
        SHORTENED.loss(), ReplicaTransition.next(SHORTENED, new Decided(partition, 3)).loss());
  }

  @Test
  public void aReplicaThatHasBegunToCatchUpStillReportsWhatItHasLost() {
    LogFacts shortened = new LogFacts(LeaderEpochs.EMPTY.with(3, 0), 7, -1, 7, 9, 3);
    assertEquals(at(3, SHORTENED).logEnd(shortened), at(3, new Unconfirmed()).logEnd(shortened));
  }

  @Test
  public void anOlderEpochWinsInNoOrderOfTheReplicas() {
    LogEnds ends =
        LogEnds.NONE
            .with(1, new LogEnd(0, 109, Condition.INTACT, 84))
            .with(2, new LogEnd(-1, 103, Condition.INTACT, 103))
            .with(3, new LogEnd(1, 98, Condition.INTACT, 92));
    for (List<Integer> order : List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2))) {
      assertEquals(Optional.of(2), ends.best(order));
    }
  }

  @Test
  public void aLogThatDivergesFromTheBaselineCountsOnlyIfItsOwnRecordsAreCommitted() {
    LogEnds ends = LogEnds.NONE.with(1, new LogEnd(2, 10, Condition.INTACT, 5));
    recovery =
        PartitionRecovery.of(partition.stopped(List.of(), NO_LEADER), PastLosses.NONE)
            .with(new AfterPowerLoss(ends, 1, Set.of()));
    LeaderEpochs history = LeaderEpochs.EMPTY.with(2, 0).with(3, 8);
    assertEquals(
        Optional.of(new LogEnd(3, 12, Condition.INTACT, 9).forked(3, false)),
        at(3).logEnd(new LogFacts(history, 12, -1, 9, 0, -1)));
    assertEquals(
        Optional.of(new LogEnd(3, 12, Condition.INTACT, 8).forked(3, true)),
        at(3).logEnd(new LogFacts(history, 12, -1, 8, 0, -1)));
  }

  @Test
  public void aLogWithAnEpochOrProducerIdThatWasNotAssignedShowsOutdatedMetadata() {
    assertEquals(Optional.empty(), aheadOfMetadata(5, NEXT_PRODUCER_ID - 1));
    assertEquals(Optional.of(new AheadOfMetadata(6, -1)), aheadOfMetadata(6, 0));
    assertEquals(
        Optional.of(new AheadOfMetadata(-1, NEXT_PRODUCER_ID)),
        aheadOfMetadata(5, NEXT_PRODUCER_ID));
    assertEquals(
        "damage, and a made-up id",
        Optional.empty(),
        aheadOfMetadata(Integer.MAX_VALUE, Long.MAX_VALUE));
  }

  @Test
  public void aScanIsReportedIfItFindsDamageOrWasRequested() {
    assertTrue(at(2).mustReport(Scan.DAMAGED));
    assertFalse(at(2).mustReport(Scan.INTACT));
    assertFalse("it is out of sync", at(3).mustReport(Scan.DAMAGED));

    recovery = recovery.with(new Repairing(Set.of(1), false));
    assertTrue(at(2).mustReport(Scan.INTACT));
  }

  private static Optional<AheadOfMetadata> aheadOfMetadata(int lastEpoch, long producerId) {
    return AheadOfMetadata.find(lastEpoch, LongStream.of(producerId), 5, NEXT_PRODUCER_ID);
  }

  private ReplicaEvidence at(int broker) {
    return at(broker, new Intact());
  }

  private ReplicaEvidence at(int broker, ReplicaState state) {
    return new ReplicaEvidence(broker, state, recovery);
  }

  private Verdict judge(Cut cut) {
    return new TruncationRules(3, new Intact(), recovery)
        .decide(
            new Own(0, 20, cut.lastEpoch, cut.highWatermark, -1, false),
            new Leaders(0, cut.leadersHighWatermark, Fit.DIVERGES, cut.offset))
        .verdict();
  }
}
