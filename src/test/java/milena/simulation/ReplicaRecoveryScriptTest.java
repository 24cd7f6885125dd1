package milena.simulation;

import static milena.simulation.ScriptedCluster.ONE_RECORD;
import static milena.simulation.ScriptedCluster.segment;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import milena.log.disk.IncompleteMark;
import milena.log.disk.LogFiles;
import milena.simulation.ScriptedCluster.Snapshot;
import milena.simulation.disk.MemoryDirectory;
import milena.simulation.disk.MemoryFile;
import milena.testing.SeedRule;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Scripted regression tests of replicas that return with lost, damaged or outdated files. */
public class ReplicaRecoveryScriptTest extends JUnitSuite {
  private static final Map<String, String> SMALL_SEGMENTS =
      Map.of("internal.segment.bytes", ONE_RECORD);
  private static final Map<String, String> UNCLEAN_ELECTIONS =
      Map.of("internal.segment.bytes", ONE_RECORD, "unclean.leader.election.enable", "true");

  @Rule public final SeedRule seeds = new SeedRule();
  @Rule public final ScriptedCluster cluster = new ScriptedCluster(seeds);

  @Test
  public void aFollowerDoesNotReplaceALeaderWithNewerRecordsBelowTheFollowersLogStart() {
    cluster.create(2, Map.of());
    List<Entry> common = cluster.write(2);
    Snapshot undetectable = cluster.snapshot(1, true);
    List<Entry> lost = cluster.write(6);
    cluster.deleteRecordsBefore(6);
    cluster.awaitUpkeep();
    cluster.crash(2);
    cluster.crash(1);
    cluster.restoreDisk(undetectable);
    cluster.start(1);
    cluster.awaitLeader(1);
    List<Entry> newer = cluster.write(2);

    cluster.start(2);
    cluster.awaitIsr(1, 2);

    assertEquals(1, cluster.partition().leader());
    assertEquals(
        lost.subList(4, 6),
        cluster.replica(2).files.setAside().stream()
            .filter(each -> each.offset() >= 6)
            .sorted(Comparator.comparing(Entry::offset))
            .toList());
    assertEquals(concat(common, newer), cluster.records(1));
  }

  @Test
  public void aDamagedLogWithOneMoreRecordLeadsIfItIsTheFirstReplica() {
    electAfterDamage(1, 2, 1);
  }

  @Test
  public void aDamagedLogWithOneMoreRecordLeadsIfItIsTheLastReplica() {
    electAfterDamage(2, 1, 1);
  }

  @Test
  public void anIntactLogLeadsIfADamagedLogIsNoLonger() {
    electAfterDamage(1, 2, 0);
  }

  private void electAfterDamage(int damaged, int intact, int moreRecords) {
    cluster.create(2, SMALL_SEGMENTS);
    cluster.write(1);
    // Both logs must end in the same leader epoch, or the epoch would decide.
    cluster.crash(intact);
    cluster.start(intact);
    cluster.awaitLeader(damaged);
    cluster.awaitIsr(1, 2);
    List<Entry> written = cluster.write(3);
    cluster.crash(intact);
    written = concat(written, cluster.write(moreRecords));
    cluster.shutDown(damaged);
    cluster.deleteFile(damaged, segment(0));

    cluster.start(1, 2);

    int leader = cluster.awaitElectionByComparison();
    cluster.awaitLeader(leader);
    assertTrue("acknowledged records are lost", cluster.records(leader).containsAll(written));
    assertEquals(moreRecords > 0 ? damaged : intact, leader);
  }

  @Test
  public void aReplicaThatCrashesAfterItsElectionWithALossLeadsWithoutAnotherComparison() {
    cluster.create(2, SMALL_SEGMENTS);
    cluster.crash(2);
    List<Entry> kept = cluster.write(2);
    cluster.write(1);
    cluster.shutDown(1);
    cluster.emptyFile(1, segment(2));
    cluster.start(1, 2);
    assertEquals(1, cluster.awaitElectionByComparison());
    cluster.crash(1, 2);

    cluster.start(1);

    cluster.awaitLeader(1);
    assertEquals(kept, cluster.records(1));
  }

  @Test
  public void aSegmentThatRecoveryHasRemovedStaysRemovedAfterAnotherPowerLoss() {
    loseAllRecordsFromTheLogStartOn();
    cluster.start(1);
    cluster.await("the open log", () -> cluster.replica(1).view() != null);

    cluster.losePower(1);

    assertFalse(cluster.replica(1).files.names().contains(segment(0)));
  }

  /** Leaves both brokers stopped, and broker 1 with one record and the log start offset 3. */
  private void loseAllRecordsFromTheLogStartOn() {
    cluster.create(2, Map.of());
    cluster.crash(2);
    cluster.write(1);
    cluster.sync(1);
    cluster.write(4);
    cluster.deleteRecordsBefore(3);
    cluster.awaitUpkeep();
    cluster.losePower(1);
  }

  @Test
  public void aCrashAfterAFailedCheckpointDoesNotMakeAnAcceptedLossCountAgain() {
    electWithLossAndFailCheckpoint();
    cluster.await("the failure", () -> !cluster.disk(1).failsNextOpen());
    cluster.crash(1, 2);

    cluster.start(1);

    cluster.awaitLeader(1);
  }

  private void electWithLossAndFailCheckpoint() {
    cluster.create(2, Map.of());
    cluster.crash(2);
    cluster.write(1);
    cluster.sync(1);
    cluster.write(4);
    cluster.awaitUpkeep();
    cluster.losePower(1);
    cluster.start(1, 2);
    assertEquals(1, cluster.awaitElectionByComparison());
    cluster.cutNetwork(2, 1);
    cluster.disk(1).failNextOpen();
  }

  @Test
  public void aFailedCheckpointDoesNotMakeAnAcceptedLossCountAgain() {
    electWithLossAndFailCheckpoint();
    cluster.awaitLeader(1);
    List<Entry> acknowledged = cluster.write(2);
    cluster.crash(1, 2);

    cluster.start(1);

    cluster.awaitLeader(1);
    assertTrue(cluster.records(1).containsAll(acknowledged));
  }

  @Test
  public void aLogThatRecoveryHasEmptiedAlsoLeadsWithoutAnotherComparison() {
    loseAllRecordsFromTheLogStartOn();
    cluster.start(1, 2);
    assertEquals(1, cluster.awaitElectionByComparison());
    cluster.crash(1, 2);

    cluster.start(1);

    cluster.awaitLeader(1);
    assertEquals(3, cluster.write(1).get(0).offset());
  }

  @Test
  public void anOutdatedMarkDoesNotMakeIntactRecordsCountAsLost() throws IOException {
    cluster.create(1, Map.of());
    cluster.write(1);
    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 0));
    List<Entry> written = cluster.records(1);
    cluster.shutDown(1);
    // A power loss undoes the mark's removal, after retention has made the log smaller.
    new IncompleteMark(1, 0, Long.MAX_VALUE, 0)
        .write(cluster.disk(1).getPath(SimulatedBroker.LOG_DIRECTORY).resolve("t-0"));
    cluster.start(1);
    cluster.awaitLeader(1);

    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 0));

    assertEquals(written, cluster.records(1));
  }

  @Test
  public void deletedRecordsThatReappearReplaceAFollowersUncommittedOnes() {
    cluster.create(2, Map.of());
    cluster.writeUncommittedAndCrash(1);
    cluster.awaitLeader(2);
    List<Entry> committed = cluster.write(20); // recovery reads only past the last index entry
    cluster.deleteRecordsBefore(2);
    dropDeletedEpochs(2);
    committed = concat(committed, cluster.write(1)); // this saves the epochs
    cluster.shutDown(2);
    cluster.replica(2).broker.logDirectory().remove("log-start-offset-checkpoint");
    cluster.start(2);
    cluster.awaitLeader(2);

    cluster.start(1);

    cluster.awaitIsr(1, 2);
    assertEquals(committed, cluster.records(1));
  }

  @Test
  public void aFollowerJoinsTheIsrOfAnEmptyLogOnlyWithoutItsUncomparedRecords() {
    cluster.create(2, Map.of());
    cluster.writeUncommittedAndCrash(2);
    cluster.awaitLeader(2);
    cluster.write(2);
    cluster.deleteRecordsBefore(2);
    dropDeletedEpochs(2);
    cluster.cutNetwork(2, 1); // its fetches arrive, but the responses don't
    cluster.start(1);
    cluster.awaitUpkeep();
    assertEquals(List.of(2), cluster.partition().isr());

    cluster.healNetwork();

    cluster.await("a change", () -> cluster.records(1).size() < 2);
    assertEquals("a leader may count it as in sync", 2, cluster.replica(1).log().logEndOffset());
    cluster.awaitIsr(1, 2);
    assertEquals(List.of(), cluster.records(1));
  }

  @Test
  public void aFollowerDoesNotClaimRecordsThatFollowUncomparedOnes() {
    cluster.create(3, Map.of());
    cluster.write(1);
    cluster.writeUncommittedAndCrash(4);
    cluster.awaitLeader(2);
    cluster.write(2);
    cluster.awaitUpkeep();
    cluster.crash(3);
    cluster.deleteRecordsBefore(3);
    dropDeletedEpochs(2);

    cluster.start(1);
    cluster.awaitIsr(1, 2);
    cluster.start(3);

    cluster.awaitIsr(1, 2, 3);
    assertEquals(3, cluster.write(1).get(0).offset());
  }

  @Test
  public void aNewLeaderRejectsAProducersSecondBatchBeforeItsFirst() {
    cluster.create(2, Map.of());
    cluster.awaitUpkeep();
    cluster.shutDown(1);
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, cluster.writeIdempotentlyTo(2, 7, 0));
    cluster.awaitLeader(2);
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, cluster.writeIdempotently(7, 1));
    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 0));
    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 1));
  }

  @Test
  public void aNewLeaderThatHasRejectedNothingAcceptsAForgottenProducer() {
    cluster.create(2, Map.of());
    cluster.write(1);
    cluster.deleteRecordsBefore(1);
    cluster.awaitUpkeep();
    cluster.shutDown(1);
    cluster.awaitLeader(2);
    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 100));
  }

  /** As after its topic was recreated. KafkaJS loses records if such a batch is rejected. */
  @Test
  public void aNewReplicaAcceptsAProducerThatContinues() {
    cluster.create(1, Map.of());
    cluster.write(1);
    cluster.deleteRecordsBefore(1);
    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 100));
  }

  @Test
  public void aRejectedFirstBatchDelaysNoOtherProducer() {
    cluster.create(2, Map.of());
    cluster.write(1);
    cluster.deleteRecordsBefore(1);
    cluster.awaitUpkeep();
    cluster.shutDown(1);
    assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, cluster.writeIdempotentlyTo(2, 7, 0));
    cluster.awaitLeader(2);
    assertEquals(Errors.NONE, cluster.writeIdempotently(8, 100));
  }

  @Test
  public void aSecondBatchIsRejectedAfterTooFewReplicasHaveFailedTheFirst() {
    cluster.create(2, Map.of("min.insync.replicas", "2"));
    cluster.crash(2);
    cluster.awaitUpkeep();
    cluster.startAndRegister(2);
    assertEquals(Errors.NOT_ENOUGH_REPLICAS, cluster.writeIdempotently(7, 0));
    cluster.await(
        "the second batch is rejected for its sequence number",
        () -> cluster.writeIdempotently(7, 1) == Errors.NOT_LEADER_OR_FOLLOWER);
    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 0));
  }

  @Test
  public void theRetryOfAnUncommittedBatchBelowTheLogStartIsNoDuplicate() {
    cluster.create(2, Map.of());
    assertEquals(Errors.NONE, cluster.writeIdempotentlyAndCrash(7));
    cluster.awaitLeader(2);
    cluster.write(1);
    cluster.deleteRecordsBefore(1);
    dropDeletedEpochs(2);
    cluster.start(1);
    cluster.awaitIsr(1, 2);
    cluster.crash(2);
    cluster.awaitLeader(1);

    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 0));

    assertEquals(List.of(7L), cluster.records(1).stream().map(Entry::producer).toList());
  }

  /** A log that is opened forgets the leader epochs below its start. */
  private void dropDeletedEpochs(int leader) {
    cluster.shutDown(leader);
    cluster.start(leader);
    cluster.awaitLeader(leader);
  }

  @Test
  public void aPowerLossDoesNotUndoATruncationBelowTheCheckpointedHighWatermark() {
    cluster.create(2, Map.of());
    cluster.write(2);
    List<Entry> truncated = cluster.writeUncommittedAndCrash(2);
    cluster.sync(1);
    cluster.awaitLeader(2);
    cluster.write(2);
    cluster.start(1);
    cluster.awaitIsr(1, 2);
    cluster.awaitUpkeep();

    cluster.losePower(1);

    assertFalse(truncated.stream().anyMatch(cluster.replica(1)::hasOnDisk));
    cluster.start(1);
    cluster.awaitIsr(1, 2);
    assertEquals(cluster.records(2), cluster.records(1));
  }

  @Test
  public void theRetryOfALostBatchIsAppendedAgain() {
    cluster.create(1, SMALL_SEGMENTS);
    cluster.write(1);
    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 0));
    cluster.write(1);
    cluster.shutDown(1);
    cluster.deleteFile(1, segment(1));
    cluster.start(1);
    cluster.awaitLeader(1);

    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 0));

    assertEquals(1, cluster.records(1).stream().filter(each -> each.producer() == 7).count());
  }

  @Test
  public void theRetryOfALostBatchIsAppendedAgainAfterAFurtherRestart() {
    cluster.create(2, SMALL_SEGMENTS);
    cluster.shutDown(2);
    cluster.write(1);
    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 0));
    cluster.write(1);
    cluster.shutDown(1);
    cluster.deleteFile(1, segment(1));
    cluster.start(1, 2);
    cluster.awaitIsr(1, 2);
    cluster.shutDown(2);
    cluster.shutDown(1);
    cluster.start(1);
    cluster.awaitLeader(1);

    assertEquals(Errors.NONE, cluster.writeIdempotently(7, 0));

    assertEquals(1, cluster.records(1).stream().filter(each -> each.producer() == 7).count());
  }

  @Test
  public void aFollowerCanLeadBeforeItHasDeletedRecordsThatItCouldNotRepair() throws IOException {
    cluster.create(2, SMALL_SEGMENTS);
    ScriptedCluster.Snapshot empty = cluster.snapshot(1, false);
    cluster.write(4);
    cluster.shutDown(2);
    MemoryFile torn = (MemoryFile) cluster.replica(2).files.directory().get(segment(1));
    torn.truncate((int) torn.size() - 5);
    cluster.onFilesChanged(2);
    cluster.deleteRecordsBefore(3);
    cluster.start(2);
    Path partition = cluster.disk(2).getPath(SimulatedBroker.LOG_DIRECTORY).resolve("t-0");
    cluster.await("the end of the repair", () -> intactEndIn(partition) == 4);
    cluster.cutNetwork(1, 2);
    cluster.awaitIsr(1, 2);
    cluster.await("the removal of the mark", () -> intactEndIn(partition) < 0);
    cluster.crash(1);
    cluster.healNetwork();
    cluster.restoreDisk(empty);

    cluster.start(1);

    cluster.awaitIsr(1, 2);
    assertEquals(cluster.records(2), cluster.records(1));
  }

  private static long intactEndIn(Path partition) {
    try {
      return IncompleteMark.read(partition).map(IncompleteMark::intactEnd).orElse(-1L);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  public void aFollowerThatTruncatesItsWholeLogRestartsAtTheLeadersLogStart() {
    rollBackLeaderBelowFollowersLogStart(6, 4);
    cluster.write(6);

    cluster.start(2);

    cluster.awaitIsr(1, 2);
    assertEquals(cluster.records(1), cluster.records(2));
  }

  @Test
  public void anEmptyFollowerJoinsTheIsrOnlyWithTheRecordsBelowItsOldLogStart() {
    rollBackLeaderBelowFollowersLogStart(4, 4);
    cluster.write(3); // both logs end at 4
    cluster.cutNetwork(2, 1); // the first fetch must come from an unfenced broker
    cluster.start(2);
    cluster.awaitUpkeep();

    cluster.healNetwork();

    cluster.awaitIsr(1, 2);
    assertEquals(cluster.records(1), cluster.records(2));
  }

  @Test
  public void anEmptyEligibleFollowerAlsoFetchesTheRecordsBelowItsOldLogStart() {
    cluster.create(2, Map.of("min.insync.replicas", "2"));
    cluster.write(1);
    Snapshot undetectable = cluster.snapshot(1, true);
    cluster.write(3);
    cluster.awaitUpkeep();
    cluster.crash(1);
    cluster.awaitLeader(2);
    cluster.deleteRecordsBefore(4);
    cluster.awaitUpkeep();
    cluster.crash(2);
    cluster.restoreDisk(undetectable);
    cluster.start(1);
    cluster.awaitLeader(1);
    cluster.writeToLeader(4);

    cluster.start(2);

    cluster.awaitIsr(1, 2);
    assertEquals(cluster.records(1), cluster.records(2));
  }

  @Test
  public void aCrashDoesNotRestoreTheLogStartFromBeforeATruncation() {
    rollBackLeaderBelowFollowersLogStart(6, 4);
    cluster.write(3);
    cluster.start(2);
    cluster.await(
        "the truncation",
        () -> cluster.replica(2).view() != null && cluster.replica(2).log().logStartOffset() == 0);

    cluster.crash(2);
    cluster.cutNetwork(2, 1);
    cluster.start(2);

    cluster.await("the open log", () -> cluster.replica(2).view() != null);
    assertEquals(0, cluster.replica(2).log().logStartOffset());
  }

  @Test
  public void recordsThatALeaderHasCommittedWithoutWritingSurviveAMetadataRollback() {
    cluster.create(3, Map.of("min.insync.replicas", "2"));
    List<Entry> first = cluster.write(1);
    cluster.crash(3);
    cluster.awaitIsr(1, 2);
    List<Entry> committed = concat(first, cluster.writeUncommittedAndCrash(3));
    cluster.awaitLeader(2);
    cluster.writeUncommittedAndCrash(1);
    cluster.start(1, 3);
    cluster.awaitLeader(1);
    cluster.await("the commit", () -> cluster.replica(1).view().highWatermark() == 4);
    cluster.crash(1, 3);

    cluster.forgetCandidates();
    cluster.start(1, 2, 3);

    assertEquals(1, cluster.awaitElectionByComparison());
    cluster.awaitIsr(1, 2, 3);
    assertEquals(committed, cluster.records(2));
  }

  /** Leaves broker 1 as the leader with only offset 0, and broker 2 stopped. */
  private void rollBackLeaderBelowFollowersLogStart(int logEnd, int logStart) {
    cluster.create(2, UNCLEAN_ELECTIONS);
    cluster.write(1);
    Snapshot backup = cluster.snapshot(1, false);
    cluster.write(logEnd - 1);
    cluster.deleteRecordsBefore(logStart);
    cluster.awaitUpkeep();
    cluster.shutDown(2);
    cluster.crash(1);
    cluster.restoreDisk(backup);
    cluster.start(1);
    cluster.awaitLeader(1);
  }

  @Test
  public void anOlderCopyThatReachesTheHighWatermarkCheckpointShowsNoUncommittedRecords() {
    restoreCopyWithUncommittedRecords(3, () -> {});
  }

  @Test
  public void anOlderCopyThatEndsBelowTheHighWatermarkCheckpointShowsNoUncommittedRecords() {
    restoreCopyWithUncommittedRecords(1, () -> {});
  }

  @Test
  public void anOlderCopyShowsNoUncommittedRecordsAfterTheEpochCheckpointHasFailed() {
    restoreCopyWithUncommittedRecords(
        3, () -> cluster.disk(1).failOpensOf("milena.committed-epochs.tmp"));
  }

  @Test
  public void anOlderCopyShowsNoUncommittedRecordsAfterOnlyTheEpochCheckpointWasWritten() {
    restoreCopyWithUncommittedRecords(
        3,
        () -> {
          cluster.awaitIsr(1, 2);
          cluster.awaitUpkeep();
          cluster.disk(1).failOpensOf("replication-offset-checkpoint.tmp");
          cluster.write(2);
        });
  }

  private void restoreCopyWithUncommittedRecords(int uncommitted, Runnable afterReturn) {
    cluster.create(2, Map.of());
    List<Entry> first = cluster.write(2);
    cluster.writeUncommittedAndCrash(uncommitted);
    Snapshot copy = cluster.snapshot(1, false);
    cluster.awaitLeader(2);
    cluster.write(2);
    cluster.start(1);
    afterReturn.run();
    cluster.awaitIsr(1, 2);
    cluster.awaitUpkeep();
    List<Entry> committed = cluster.records(2);
    cluster.crash(1);
    cluster.restorePartition(copy);

    cluster.start(1);

    cluster.await("the open log", () -> cluster.replica(1).view() != null);
    assertTrue(cluster.replica(1).view().highWatermark() <= first.size());
    cluster.awaitIsr(1, 2);
    assertEquals(committed, cluster.records(1));
  }

  @Test
  public void aFormerReplicaThatIsAddedAgainAcceptsTheLossOfTheSoleReplica() {
    cluster.create(2, Map.of());
    List<Entry> kept = cluster.write(1);
    Snapshot backup = cluster.snapshot(1, false);
    cluster.write(3);
    cluster.awaitUpkeep();
    cluster.crash(2);
    cluster.reassign(1);
    cluster.crash(1);
    cluster.restoreDisk(backup);
    cluster.start(1);
    cluster.awaitLeader(1);
    List<Entry> newer = cluster.write(1);

    cluster.reassign(1, 2);
    cluster.start(2);

    cluster.awaitIsr(1, 2);
    assertEquals(concat(kept, newer), cluster.records(2));
  }

  @Test
  public void aFormerReplicaThatIsAddedAgainAcceptsTheSoleReplicasPowerLoss() {
    cluster.create(2, Map.of());
    List<Entry> kept = cluster.write(1);
    cluster.sync(1);
    cluster.write(3);
    cluster.shutDown(2);
    cluster.reassign(1);
    cluster.losePower(1);
    cluster.replica(1).broker.logDirectory().remove("replication-offset-checkpoint");
    cluster.onFilesChanged(1);
    cluster.start(1);
    cluster.awaitLeader(1);
    List<Entry> newer = cluster.write(1);

    cluster.reassign(1, 2);
    cluster.start(2);

    cluster.awaitIsr(1, 2);
    assertEquals(concat(kept, newer), cluster.records(2));
  }

  @Test
  public void aTornTopicIdIsRepairedOnceTheFullDiskHasSpace() {
    cluster.create(2, Map.of());
    List<Entry> acknowledged = cluster.write(2);
    cluster.shutDown(2);
    cluster.shutDown(1);
    cluster.emptyFile(1, LogFiles.PARTITION_METADATA);
    cluster.start(1);
    cluster.disk(1).leaveFree(0);
    cluster.awaitUpkeep();

    cluster.disk(1).enlarge();

    cluster.awaitLeader(1);
    assertEquals(acknowledged, cluster.records(1));
    assertTrue(cluster.replica(1).files.directory().get(LogFiles.PARTITION_METADATA).size() > 0);
  }

  @Test
  public void anEmptyLogLeadsIfAPowerLossTakesItsTopicIdAfterACleanShutdown() {
    cluster.create(2, Map.of());
    cluster.shutDown(2);
    cluster.shutDown(1);
    cluster.deleteFile(1, LogFiles.PARTITION_METADATA);

    cluster.start(1);

    cluster.awaitLeader(1); // a replica without a log would wait for broker 2
    assertEquals(0, cluster.write(1).get(0).offset());
  }

  @Test
  public void theLastLeaderIsComparedIfAPowerLossHasAlsoTakenItsDirectoryId() {
    cluster.create(2, Map.of());
    List<Entry> acknowledged = cluster.write(1);
    cluster.sync(1);
    acknowledged = concat(acknowledged, cluster.write(2));
    cluster.shutDown(2);
    cluster.losePower(1);
    MemoryDirectory logDirectory = cluster.replica(1).broker.logDirectory();
    List.copyOf(logDirectory.names()).stream()
        .filter(each -> !each.equals("t-0"))
        .forEach(logDirectory::remove);
    cluster.deleteFile(1, LogFiles.LEADER_EPOCHS);

    cluster.start(1, 2);
    cluster.disk(1).leaveFree(0); // so that the replica first fails in its new directory
    cluster.awaitUpkeep();
    cluster.disk(1).enlarge();

    cluster.await("a leader", () -> cluster.partition().hasLeader());
    assertEquals(2, cluster.partition().leader());
    cluster.awaitIsr(1, 2);
    assertEquals(acknowledged, cluster.records(1));
  }

  @Test
  public void aFollowerSetsRecordsAsideThatLieBelowTheLogStartOfAnUncleanLeader() {
    cluster.create(2, UNCLEAN_ELECTIONS);
    cluster.shutDown(2);
    cluster.write(5);
    cluster.deleteRecordsBefore(4);
    cluster.shutDown(1);
    cluster.start(2);
    cluster.awaitLeader(2);
    List<Entry> lost = cluster.write(2);
    cluster.crash(2);
    cluster.replica(2).broker.logDirectory().remove("replication-offset-checkpoint");
    cluster.start(1);
    cluster.awaitLeader(1);

    cluster.start(2);

    cluster.awaitIsr(1, 2);
    assertEquals(Set.copyOf(lost), cluster.replica(2).files.setAside());
  }

  @Test
  public void aFollowerSetsRecordsAsideThatEndAtTheLogStartOfAnUncleanLeader() {
    cluster.create(2, UNCLEAN_ELECTIONS);
    cluster.shutDown(2);
    cluster.write(4);
    cluster.deleteRecordsBefore(4);
    cluster.shutDown(1);
    cluster.start(2);
    cluster.awaitLeader(2);
    List<Entry> lost = cluster.write(4);
    cluster.shutDown(2);
    cluster.start(1);
    cluster.awaitLeader(1);

    cluster.start(2);

    cluster.awaitIsr(1, 2);
    assertEquals(Set.copyOf(lost), cluster.replica(2).files.setAside());
  }

  @Test
  public void anEligibleFollowerRecoversFromAnErrorWhileItRestartsItsLog() {
    cluster.create(2, Map.of("min.insync.replicas", "2"));
    cluster.write(2);
    cluster.awaitUpkeep();
    Snapshot older = cluster.snapshot(2, true);
    cluster.write(3);
    cluster.deleteRecordsBefore(4);
    cluster.crash(2);
    cluster.restoreDisk(older);
    cluster.cutNetwork(2, 1);
    cluster.start(2);
    cluster.awaitUpkeep();
    cluster.disk(2).failNextOpen();

    cluster.healNetwork();

    cluster.awaitIsr(1, 2);
    assertEquals(cluster.records(1), cluster.records(2));
  }

  private static List<Entry> concat(List<Entry> first, List<Entry> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
