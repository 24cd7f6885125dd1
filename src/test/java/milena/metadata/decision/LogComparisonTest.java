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
import java.util.function.Consumer;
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
import milena.metadata.LogReport;
import milena.metadata.LogReport.Kind;
import milena.metadata.PartitionImage;
import milena.metadata.PreviousStop;
import milena.metadata.RecoveryNote;
import milena.metadata.RecoveryNote.Brokers;
import milena.metadata.RecoveryNote.Dispute;
import milena.metadata.RecoveryNote.End;
import milena.metadata.RecoveryNote.Epoch;
import milena.metadata.TopicEvent.PartitionChanged;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Which log the controller elects, starting from a given note about a partition on three brokers.
 */
public class LogComparisonTest extends JUnitSuite {
  private static final TopicIdPartition ID = new TopicIdPartition(Images.topicId("t"), 0);

  private static final Uuid NEW_DISK = new Uuid(8, 8);

  private ElectionRules rules = new ElectionRules(1, false);
  private ClusterImage image;
  private long nowMs;
  private final LogEndWaits waits = new LogEndWaits(1, () -> nowMs);

  @Test
  public void aLaterEpochWinsOverALongerLog() {
    assertEquals(2, winnerOf(end(0, 20), end(1, 10)));
    assertEquals(1, winnerOf(end(1, 10), end(0, 20)));
  }

  @Test
  public void aLogWithAnUnknownEpochIsComparedByItsEnd() {
    assertEquals(1, winnerOf(end(-1, 20), end(1, 10)));
    assertEquals(2, winnerOf(end(1, 10), end(-1, 20)));
  }

  @Test
  public void aCompleteLogWinsATieUnlessTheDamagedOneHasAnotherRecord() {
    LogReport shortened = new LogReport(ID, 1, Kind.INCOMPLETE, 0, 10, 15);
    LogReport longer = new LogReport(ID, 1, Kind.INCOMPLETE, 0, 10, 11);
    assertEquals(2, winnerOf(shortened, end(0, 10)));
    assertEquals(1, winnerOf(end(0, 10), shortened));
    assertEquals(1, winnerOf(longer, end(0, 10)));
    assertEquals(2, winnerOf(end(0, 10), longer));
  }

  @Test
  public void aLossIsNotedOnlyIfNoLogReachesACommittedOffset() {
    assertEquals(2, winnerOf(new LogReport(ID, 1, Kind.INCOMPLETE, 0, 5, 10), end(0, 10)));
    assertEquals(List.of(-1, -1), List.of(note().get(Epoch.LOSS), note().get(Epoch.UNVERIFIED)));

    assertEquals(2, winnerOf(new LogReport(ID, 1, Kind.INCOMPLETE, 0, 5, 11), end(0, 10)));
    assertEquals(partition().leaderEpoch(), note().get(Epoch.LOSS));
  }

  @Test
  public void aLogEndFromBeforeItsBrokersRestartDoesNotCount() {
    long earlierBrokerEpoch = 1;
    offline(RecoveryNote.NONE.withEnd(3, new End(earlierBrokerEpoch, 0, 1, 1)));
    report(1, end(0, 5));
    report(2, end(0, 5));
    assertFalse(partition().hasLeader());
  }

  @Test
  public void outdatedReportsChangeNothing() {
    offline(RecoveryNote.NONE);
    assertRejected(Errors.STALE_BROKER_EPOCH, 1, brokerEpoch(1) - 1, end(0, 5));
    assertRejected(
        Errors.FENCED_LEADER_EPOCH, 1, brokerEpoch(1), new LogReport(ID, 0, Kind.END, 0, 5, 5));
    assertRejected(Errors.UNKNOWN_TOPIC_OR_PARTITION, 4, brokerEpoch(4), end(0, 5));
  }

  @Test
  public void epochsAndProducerIdsSkipThoseOfALogThatIsNewerThanTheMetadata() {
    offline(RecoveryNote.NONE);
    long usedId = image.nextProducerId();
    report(1, new LogReport(ID, 1, Kind.OUTDATED_METADATA, 7, usedId, 0));
    assertEquals(8, partition().leaderEpoch());
    assertTrue(image.nextProducerId() > usedId);
  }

  @Test
  public void anUndeletedPartitionTakesTheLongestCompleteLogOfTheRunningBrokers() {
    offline(RecoveryNote.NONE.plus(Brokers.KEPT, List.of(1, 2)));
    fence(3);
    report(1, end(0, 5));
    assertFalse(partition().hasLeader());
    ClusterImage waiting = image;

    report(2, end(0, 7));
    assertEquals(2, partition().leader());
    assertEquals(partition().leaderEpoch(), note().get(Epoch.UNVERIFIED));

    image = waiting;
    report(2, new LogReport(ID, 1, Kind.INCOMPLETE, 0, 7, 9));
    assertEquals(1, partition().leader());
  }

  @Test
  public void anUndeletedPartitionWaitsForAllBrokersOnceItsKeptLogIsLost() {
    for (boolean isReplaced : List.of(true, false)) {
      offline(RecoveryNote.NONE.plus(Brokers.KEPT, List.of(1)));
      fence(3);
      if (isReplaced) {
        decide(delta -> RecoveryDecisions.onReplaced(delta, ID, 1));
      }
      report(1, new LogReport(ID, 1, isReplaced ? Kind.END : Kind.INCOMPLETE, 0, 5, 5));
      report(2, end(0, 3));
      assertFalse(partition().hasLeader());
    }
  }

  @Test
  public void aReplacedBaselineNoLongerLimitsTheWait() {
    offline(RecoveryNote.NONE.withBaseline(1));
    register(2, new DirectoryHistory(NEW_DISK, -1, List.of()));
    assertEquals(OptionalInt.of(1), note().baseline(partition()));

    for (DirectoryHistory other :
        List.of(new DirectoryHistory(NEW_DISK, -1, List.of()), olderCopy(1))) {
      offline(RecoveryNote.NONE.withBaseline(1));
      register(1, other);
      assertEquals(OptionalInt.empty(), note().baseline(partition()));
    }
  }

  @Test
  public void aReplicaOnALostDiskIsNotEligibleAlthoughTheBrokersOtherDiskRemains() {
    offline(RecoveryNote.NONE);
    register(1, usedLast(1, Images.directory(1)), new DirectoryHistory(NEW_DISK, -1, List.of()));
    image = image.apply(new PartitionChanged(ID, partition().stopped(List.of(1), NO_LEADER)));
    register(1, usedLast(1, NEW_DISK));
    assertEquals(List.of(), partition().elr());
  }

  @Test
  public void aReplicaInAnUnknownDirectoryMayBeInTheRestoredOne() {
    offline(RecoveryNote.NONE);
    image = image.apply(new PartitionChanged(ID, partition().withDirectory(1, Uuid.ZERO_UUID)));
    image = image.apply(new PartitionChanged(ID, partition().stopped(List.of(1), NO_LEADER)));
    register(1, olderCopy(1));
    assertTrue(partition().awaitsLogEnds());
  }

  @Test
  public void aLongerLogWhoseBrokerHasStoppedAgainIsAwaitedAsLongAsASilentOne() {
    offline(RecoveryNote.NONE.withBaseline(1));
    report(3, end(0, 9));
    fence(3);
    report(1, end(0, 5));
    report(2, end(0, 7));
    assertFalse(partition().hasLeader());

    nowMs += LogEndWaits.SESSIONS_FOR_STOPPED_BROKER;
    report(1, end(0, 5));
    assertEquals(2, partition().leader());
  }

  @Test
  public void aWitnessThatLosesPowerBecomesTheBaselineInstead() {
    offline(disputed(false));
    decide(delta -> new RecoveryDecisions(rules).onPowerLoss(delta, ID, 3));
    assertEquals(OptionalInt.empty(), note().baseline(partition()));

    for (int witness : List.of(2, 1)) {
      decide(delta -> new RecoveryDecisions(rules).onPowerLoss(delta, ID, witness));
      assertFalse(note().get(Brokers.WITNESSES).contains(witness));
      assertEquals(OptionalInt.of(2), note().baseline(partition()));
    }
  }

  @Test
  public void theWitnessesResumeUnverifiedIfTheClaimantHasLostItsRecords() {
    offline(disputed(true));
    report(3, end(0, 5));
    report(1, end(0, 5));
    assertEquals(1, partition().leader());
    assertEquals(partition().leaderEpoch(), note().get(Epoch.UNVERIFIED));
  }

  @Test
  public void onlyACertainClaimWaitsForItsStoppedClaimant() {
    for (boolean isCertain : List.of(true, false)) {
      offline(disputed(isCertain));
      fence(3);
      report(1, end(0, 5));
      assertEquals(isCertain ? NO_LEADER : 1, partition().leader());
    }
  }

  @Test
  public void aClaimInDoubtWaitsForTheLogEndOfItsRunningClaimant() {
    offline(disputed(false));
    report(1, end(0, 5));
    assertFalse(partition().hasLeader());
    report(3, end(0, 9));
    assertEquals(3, partition().leader());
    assertEquals(-1, note().get(Epoch.UNVERIFIED));
  }

  @Test
  public void divergedLogsContinueByThemselvesIfUncleanElectionsAreAllowed() {
    rules = new ElectionRules(1, true);
    offline(disputed(true));
    report(1, end(1, 8));
    assertEquals(1, partition().leader());
    assertEquals(partition().leaderEpoch(), note().get(Epoch.UNCLEAN));
  }

  @Test
  public void anEligibleReplicaWithACertainClaimTakesOverAtOnce() {
    offline(RecoveryNote.NONE);
    image = image.apply(new PartitionChanged(ID, partition().stopped(List.of(3), NO_LEADER)));
    image = image.apply(new PartitionChanged(ID, partition().ledBy(1, List.of(1))));
    report(3, new LogReport(ID, partition().leaderEpoch(), Kind.CLAIM, 0, 5, 9));
    assertEquals(3, partition().leader());
    assertEquals(Set.of(1), note().get(Brokers.OVERRULED));
  }

  @Test
  public void theLastLeadersElectionIsUncleanOnlyIfItPassesOverAnEligibleReplica() {
    for (List<Integer> eligible : List.of(List.of(2), List.<Integer>of())) {
      offline(RecoveryNote.NONE);
      fence(2);
      image = image.apply(new PartitionChanged(ID, partition().stopped(eligible, 1)));
      image =
          Images.after(
              image,
              new ElectionDecisions(rules).elect(image, ElectionType.UNCLEAN, Optional.empty()));
      assertEquals(1, partition().leader());
      assertEquals(eligible.isEmpty() ? -1 : partition().leaderEpoch(), note().get(Epoch.UNCLEAN));
    }
  }

  @Test
  public void aSoleReplicaThatHasLostRecordsOverrulesThoseAddedLater() {
    image = Images.withTopic(Images.brokers(1), "t", Images.partition(1));
    report(1, new LogReport(ID, 0, Kind.INCOMPLETE, 0, 5, 9));
    image = Images.after(image, new ElectionDecisions(rules).electMissing(image));
    assertEquals(1, partition().leader());
    assertEquals(partition().leaderEpoch(), note().get(Epoch.UNCLEAN));
  }

  @Test
  public void aLeaderStaysUnverifiedUntilAllReplicasHaveJoinedIt() {
    offline(RecoveryNote.NONE.with(Epoch.UNVERIFIED, 2));
    image = image.apply(new PartitionChanged(ID, partition().ledBy(1, List.of(1))));
    expandIsrTo(1, 2);
    assertEquals(2, note().get(Epoch.UNVERIFIED));
    expandIsrTo(1, 2, 3);
    assertEquals(RecoveryNote.NONE, note());
  }

  private void expandIsrTo(Integer... brokers) {
    List<Member> members = Stream.of(brokers).map(id -> new Member(id, brokerEpoch(id))).toList();
    var change =
        new InSyncChange(ID, partition().leaderEpoch(), partition().partitionEpoch(), members);
    image =
        Images.after(
            image, new InSyncDecisions(rules).alter(image, 1, brokerEpoch(1), List.of(change)));
  }

  /** Broker 3 claims the records from offset 5 on, which brokers 1 and 2 lack. */
  private static RecoveryNote disputed(boolean isCertain) {
    return RecoveryNote.NONE
        .with(new Dispute(3, isCertain, 0, 5))
        .plus(Brokers.WITNESSES, List.of(1, 2));
  }

  private static LogReport end(int epoch, long offset) {
    return new LogReport(ID, 1, Kind.END, epoch, offset, offset);
  }

  /** The leader after brokers 1 and 2 have reported these ends, and broker 3 an empty log. */
  private int winnerOf(LogReport first, LogReport second) {
    offline(RecoveryNote.NONE);
    report(1, first);
    report(2, second);
    report(3, end(-1, 0));
    return partition().leader();
  }

  /** The partition awaits log ends in leader epoch 1. Broker 4 has no replica. */
  private void offline(RecoveryNote note) {
    PartitionImage stopped = Images.partition(1, 2, 3).stopped(List.of(), NO_LEADER);
    image =
        Images.withTopic(Images.brokers(4), "t", stopped)
            .apply(HiddenConfig.recovery(ID).replacedBy(note));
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

  private void decide(Consumer<MetadataDelta> decision) {
    MetadataDelta delta = new MetadataDelta(image);
    decision.accept(delta);
    image = delta.image();
  }

  private void report(int broker, LogReport report) {
    image = Images.after(image, propose(broker, brokerEpoch(broker), report));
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

  private RecoveryNote note() {
    return RecoveryNote.of(image, ID);
  }
}
