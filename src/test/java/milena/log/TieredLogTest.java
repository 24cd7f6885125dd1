package milena.log;

import static milena.log.TestBatches.NOW;
import static milena.log.TieredLog.LATER;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import milena.common.config.LogConfig;
import milena.log.PartitionLog.OpenOptions;
import milena.log.disk.LogFiles;
import milena.log.producer.AppendOutcome;
import milena.log.segment.LeaderEpochs;
import milena.log.segment.LogClosedException;
import milena.log.segment.OffsetMovedException;
import milena.log.segment.OffsetOutOfLogException;
import milena.record.AbortedTransaction;
import milena.record.AppendOrigin;
import milena.simulation.disk.MemoryDisk;
import org.junit.After;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A log whose oldest records are only in the store. */
public class TieredLogTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private TieredLog leader;
  private TieredLog follower;

  @Before
  public void open() throws IOException {
    leader = new TieredLog(folder.newFolder().toPath());
    follower = new TieredLog(folder.newFolder().toPath());
  }

  @After
  public void close() {
    leader.close();
    follower.close();
  }

  private TieredLog threeEpochs() throws IOException {
    return leader.fill(30, 1).fill(70, 2).fill(250, 4);
  }

  private Path file(String name) {
    return leader.directory.resolve(name);
  }

  // Retention.

  @Test
  public void onlySegmentsInTheStoreLeaveTheDiskAndTheLogStartStays() throws IOException {
    threeEpochs();
    assertEquals("0 0 250", leader.retain(-1).extent());
    assertEquals("0 0 250", leader.retain(99).extent());
    assertEquals("0 100 250", leader.retain(199).extent());
    assertEquals(2, leader.log.view().epochOfOffset(42));
    assertEquals("0 250 250", leader.retain(250).extent());
    assertEquals("0 250 260", leader.fill(260, 4).extent());
  }

  @Test
  public void theLocalLimitsDecide() throws IOException {
    long bytes = threeEpochs().log.view().sizeInBytes();
    leader.log.reconfigure(TieredLog.config(Map.of("local.retention.ms", -2)));
    assertEquals("0 0 250", leader.retain(200).extent());
    leader.log.reconfigure(
        TieredLog.config(Map.of("local.retention.ms", -2, "local.retention.bytes", bytes / 2)));
    assertEquals("0 100 250", leader.retain(200).extent());
    leader.log.reconfigure(TieredLog.config(Map.of("cleanup.policy", "")));
    assertEquals("0 200 250", leader.retain(200).extent());
  }

  @Test
  public void withoutCopiesOnlyTheLogStartRemovesSegments() throws IOException {
    threeEpochs()
        .log
        .reconfigure(
            TieredLog.config(
                Map.of(
                    "remote.log.copy.disable", true, "retention.ms", 1, "local.retention.ms", -2)));
    assertEquals("0 0 250", leader.retain(200).extent());
    leader.log.raiseLogStart(100);
    assertEquals(2, leader.retain(200).log.view().segmentCount());
  }

  @Test
  public void aPreparedDeletionWaitsForItsFlushAndNotForLaterSegments() throws IOException {
    LogCleanup cleanup = threeEpochs().log.cleanup();
    RetentionPlan plan = cleanup.planRetention(LATER, 250, 100);
    LogFlush earlier = leader.log.startFlush();
    assertFalse(cleanup.prepare(plan, LATER));
    earlier.force();
    Assert.assertThrows(IllegalStateException.class, () -> cleanup.delete(plan, LATER));
    leader.log.flush(LATER);
    assertEquals(plan, cleanup.planRetention(LATER, 250, 200));
    assertTrue(cleanup.prepare(plan, LATER));
  }

  @Test
  public void aLateFlushDoesNotMarkAFullyTruncatedLog() throws IOException {
    LogCleanup cleanup = threeEpochs().log.cleanup();
    cleanup.prepare(cleanup.planRetention(LATER, 250, 100), LATER);
    LogFlush late = leader.log.startFlush();
    leader.log.truncateFullyAndStartAt(500);
    late.force();
    leader.crash();
    assertEquals("500 500 500", leader.extent());
  }

  @Test
  public void aReadTellsMovedRecordsFromDeletedOnes() throws Exception {
    threeEpochs().retain(100).log.raiseLogStart(20);
    LogView view = leader.log.view();
    Assert.assertThrows(OffsetOutOfLogException.class, () -> view.read(19, 250, 100, true));
    Assert.assertThrows(OffsetMovedException.class, () -> view.read(20, 250, 100, true));
    assertEquals(150, TestBatches.readAll(view, 100, 250, 1000).size());
    assertEquals(100, view.offsetForTimestamp(NOW).orElseThrow().offset());
  }

  // Recovery.

  @Test
  public void logStartEpochsAndProducersOutlastAllCheckpointFiles() throws Exception {
    threeEpochs().log.raiseLogStart(20);
    leader.retain(200).close();
    Files.delete(file(LogFiles.LEADER_EPOCHS));
    leader.open(TieredLog.UNKNOWN);
    assertEquals("20 200 250", leader.extent());
    assertEquals(
        LeaderEpochs.EMPTY.with(1, 20).with(2, 30).with(4, 70), leader.log.view().epochs());
    assertKnowsProducerOf(42, leader);
  }

  @Test
  public void theCheckpointMayRaiseTheLogStart() throws IOException {
    threeEpochs().retain(200).log.close();
    leader.open(new OpenOptions(250, 120, 0, true, Integer.MAX_VALUE));
    assertEquals("120 200 250", leader.extent());
  }

  @Test
  public void aStaleCheckpointIsNotTakenForAGap() throws IOException {
    threeEpochs().retain(100).log.raiseLogStart(210);
    leader.retain(100).crash();
    assertEquals("200 200 250", leader.extent());
  }

  @Test
  public void aDamagedMarkGivesUpNoRecords() throws IOException {
    threeEpochs().retain(100).close();
    Files.write(file(LogFiles.TIER_MARK), new byte[] {-1, 0, '\n'});
    leader.open(TieredLog.UNKNOWN);
    assertEquals("0 100 250", leader.extent());
  }

  @Test
  public void missingSegmentsDoNotCostTheRecordsInTheStore() throws IOException {
    threeEpochs().retain(200).log.close();
    Files.delete(file(LogFiles.name(200, LogFiles.LOG)));
    leader.open(new OpenOptions(250, 0, 0, true, Integer.MAX_VALUE));
    assertEquals("0 250 250", leader.extent());
    assertEquals(2, leader.log.view().epochOfOffset(42));
  }

  @Test
  public void aLogThatHasLeftTheTierStartsOnItsDisk() throws IOException {
    assertTrue(threeEpochs().retain(100).log.leaveTier());
    assertEquals("100 100 250", leader.extent());
    leader.crash();
    assertEquals("100 100 250", leader.extent());
    assertFalse(leader.log.leaveTier());
  }

  // Truncation.

  @Test
  public void aTruncationAtTheLocalStartKeepsTheHistory() throws Exception {
    threeEpochs().retain(100).log.truncateTo(100);
    assertEquals("0 100 100", leader.extent());
    assertEquals(4, leader.log.latestEpoch());
    assertKnowsProducerOf(42, leader);
  }

  @Test
  public void aTruncationBelowItEmptiesTheLogAtItsLogStart() throws IOException {
    threeEpochs().retain(100).log.raiseLogStart(20);
    leader.log.truncateTo(50);
    assertEquals("20 20 20", leader.extent());
    assertEquals(-1, leader.log.latestEpoch());
    leader.crash();
    assertEquals("20 20 20", leader.extent());
  }

  // Followers.

  private void followFrom(long offset) throws IOException {
    LogView view = leader.log.view();
    byte[] sent = view.historyUpTo(offset).toBytes();
    follower.log.restartBehind(TieredHistory.parse(sent).orElseThrow());
  }

  @Test
  public void aFollowerWithOldRecordsBeginsAtTheLeadersLocalStart() throws Exception {
    follower.follow(leader.fill(30, 1).fill(150, 2).log.view());
    leader.fill(350, 3).retain(300);
    followFrom(-1);
    assertEquals("0 300 300", follower.extent());
    follower.crash();
    follower.follow(leader.log.view());
    assertEquals("0 300 350", follower.extent());
    assertEquals(leader.log.view().epochs(), follower.log.view().epochs());
    assertKnowsProducerOf(42, follower);
  }

  @Test
  public void aFollowerThatSkipsBeginsWithASegment() throws IOException {
    threeEpochs().retain(100);
    followFrom(199);
    assertEquals("0 100 100", follower.extent());
    followFrom(200);
    assertEquals("0 200 200", follower.extent());
  }

  @Test
  public void aTransactionThatBeganInTheStoreStaysOpenUntilItsMarker() throws IOException {
    leader.fill(50, 1).begin(1000);
    leader.fill(220, 1).abort(1000);
    leader.retain(200);
    followFrom(-1);
    assertEquals(50, follower.log.lastStableOffset(200));
    follower.follow(leader.log.view());
    assertEquals(50, follower.log.lastStableOffset(220));
    assertEquals(221, follower.log.lastStableOffset(221));
    follower.crash();
    assertEquals(
        List.of(new AbortedTransaction(1000, 50, 220)),
        follower.log.view().abortedTransactions(0, 100));
  }

  @Test
  public void aLeaderWithoutAValidSnapshotStillTellsOfOldProducers() throws Exception {
    threeEpochs().retain(100);
    Path snapshot = file(LogFiles.name(100, LogFiles.PRODUCER_SNAPSHOT));
    Files.write(snapshot, new byte[20]);
    followFrom(-1);
    assertEquals(10, follower.log.view().activeProducers().size());
    Files.delete(snapshot);
    followFrom(-1);
    follower.follow(leader.log.view());
    assertKnowsProducerOf(42, follower);
  }

  @Test
  public void aLeaderWithoutASnapshotStillTellsOfTransactionsThatSpanIt() throws IOException {
    leader.fill(50, 1).begin(1000);
    leader.fill(220, 1).abort(1000);
    leader.retain(200);
    Files.delete(file(LogFiles.name(200, LogFiles.PRODUCER_SNAPSHOT)));
    assertFollowerKnowsOfAbort();
  }

  @Test
  public void aReplacedSnapshotHasTheAbortedTransactionsThatSpanIt() throws IOException {
    leader.fill(50, 1).begin(1000);
    leader.fill(220, 1).abort(1000);
    retainWithoutSnapshot(200);
    assertFollowerKnowsOfAbort();
  }

  @Test
  public void aReplacedSnapshotHasTheOpenTransactionsThatSpanIt() throws IOException {
    leader.fill(50, 1).begin(1000);
    leader.fill(210, 1).appendTransactional(1000, 1);
    retainWithoutSnapshot(200);
    leader.abort(1000);
    assertFollowerKnowsOfAbort();
  }

  @Test
  public void recoveryWithoutAValidSnapshotKeepsTheAbortedTransactionsThatSpanIt()
      throws IOException {
    leader.fill(50, 1).begin(1000);
    leader.fill(220, 1).abort(1000);
    leader.retain(200);
    Path snapshot = file(LogFiles.name(200, LogFiles.PRODUCER_SNAPSHOT));
    Files.delete(snapshot);
    leader.crash();
    Files.write(snapshot, new byte[20]);
    leader.crash();
    assertKnowsOfAbort(leader);
    assertFollowerKnowsOfAbort();
  }

  private void retainWithoutSnapshot(long offset) throws IOException {
    leader.close();
    Files.delete(file(LogFiles.name(offset, LogFiles.PRODUCER_SNAPSHOT)));
    leader.open(TieredLog.UNKNOWN);
    assertEquals(offset, leader.retain(offset).log.localStartOffset());
  }

  private void assertFollowerKnowsOfAbort() throws IOException {
    followFrom(-1);
    follower.follow(leader.log.view());
    assertKnowsOfAbort(follower);
  }

  private static void assertKnowsOfAbort(TieredLog replica) throws IOException {
    assertEquals(
        List.of(new AbortedTransaction(1000, 50, 220)),
        replica.log.view().abortedTransactions(0, 100));
    assertEquals(221, replica.log.lastStableOffset(221));
  }

  @Test
  public void aViewFromBeforeRetentionGivesNoHistory() throws IOException {
    LogView outdated = threeEpochs().retain(100).log.view();
    leader.retain(200);
    Assert.assertThrows(LogClosedException.class, () -> outdated.historyUpTo(-1));
  }

  @Test
  public void aLostSnapshotIsReplacedBeforeItsSegmentsGo() throws Exception {
    threeEpochs();
    retainWithoutSnapshot(200);
    leader.crash();
    assertKnowsProducerOf(42, leader);
  }

  @Test
  public void aFollowerOfAnEncryptedTopicNeedsNoKey() throws Exception {
    leader.log.useKeys(() -> KeyedLog.BOTH, new SecureRandom()::nextBytes);
    LogConfig encrypted = TieredLog.config(Map.of(LogConfig.ENCRYPTION_KEY, "shop-1"));
    leader.log.reconfigure(encrypted);
    follower.log.reconfigure(encrypted);
    threeEpochs().retain(100);
    followFrom(-1);
    follower.follow(leader.log.view());
    assertEquals("0 200 250", follower.retain(200).extent());
    try (LogSlice slice = follower.log.view().read(200, 250, 1000, true)) {
      assertTrue(slice.isEncrypted());
    }
  }

  /** As the leader, the log finds that producer's last batch repeated, and takes its next one. */
  private static void assertKnowsProducerOf(long offset, TieredLog tiered) throws Exception {
    long last = offset / 10 * 10 + 9;
    assertEquals(
        new AppendOutcome.Duplicate(last, last, NOW + last),
        tiered.log.append(TieredLog.batch(last), 9, AppendOrigin.CLIENT, NOW));
    AppendOutcome next =
        TestBatches.append(tiered.log, TestBatches.of(offset / 10, 0, 10, "next"), 9, NOW);
    assertTrue(next.toString(), next instanceof AppendOutcome.Appended);
  }

  @Test
  public void aCrashDuringARestartGivesTheSkippedOffsetsNoLeaderEpoch() throws IOException {
    boolean hasCrashed = true;
    for (int changes = 0; hasCrashed; changes++) {
      MemoryDisk disk = new MemoryDisk();
      try (TieredLog follower = new TieredLog(disk.getPath("t-0")).fill(2, 3)) {
        disk.freezeAfter(changes);
        try {
          follower.log.truncateFullyAndStartAt(27);
          hasCrashed = false;
        } catch (IOException crash) {
          assertTrue(disk.isFrozen());
        }
        disk.unfreeze();
        follower.crash();

        long end = follower.log.logEndOffset();
        assertEquals(end == 2 ? 3 : -1, follower.log.epochs().epochOf(end - 1));
      }
    }
  }
}
