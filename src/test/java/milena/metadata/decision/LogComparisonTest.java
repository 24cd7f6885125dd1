package milena.metadata.decision;

import static milena.metadata.PartitionImage.NO_LEADER;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import milena.common.Outcome;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerIdentity;
import milena.metadata.ClusterImage;
import milena.metadata.DirectoryHistory;
import milena.metadata.HiddenConfig;
import milena.metadata.Images;
import milena.metadata.InSyncChange;
import milena.metadata.InSyncChange.Member;
import milena.metadata.PartitionImage;
import milena.metadata.PreviousStop;
import milena.metadata.RecoveryEntries;
import milena.metadata.TopicEvent.PartitionChanged;
import milena.metadata.recovery.AheadOfMetadata;
import milena.metadata.recovery.LogEnd;
import milena.metadata.recovery.LogEnd.Condition;
import milena.metadata.recovery.LogEnds;
import milena.metadata.recovery.LogReport;
import milena.metadata.recovery.PartitionRecovery;
import milena.metadata.recovery.PastLosses;
import milena.metadata.recovery.RecoveryCodec;
import milena.metadata.recovery.RecoveryEvent;
import milena.metadata.recovery.RecoveryEvent.Loss;
import milena.metadata.recovery.RecoveryEvent.Returned;
import milena.metadata.recovery.RecoveryState;
import milena.metadata.recovery.RecoveryState.AfterPowerLoss;
import milena.metadata.recovery.RecoveryState.Undeleted;
import milena.metadata.recovery.ReplicaReport;
import milena.metadata.recovery.ReplicaReport.Claim;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Which log the controller elects, starting from a given state of a partition on three brokers. */
public class LogComparisonTest extends JUnitSuite {
  private static final TopicIdPartition ID = new TopicIdPartition(Images.topicId("t"), 0);

  private static final Uuid NEW_DISK = new Uuid(8, 8);

  private ElectionRules rules = new ElectionRules(1, false);
  private ClusterImage image;
  private long nowMs;
  private final LogEndWaits waits = new LogEndWaits(1, 1, () -> nowMs);

  @Test
  public void aLaterEpochWinsOverALongerLog() {
    assertEquals(2, winnerOf(end(0, 20), end(1, 10)));
    assertEquals(1, winnerOf(end(1, 10), end(0, 20)));
  }

  @Test
  public void aLaterEpochLosesToAReplicaThatHasLedSinceWithoutWriting() {
    LogEnd led = new LogEnd(0, 20, Condition.INTACT, 5, -1, 2);
    LogEnd follower = new LogEnd(0, 20, Condition.INTACT, 5);
    LogEnd deposed = new LogEnd(1, 10, Condition.INTACT, 5);
    offline();
    report(1, follower);
    report(2, led);
    report(3, deposed);
    assertEquals(1, partition().leader());

    assertEquals(
        "it has led later still", 2, winnerOf(led, new LogEnd(1, 10, Condition.INTACT, 5, -1, 3)));
    assertEquals("it has more committed records", 2, winnerOf(led, end(1, 21)));
  }

  @Test
  public void aLogWithAnUnknownEpochIsComparedByItsEnd() {
    assertEquals(1, winnerOf(end(-1, 20), end(1, 10)));
    assertEquals(2, winnerOf(end(1, 10), end(-1, 20)));
  }

  @Test
  public void aCompleteLogWinsATieUnlessTheDamagedOneHasAnotherRecord() {
    LogEnd shortened = shortened(10, 11);
    LogEnd longer = new LogEnd(0, 11, Condition.DAMAGED, 15);
    assertEquals(2, winnerOf(shortened, end(0, 10)));
    assertEquals(1, winnerOf(end(0, 10), shortened));
    assertEquals(1, winnerOf(longer, end(0, 10)));
    assertEquals(2, winnerOf(end(0, 10), longer));
    assertEquals(2, winnerOf(longer, end(0, 11)));
  }

  @Test
  public void aLossIsNotedOnlyIfNoLogReachesACommittedOffset() {
    assertEquals(2, winnerOf(shortened(5, 10), end(0, 10)));
    assertEquals(-1, recovery().losses().acceptedEpoch());

    assertEquals(2, winnerOf(shortened(5, 11), end(0, 10)));
    assertEquals(partition().leaderEpoch(), recovery().losses().acceptedEpoch());
  }

  @Test
  public void aLossIsNotedIfTheWinnerMayHaveOtherRecordsAtTheCommittedOffsets() {
    LogEnd lostEnd = new LogEnd(0, 5, Condition.SHORTENED, 10, 2, -1);
    for (int epoch : List.of(1, 2, 3)) {
      assertEquals(2, winnerOf(lostEnd, new LogEnd(epoch, 10, Condition.INTACT, 9)));
      assertEquals(
          epoch == 2 ? -1 : partition().leaderEpoch(), recovery().losses().acceptedEpoch());
    }
    assertEquals(2, winnerOf(lostEnd, end(3, 12)));
    assertEquals("it knows its records to be committed", -1, recovery().losses().acceptedEpoch());
  }

  @Test
  public void aLogEndFromBeforeItsBrokersRestartDoesNotCount() {
    offline();
    report(3, end(0, 1));
    register(3, usedLast(3, Images.directory(3)));
    report(1, end(0, 5));
    report(2, end(0, 5));
    assertFalse(partition().hasLeader());
  }

  @Test
  public void outdatedReportsChangeNothing() {
    offline();
    assertRejected(
        Errors.STALE_BROKER_EPOCH, 1, brokerEpoch(1) - 1, LogReport.of(ID, 1, end(0, 5)));
    assertRejected(Errors.FENCED_LEADER_EPOCH, 1, brokerEpoch(1), LogReport.of(ID, 0, end(0, 5)));
    assertRejected(
        Errors.UNKNOWN_TOPIC_OR_PARTITION, 4, brokerEpoch(4), LogReport.of(ID, 1, end(0, 5)));
  }

  @Test
  public void epochsAndProducerIdsSkipThoseOfALogThatIsNewerThanTheMetadata() {
    offline();
    long usedId = image.nextProducerId();
    report(1, new AheadOfMetadata(7, usedId));
    assertEquals(8, partition().leaderEpoch());
    assertTrue(image.nextProducerId() > usedId);
  }

  @Test
  public void anUndeletedPartitionTakesTheLongestCompleteLogOfTheRunningBrokers() {
    offline(new Undeleted(LogEnds.NONE, Set.of(1, 2)));
    fence(3);
    report(1, end(0, 5));
    assertFalse(partition().hasLeader());
    ClusterImage waiting = image;

    report(2, end(0, 7));
    assertEquals(2, partition().leader());
    assertEquals(partition().leaderEpoch(), recovery().losses().unverifiedEpoch());

    image = waiting;
    report(2, shortened(7, 9));
    assertEquals(1, partition().leader());
  }

  @Test
  public void anUndeletedPartitionWaitsForAllBrokersOnceItsKeptLogIsLost() {
    for (boolean isReplaced : List.of(true, false)) {
      offline(new Undeleted(LogEnds.NONE, Set.of(1)));
      fence(3);
      if (isReplaced) {
        on(new Returned(1, Loss.ANY_RECORDS));
      }
      report(1, isReplaced ? end(0, 5) : shortened(5, 5));
      report(2, end(0, 3));
      assertFalse(partition().hasLeader());
    }
  }

  @Test
  public void aReplacedBaselineNoLongerLimitsTheWait() {
    offline(new AfterPowerLoss(LogEnds.NONE, 1, Set.of()));
    register(2, new DirectoryHistory(NEW_DISK, -1, List.of()));
    assertEquals(OptionalInt.of(1), recovery().state().baseline());

    for (DirectoryHistory other :
        List.of(new DirectoryHistory(NEW_DISK, -1, List.of()), olderCopy(1))) {
      offline(new AfterPowerLoss(LogEnds.NONE, 1, Set.of()));
      register(1, other);
      assertEquals(OptionalInt.empty(), recovery().state().baseline());
    }
  }

  @Test
  public void aReplicaOnALostDiskIsNotEligibleAlthoughTheBrokersOtherDiskRemains() {
    offline();
    register(1, usedLast(1, Images.directory(1)), new DirectoryHistory(NEW_DISK, -1, List.of()));
    image = image.apply(new PartitionChanged(ID, partition().stopped(List.of(1), NO_LEADER)));
    register(1, usedLast(1, NEW_DISK));
    assertEquals(List.of(), partition().elr());
  }

  @Test
  public void aReplicaInAnUnknownDirectoryMayBeInTheRestoredOne() {
    offline();
    image = image.apply(new PartitionChanged(ID, partition().withDirectory(1, Uuid.ZERO_UUID)));
    image = image.apply(new PartitionChanged(ID, partition().stopped(List.of(1), NO_LEADER)));
    register(1, olderCopy(1));
    assertTrue(partition().awaitsLogEnds());
  }

  @Test
  public void aLongerLogWhoseBrokerHasStoppedAgainIsAwaitedAsLongAsASilentOne() {
    offline(new AfterPowerLoss(LogEnds.NONE, 1, Set.of()));
    report(3, new LogEnd(0, 9, Condition.INTACT, 7));
    fence(3);
    report(1, end(0, 5));
    report(2, end(0, 7));
    assertFalse(partition().hasLeader());

    nowMs += AfterPowerLoss.INTERVALS_FOR_STOPPED_BROKER;
    report(1, end(0, 5));
    assertEquals(2, partition().leader());
  }

  @Test
  public void aStoppedBrokerIsAwaitedLongerIfOnlyItHasReportedAllCommittedRecords() {
    offline(new AfterPowerLoss(LogEnds.NONE, 1, Set.of()));
    fence(2);
    report(1, shortened(5, 8));
    report(3, new LogEnd(0, 9, Condition.INTACT, 0));
    fence(3);

    nowMs += AfterPowerLoss.INTERVALS_FOR_RUNNING_BROKER - 1;
    report(1, shortened(5, 8));
    assertFalse(partition().hasLeader());

    nowMs++;
    report(1, shortened(5, 8));
    assertEquals(1, partition().leader());
    assertEquals(partition().leaderEpoch(), recovery().losses().acceptedEpoch());
  }

  @Test
  public void theLeaderResumesIfTheClaimantStopsBeforeItsReport() {
    offline();
    image = image.apply(new PartitionChanged(ID, partition().ledBy(1, List.of(1))));
    fence(2);
    report(3, Claim.CERTAIN);
    fence(3);
    report(1, end(0, 5));
    nowMs += AfterPowerLoss.INTERVALS_FOR_STOPPED_BROKER;
    report(1, end(0, 5));

    assertEquals(1, partition().leader());
    assertEquals("the claimant may try again", Set.of(1), recovery().losses().compared());
  }

  @Test
  public void anEligibleReplicaWithACertainClaimTakesOverAtOnce() {
    offline();
    image = image.apply(new PartitionChanged(ID, partition().stopped(List.of(3), NO_LEADER)));
    image = image.apply(new PartitionChanged(ID, partition().ledBy(1, List.of(1))));
    report(3, Claim.CERTAIN);
    assertEquals(3, partition().leader());
    assertEquals(Set.of(1), recovery().losses().compared());
  }

  @Test
  public void theLastLeadersElectionIsUncleanOnlyIfItPassesOverAnEligibleReplica() {
    for (List<Integer> eligible : List.of(List.of(2), List.<Integer>of())) {
      offline();
      fence(2);
      fence(3);
      image = image.apply(new PartitionChanged(ID, partition().stopped(eligible, 1)));
      image =
          Images.after(
              image,
              new ElectionDecisions(rules).elect(image, ElectionType.UNCLEAN, Optional.empty()));
      assertEquals(1, partition().leader());
      assertEquals(
          eligible.isEmpty() ? -1 : partition().leaderEpoch(), recovery().losses().uncleanEpoch());
    }
  }

  @Test
  public void aLeaderStaysUnverifiedUntilAllReplicasHaveJoinedIt() {
    offline();
    store(PartitionRecovery.of(partition(), new PastLosses(-1, -1, -1, 2, Set.of(), List.of())));
    image = image.apply(new PartitionChanged(ID, partition().ledBy(1, List.of(1))));
    expandIsrTo(1, 2);
    assertEquals(2, recovery().losses().unverifiedEpoch());
    expandIsrTo(1, 2, 3);
    assertEquals(RecoveryEntries.NONE, RecoveryEntries.of(image, ID));
  }

  private void expandIsrTo(Integer... brokers) {
    List<Member> members = Stream.of(brokers).map(id -> new Member(id, brokerEpoch(id))).toList();
    var change =
        new InSyncChange(ID, partition().leaderEpoch(), partition().partitionEpoch(), members);
    image =
        Images.after(
            image, new InSyncDecisions(rules).alter(image, 1, brokerEpoch(1), List.of(change)));
  }

  private static LogEnd end(int epoch, long offset) {
    return new LogEnd(epoch, offset, Condition.INTACT, offset);
  }

  private static LogEnd shortened(long offset, long committedEnd) {
    return new LogEnd(0, offset, Condition.SHORTENED, committedEnd);
  }

  /** The leader after brokers 1 and 2 have reported these ends, and broker 3 an empty log. */
  private int winnerOf(LogEnd first, LogEnd second) {
    offline();
    report(1, first);
    report(2, second);
    report(3, end(-1, 0));
    return partition().leader();
  }

  /** The partition awaits log ends in leader epoch 1. Broker 4 has no replica. */
  private void offline() {
    PartitionImage stopped = Images.partition(1, 2, 3).stopped(List.of(), NO_LEADER);
    image = Images.withTopic(Images.brokers(4), "t", stopped);
  }

  private void offline(RecoveryState state) {
    offline();
    store(recovery().with(state));
  }

  private void store(PartitionRecovery recovery) {
    RecoveryEntries entries = RecoveryCodec.entries(recovery, "t", image);
    image = image.apply(HiddenConfig.recovery(ID).replacedBy(entries));
  }

  private void fence(int broker) {
    image =
        Images.after(
            image, new BrokerDecisions(rules).fence(image, List.of(image.brokers().get(broker))));
  }

  private static DirectoryHistory olderCopy(int broker) {
    return new DirectoryHistory(Images.directory(broker), 50, List.of());
  }

  private DirectoryHistory usedLast(int broker, Uuid directory) {
    return new DirectoryHistory(directory, brokerEpoch(broker), List.of());
  }

  private void register(int broker, DirectoryHistory... disks) {
    fence(broker);
    BrokerIdentity identity =
        new BrokerIdentity(
            broker,
            new Uuid(4, brokerEpoch(broker)),
            Optional.empty(),
            Map.of(),
            Optional.empty(),
            Stream.of(disks).map(DirectoryHistory::directory).toList(),
            PreviousStop.CLEAN,
            List.of(disks));
    image = Images.after(image, new BrokerDecisions(rules).register(image, identity, false));
  }

  private void on(RecoveryEvent event) {
    MetadataDelta delta = new MetadataDelta(image);
    new RecoveryDecisions(rules).apply(delta, ID, event);
    image = delta.image();
  }

  private void report(int broker, ReplicaReport report) {
    LogReport sent = LogReport.of(ID, partition().leaderEpoch(), report);
    image = Images.after(image, propose(broker, brokerEpoch(broker), sent));
  }

  private void assertRejected(Errors error, int broker, long brokerEpoch, LogReport report) {
    Proposal<List<Outcome>> proposal = propose(broker, brokerEpoch, report);
    assertEquals(error, proposal.reply().get(0).toError());
    assertEquals(List.of(), proposal.events());
  }

  private Proposal<List<Outcome>> propose(int broker, long brokerEpoch, LogReport report) {
    return new RecoveryDecisions(rules).report(image, broker, brokerEpoch, List.of(report), waits);
  }

  private long brokerEpoch(int broker) {
    return image.brokers().get(broker).epoch();
  }

  private PartitionImage partition() {
    return image.partition(ID);
  }

  private PartitionRecovery recovery() {
    return RecoveryCodec.read(image, ID);
  }
}
