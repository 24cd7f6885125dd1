package milena.metadata.recovery;

import static milena.metadata.PartitionImage.NO_LEADER;
import static org.junit.Assert.assertEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.Images;
import milena.metadata.PartitionImage;
import milena.metadata.RecoveryEntries;
import milena.metadata.recovery.LogEnd.Condition;
import milena.metadata.recovery.LogReport.Kind;
import milena.metadata.recovery.RecoveryState.AfterPowerLoss;
import milena.metadata.recovery.RecoveryState.AwaitingCandidate;
import milena.metadata.recovery.RecoveryState.Comparing;
import milena.metadata.recovery.RecoveryState.Repairing;
import milena.metadata.recovery.RecoveryState.Serving;
import milena.metadata.recovery.RecoveryState.Undeleted;
import milena.metadata.recovery.ReplicaReport.Claim;
import milena.metadata.recovery.ReplicaReport.Scan;
import org.apache.kafka.common.internals.Topic;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** States and reports keep the forms that earlier releases stored, and that the last one reads. */
public class RecoveryCodecTest extends JUnitSuite {
  private static final String TOPIC = Topic.TRANSACTION_STATE_TOPIC_NAME;
  private static final TopicIdPartition ID = new TopicIdPartition(Images.topicId(TOPIC), 0);
  private static final PartitionImage LED = Images.partition(1, 2, 3).withLeaderEpoch(5);
  private static final PartitionImage STOPPED = LED.stopped(List.of(), NO_LEADER);

  @Test
  public void eachStateKeepsItsEntries() {
    LogEnds ends = LogEnds.NONE.with(2, new LogEnd(3, 100, Condition.INTACT, 90));
    assertStored(LED, new Repairing(Set.of(2), true), "DAMAGED=2,REPAIR=5");
    assertStored(
        LED.stopped(List.of(3), 1),
        new AwaitingCandidate(Set.of(1), OptionalInt.of(2)),
        "INCOMPLETE=1,baseline=2");
    assertStored(
        STOPPED,
        new Comparing(LogEnds.NONE.with(1, new LogEnd(3, 100, Condition.DAMAGED, 120, 4, -1))),
        "INCOMPLETE=1,end.1=101 3 99 120 1 4 -1");
    assertStored(
        STOPPED,
        new AfterPowerLoss(ends, 1, Set.of(3)),
        "end.2=102 3 100 90 0 -1 -1,baseline=1,AWAITED=3");
    LogEnd forked = new LogEnd(3, 100, Condition.INTACT, 90).forked(2, false);
    assertStored(
        STOPPED,
        new AfterPowerLoss(LogEnds.NONE.with(2, forked), 1, Set.of()),
        "end.2=102 3 100 90 0 -1 -1 2,baseline=1");
    assertStored(STOPPED, new Undeleted(LogEnds.NONE, Set.of(2, 1)), "KEPT=1 2");
  }

  @Test
  public void aDisputeOfAnEarlierReleaseBecomesAComparisonWithAWitnessThatHasReported() {
    assertEquals(
        new AfterPowerLoss(LogEnds.NONE, 2, Set.of()),
        read(STOPPED, "WITNESSES=1 2,end.2=102 3 100 90 0 -1 -1,dispute=3 1 3 80").state());
  }

  @Test
  public void valuesThatOutliveAStateKeepTheirEntries() {
    assertStored(
        new PartitionRecovery(
            LED, new Serving(), new PastLosses(1, 2, 3, 5, Set.of(2), List.of(3, 1)), Set.of(3)),
        "UNVERIFIED=5,OVERRULED=2,UNCLEAN=1,LOSS=2,POWER_LOSS=3,losses=3 1,GIVEN_UP=3");
  }

  @Test
  public void entriesThatAnEarlierReleaseHasLeftBehindAreIgnored() {
    assertEquals(new Serving(), read(LED, "INCOMPLETE=2,baseline=2,REPAIR=4").state());
    assertEquals(
        new Comparing(LogEnds.NONE),
        read(STOPPED, "dispute=3 1 3 80,DAMAGED=2,AWAITED=3,end.1=7 3 100 90").state());
  }

  @Test
  public void logEndsOfEarlierReleasesKeepTheirRank() {
    assertEquals(new LogEnd(3, 100, Condition.DAMAGED, 100), ofEarlierRelease(3, 99, 100));
    assertEquals(new LogEnd(3, 99, Condition.SHORTENED, 101), ofEarlierRelease(3, 99, 101));
    assertEquals(
        new LogEnd(3, 12, Condition.SHORTENED, 8, -1, -1, -1, true), ofEarlierRelease(-4, -13, 8));
    assertEquals(
        new Comparing(LogEnds.NONE.with(1, new LogEnd(3, 100, Condition.DAMAGED, 100))),
        read(STOPPED, "INCOMPLETE=1,end.1=101 3 99 100").state());
  }

  @Test
  public void everyReportArrivesAsItWasSent() {
    for (ReplicaReport report :
        List.of(
            Claim.CERTAIN, Claim.IN_DOUBT, new AheadOfMetadata(6, -1), Scan.DAMAGED, Scan.INTACT)) {
      assertEquals(report, LogReport.of(ID, 5, report).decode());
    }
    for (Condition condition : Condition.values()) {
      for (long committedEnd = 0; committedEnd < 4; committedEnd++) {
        LogEnd end =
            new LogEnd(0, 1, condition, committedEnd, condition == Condition.INTACT ? -1 : 2, 3);
        assertEquals(end, LogReport.of(ID, 5, end).decode());
        for (LogEnd forked : List.of(end.forked(1, true), end.forked(1, false))) {
          assertEquals(forked, LogReport.of(ID, 5, forked).decode());
        }
      }
    }
  }

  private static ReplicaReport ofEarlierRelease(int epoch, long offset, long committedEnd) {
    return new LogReport(ID, 5, Kind.INCOMPLETE, epoch, offset, committedEnd, null).decode();
  }

  private static void assertStored(PartitionImage partition, RecoveryState state, String entries) {
    assertStored(PartitionRecovery.of(partition, PastLosses.NONE).with(state), entries);
  }

  private static void assertStored(PartitionRecovery recovery, String entries) {
    RecoveryEntries written = RecoveryCodec.entries(recovery, TOPIC, Images.brokers(3));
    assertEquals(parse(entries), HiddenConfig.recovery(ID).replacedBy(written).settings());
    assertEquals(recovery, read(recovery.partition(), entries));
  }

  private static PartitionRecovery read(PartitionImage partition, String entries) {
    ConfigsReplaced none = HiddenConfig.recovery(ID).replacedBy(RecoveryEntries.NONE);
    ClusterImage image =
        Images.withTopic(Images.brokers(3), TOPIC, partition)
            .apply(new ConfigsReplaced(none.resource(), parse(entries)));
    return RecoveryCodec.read(image, ID);
  }

  private static Map<String, String> parse(String entries) {
    Map<String, String> parsed = new HashMap<>();
    for (String entry : entries.split(",")) {
      parsed.put(entry.split("=")[0], entry.split("=")[1]);
    }
    return parsed;
  }
}
