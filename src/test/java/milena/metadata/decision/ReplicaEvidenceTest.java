package milena.metadata.decision;

import static milena.metadata.PartitionImage.NO_LEADER;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import milena.log.segment.LeaderEpochs;
import milena.metadata.ClusterEvent.ProducerIdsAllocated;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.Images;
import milena.metadata.LogReport;
import milena.metadata.LogReport.Kind;
import milena.metadata.PartitionImage;
import milena.metadata.RecoveryNote;
import milena.metadata.RecoveryNote.Brokers;
import milena.metadata.RecoveryNote.End;
import milena.metadata.RecoveryNote.Epoch;
import milena.metadata.decision.ReplicaEvidence.Cut;
import milena.metadata.decision.ReplicaEvidence.Verdict;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Broker 1 leads in epoch 5, broker 2 is in sync, and broker 3 is not. */
public class ReplicaEvidenceTest extends JUnitSuite {
  private static final TopicIdPartition ID = new TopicIdPartition(Images.topicId("t"), 0);
  private static final long NEXT_PRODUCER_ID = 1_000;

  /** The follower has records of epoch 3 from offset 7 on, and knows that they are committed. */
  private static final Cut COMMITTED = new Cut(2, 7, 3, 9, 7, false);

  private static final Cut ABOVE_HIGH_WATERMARK = new Cut(2, 7, 3, 7, 7, false);

  private PartitionImage partition =
      Images.partition(1, 2, 3).ledBy(1, List.of(1, 2)).withLeaderEpoch(5);
  private RecoveryNote note = RecoveryNote.NONE;

  @Test
  public void committedRecordsAreGivenUpOnlyForAnElectionAfterTheirEpoch() {
    note = RecoveryNote.NONE.with(Epoch.UNCLEAN, 3).with(Epoch.POWER_LOSS, 3);
    assertEquals(Verdict.KEEP, at(3).judge(COMMITTED));
    note = note.with(Epoch.UNCLEAN, 4);
    assertEquals(Verdict.SET_ASIDE_AS_LOST, at(3).judge(COMMITTED));
  }

  @Test
  public void recordsAboveTheHighWatermarkAreNotDeletedForAnUnverifiedLeader() {
    note = RecoveryNote.NONE.with(Epoch.UNVERIFIED, 4);
    assertEquals(Verdict.KEEP_IN_DOUBT, at(3).judge(ABOVE_HIGH_WATERMARK));
    assertEquals(Verdict.SET_ASIDE, at(3).judge(new Cut(2, 7, 3, 7, 8, false)));
    assertEquals(Verdict.SET_ASIDE, at(3).judge(new Cut(2, 7, 3, 7, 7, true)));
    assertEquals(Verdict.DELETE, at(3).judge(new Cut(2, 7, 4, 7, 7, false)));
  }

  @Test
  public void bothKindsOfClaimedRecordsStayInTheLog() {
    assertEquals(
        List.of(Verdict.KEEP, Verdict.KEEP_IN_DOUBT),
        Stream.of(Verdict.values()).filter(Verdict::keeps).toList());
  }

  @Test
  public void aClaimIsAsCertainAsItsVerdict() {
    assertEquals(new LogReport(ID, 5, Kind.CLAIM, 2, 7, 9), at(3).claim(COMMITTED, Verdict.KEEP));
    assertEquals(Kind.CLAIM_IN_DOUBT, at(3).claim(COMMITTED, Verdict.KEEP_IN_DOUBT).kind());
  }

  @Test
  public void anIncompleteReplicaLeadsOnlyAloneOrAfterItsLossWasAccepted() {
    note = RecoveryNote.NONE.with(Epoch.LOSS, 4);
    assertFalse(at(1).mayLeadIncomplete());
    assertFalse(at(1).hasAcceptedLossSince(4));
    assertTrue(at(1).hasAcceptedLossSince(3));

    partition = Images.partition(1);
    assertTrue(at(1).mayLeadIncomplete());
  }

  @Test
  public void anIncompleteReplicaReportsUntilItIsNoCandidate() {
    assertEquals(
        Optional.of(new LogReport(ID, 5, Kind.INCOMPLETE, 3, 7, 9)), at(2).report(true, 3, 7, 9));
    assertFalse(at(2).mustCatchUp());
    assertEquals(Optional.empty(), at(2).report(false, 3, 7, 7));

    assertEquals(Optional.empty(), at(3).report(true, 3, 7, 9));
    assertTrue(at(3).mustCatchUp());
  }

  @Test
  public void everyReplicaReportsWhileTheLogsAreCompared() {
    partition = partition.stopped(List.of(), NO_LEADER);
    LogReport report = new LogReport(ID, 6, Kind.END, 3, 7, 7);
    assertEquals(Optional.of(report), at(3).report(false, 3, 7, 7));
    assertEquals(Optional.of(report), at(3).againstBaseline(report, LeaderEpochs.EMPTY));
    assertFalse(at(3).mustCatchUp());
  }

  @Test
  public void aLogThatDivergesFromTheBaselineCountsOnlyIfItsOwnRecordsAreCommitted() {
    partition = partition.stopped(List.of(), NO_LEADER);
    note = RecoveryNote.NONE.withBaseline(1).withEnd(1, new End(101, 2, 10, 5));
    LeaderEpochs history = LeaderEpochs.EMPTY.with(2, 0).with(3, 8);
    LogReport committed = new LogReport(ID, 6, Kind.END, 3, 12, 9);
    assertEquals(Optional.of(committed), at(3).againstBaseline(committed, history));
    assertEquals(
        Optional.of(new LogReport(ID, 6, Kind.END, ~3, ~12, 8)),
        at(3).againstBaseline(new LogReport(ID, 6, Kind.END, 3, 12, 8), history));
  }

  @Test
  public void aLogWithAnEpochOrProducerIdThatWasNotAssignedShowsOutdatedMetadata() {
    assertEquals(Optional.empty(), outdatedMetadata(5, NEXT_PRODUCER_ID - 1));
    assertEquals(
        Optional.of(new LogReport(ID, 5, Kind.OUTDATED_METADATA, 6, -1, 0)),
        outdatedMetadata(6, 0));
    assertEquals(
        Optional.of(new LogReport(ID, 5, Kind.OUTDATED_METADATA, -1, NEXT_PRODUCER_ID, 0)),
        outdatedMetadata(5, NEXT_PRODUCER_ID));
    assertEquals(
        "damage, and a made-up id",
        Optional.empty(),
        outdatedMetadata(Integer.MAX_VALUE, Long.MAX_VALUE));
  }

  @Test
  public void aScanIsReportedIfItFindsDamageOrWasRequested() {
    assertEquals(Optional.of(Kind.DAMAGED), at(2).scanReport(true).map(LogReport::kind));
    assertEquals(Optional.empty(), at(2).scanReport(false));
    assertEquals("it is out of sync", Optional.empty(), at(3).scanReport(true));

    note = RecoveryNote.NONE.plus(Brokers.DAMAGED, List.of(1));
    assertEquals(Optional.of(Kind.INTACT), at(2).scanReport(false).map(LogReport::kind));
  }

  private Optional<LogReport> outdatedMetadata(int lastEpoch, long producerId) {
    return at(2).outdatedMetadata(lastEpoch, LongStream.of(producerId));
  }

  private ReplicaEvidence at(int broker) {
    ClusterImage image =
        Images.withTopic(Images.brokers(3), "t", partition)
            .apply(new ProducerIdsAllocated(NEXT_PRODUCER_ID))
            .apply(HiddenConfig.recovery(ID).replacedBy(note));
    return new ReplicaEvidence(ID, broker, partition, image);
  }
}
