package milena.log;

import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.OffsetRange;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.log.PartitionLog.OpenOptions;
import milena.log.disk.IncompleteMark;
import milena.log.disk.JournalMark;
import milena.log.disk.LogFiles;
import milena.log.producer.AppendOutcome;
import milena.log.segment.LeaderEpochs;
import milena.log.segment.StrayBatches;
import milena.record.AppendOrigin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** What a replica concludes from the files that a crash or an operator has left. */
public class LogRecoveryTest extends JUnitSuite {
  private static final int BATCH_BYTES = TestBatches.of(7, 0, 0, "v").remaining();
  private static final LeaderEpochs EPOCHS = LeaderEpochs.EMPTY.with(1, 0).with(2, 2).with(3, 4);
  private static final LogConfig COMPACTED =
      TestSettings.topic(Map.of("cleanup.policy", "compact"));

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private Path directory;
  private LogConfig config = LogConfig.DEFAULT;
  private PartitionLog log;

  /** One producer has written offsets 0 to 5. Each two of them have a segment and an epoch. */
  @Before
  public void write() throws Exception {
    directory = folder.newFolder().toPath();
    open(OpenOptions.NEW, replica(0, 0));
    for (int offset = 0; offset < 6; offset++) {
      if (offset == 2 || offset == 4) {
        log.roll(NOW);
      }
      append(offset, 1 + offset / 2);
      log.writeStaged();
    }
    log.close();
  }

  @After
  public void close() {
    log.closeWithoutFlush();
  }

  @Test
  public void aLossIsRememberedAfterTheCheckpointHasForgottenIt() throws Exception {
    shorten(4, 1);
    open(crashed(0), replica(6, 3));
    Optional<IncompleteMark> loss = Optional.of(new IncompleteMark(5, 6, 5L * BATCH_BYTES, 3));
    assertEquals(loss, log.verdict().incomplete());

    open(crashed(0), replica(5, 9));
    assertEquals(loss, log.verdict().incomplete());
  }

  @Test
  public void aLossIsForgottenOnceTheRecordsArePutBack() throws Exception {
    byte[] whole = Files.readAllBytes(segment(4));
    shorten(4, 1);
    open(crashed(0), replica(6, 3));
    Files.write(segment(4), whole);

    open(crashed(0), replica(6, 3));
    assertEquals(Optional.empty(), log.verdict().incomplete());
    assertEquals(Optional.empty(), IncompleteMark.read(directory));
  }

  @Test
  public void aVanishedDirectoryIsALossEvenWithoutAHighWatermark() throws Exception {
    directory = folder.newFolder().toPath();
    open(crashed(0), new ReplicaFacts(0, -1, 3, true, true));
    assertTrue(log.verdict().incomplete().isPresent());
  }

  @Test
  public void aMissingSegmentIsRememberedAfterItsTracesAreGone() throws Exception {
    config = COMPACTED;
    Files.delete(segment(2));
    open(stopped(), replica(6, 3));
    assertEquals(List.of(new OffsetRange(2, 4)), log.verdict().missing());
    Files.delete(directory.resolve(LogFiles.SEGMENT_LIST));

    open(crashed(6), replica(6, 3));
    assertEquals(List.of(new OffsetRange(2, 4)), log.verdict().missing());
  }

  @Test
  public void aSoleReplicaOfACompactedLogReportsAMissingSegmentAsALoss() throws Exception {
    config = COMPACTED;
    Files.delete(segment(2));
    open(stopped(), new ReplicaFacts(6, -1, 3, false, false));
    assertEquals(Optional.of(2L), log.verdict().incomplete().map(IncompleteMark::intactEnd));
  }

  @Test
  public void aReplicaWithoutSegmentsDoesNotTakeItsRecordsForDeleted() throws Exception {
    for (long base : List.of(0, 2, 4)) {
      Files.delete(segment(base));
    }
    open(stopped(), replica(0, 3));
    assertEquals(0, log.logStartOffset());
    assertEquals(List.of(new OffsetRange(0, 6)), log.verdict().missing());
  }

  @Test
  public void aRetryOfABatchThatACrashHasTakenIsNoDuplicate() throws Exception {
    shorten(4, 0);
    open(crashed(0), replica(0, 3));
    log.append(TestBatches.plain(NOW, "a", "b"), 4, AppendOrigin.CLIENT, NOW);
    log.writeStaged();
    log.flush(NOW);

    open(crashed(6), replica(0, 4));
    assertEquals(new AppendOutcome.Appended(6, 6), append(4, 4));
  }

  @Test
  public void aRetryOfABatchThatIsMissingAfterACleanShutdownIsNoDuplicate() throws Exception {
    shorten(4, 1);
    open(stopped(), replica(6, 3));
    assertFalse(append(5, 4) instanceof AppendOutcome.Duplicate);
  }

  @Test
  public void missingEpochsAreRebuiltFromAllSegments() throws Exception {
    Files.delete(directory.resolve(LogFiles.LEADER_EPOCHS));
    open(stopped(), replica(6, 3));
    assertEquals(EPOCHS, log.epochs());
  }

  @Test
  public void afterACrashTheBatchesOverruleTheEpochCheckpoint() throws Exception {
    LeaderEpochs.EMPTY
        .with(1, 0)
        .with(2, 2)
        .with(8, 3)
        .write(directory.resolve(LogFiles.LEADER_EPOCHS));
    open(crashed(0), replica(0, 9));
    assertEquals(EPOCHS, log.epochs());
  }

  @Test
  public void anOlderCopyIsRecognizedByTheEpochOfItsLastCommittedRecord() throws Exception {
    open(stopped(), new ReplicaFacts(4, 2, 3, true, false));
    assertEquals(Optional.empty(), log.verdict().incomplete());

    config = COMPACTED;
    open(stopped(), new ReplicaFacts(4, 0, 3, true, false));
    assertTrue(log.verdict().incomplete().isPresent());
  }

  @Test
  public void recordsBelowTheStartOfAnotherLogsCheckpointAreKept() throws Exception {
    open(new OpenOptions(20, 10, 0, false, Integer.MAX_VALUE), replica(20, 3));
    assertEquals(0, log.logStartOffset());
    assertEquals(6, TestBatches.readAll(log.view(), 0, 6, BATCH_BYTES).size());
  }

  @Test
  public void aCompactedLogEndsAtASegmentThatWasNotFsynced() throws Exception {
    config = COMPACTED;
    shorten(2, 1);
    Files.createFile(LogFiles.path(directory, 2, LogFiles.UNFORCED));
    open(crashed(2), replica(0, 3));
    assertEquals(3, log.logEndOffset());
    assertEquals(4, StrayBatches.in(directory).get(0).firstOffset());
  }

  @Test
  public void nothingIsAppendedToASegmentWithADamagedEnd() throws Exception {
    byte[] bytes = Files.readAllBytes(segment(4));
    bytes[BATCH_BYTES + Long.BYTES] = 0x7f;
    Files.write(segment(4), bytes);
    open(stopped(), replica(6, 3));
    assertEquals(List.of(new OffsetRange(5, 6)), log.verdict().missing());
    assertTrue(Files.exists(segment(6)));
  }

  @Test
  public void anEarlierJournalCannotChangeAnOpenedLog() throws Exception {
    new JournalMark(directory, 4, 1).create();
    open(crashed(0), replica(0, 3));
    assertEquals(List.of(), JournalMark.among(LogFiles.namesIn(directory), directory));
  }

  @Test
  public void aNewReplicaOfATieredPartitionThatHadALeaderMustCheckRemoteStorage() throws Exception {
    config = TieredLog.config(Map.of());
    open(stopped(), replica(6, 3));
    assertFalse(UncheckedEnd.isMarked(log));
    for (int leaderEpoch : List.of(0, 1)) {
      directory = folder.newFolder().toPath();
      open(OpenOptions.NEW, replica(0, leaderEpoch));
      assertEquals(leaderEpoch > 0, UncheckedEnd.isMarked(log));
    }
  }

  private static OpenOptions stopped() {
    return new OpenOptions(6, 0, 0, true, Integer.MAX_VALUE);
  }

  private static OpenOptions crashed(long recoveryPoint) {
    return new OpenOptions(recoveryPoint, 0, 0, false, Integer.MAX_VALUE);
  }

  private static ReplicaFacts replica(long highWatermark, int leaderEpoch) {
    return new ReplicaFacts(highWatermark, -1, leaderEpoch, true, false);
  }

  private void open(OpenOptions options, ReplicaFacts facts) throws IOException {
    if (log != null) {
      log.closeWithoutFlush();
    }
    log =
        PartitionLog.open(
            directory,
            new TopicPartition("t", 0),
            new Uuid(1, 1),
            config,
            options,
            Optional.of(facts),
            NOW);
  }

  private AppendOutcome append(int sequence, int leaderEpoch) throws Exception {
    return TestBatches.append(log, TestBatches.of(7, 0, sequence, "v"), leaderEpoch, NOW);
  }

  private Path segment(long baseOffset) {
    return LogFiles.path(directory, baseOffset, LogFiles.LOG);
  }

  private void shorten(long baseOffset, long batches) throws IOException {
    try (FileChannel file = FileChannel.open(segment(baseOffset), StandardOpenOption.WRITE)) {
      file.truncate(batches * BATCH_BYTES);
    }
  }
}
