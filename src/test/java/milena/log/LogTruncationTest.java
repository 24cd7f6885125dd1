package milena.log;

import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.log.compaction.Compaction;
import milena.log.disk.LogFiles;
import milena.log.producer.AppendOutcome;
import milena.log.segment.LeaderEpochs;
import milena.record.AppendOrigin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Truncated records leave nothing behind that would drop or misjudge the records after them. */
public class LogTruncationTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private Path directory;
  private PartitionLog log;

  /** One producer has written offsets 0 and 1 in epoch 1, and offsets 2 and 3 in epoch 2. */
  @Before
  public void write() throws Exception {
    directory = folder.getRoot().toPath();
    open(PartitionLog.OpenOptions.NEW);
    for (int sequence = 0; sequence < 4; sequence++) {
      append(sequence, 1 + sequence / 2);
    }
    log.writeStaged();
  }

  @After
  public void close() {
    log.closeWithoutFlush();
  }

  @Test
  public void aRetryOfATruncatedBatchIsNoDuplicate() throws Exception {
    assertTrue(log.truncateTo(2));
    assertTrue(append(1, 3) instanceof AppendOutcome.Duplicate);
    assertEquals(new AppendOutcome.Appended(2, 2), append(2, 3));
  }

  @Test
  public void aRestartedLogKnowsNoEarlierBatches() throws Exception {
    append(4, 2);
    log.truncateFullyAndStartAt(10);
    assertEquals(10, log.logStartOffset());
    assertEquals(new AppendOutcome.Appended(10, 10), append(0, 3));
    log.writeStaged();
    assertEquals(1, TestBatches.readAll(log.view(), 10, 11, 1_000).size());
  }

  @Test
  public void aSnapshotOfDeletedRecordsIsNotLoadedAfterACrash() throws Exception {
    log.roll(NOW);
    log.flush(NOW);
    log.truncateFullyAndStartAt(0);
    log.append(TestBatches.plain(NOW, "a", "b", "c", "d"), 3, AppendOrigin.CLIENT, NOW);
    log.writeStaged();
    log.flush(NOW);
    log.closeWithoutFlush();

    open(new PartitionLog.OpenOptions(4, 0, 0, false, Integer.MAX_VALUE));
    assertEquals(new AppendOutcome.Appended(4, 4), append(0, 3));
  }

  @Test
  public void stagedRecordsAreTruncatedToo() throws Exception {
    append(4, 2);
    append(5, 2);
    assertTrue(log.truncateTo(5));
    assertEquals(5, log.logEndOffset());
  }

  @Test
  public void recordsInPlaceOfTruncatedOnesDoNotCountAsFsynced() throws Exception {
    log.flush(NOW);
    log.truncateTo(2);
    assertFalse("or a power loss would bring the records back", log.hasUnflushedTruncation());
    assertEquals(2, log.durableEnd());
    log.truncateFullyAndStartAt(0);
    assertEquals(0, log.durableEnd());
  }

  @Test
  public void theEpochsOfTruncatedRecordsAreRemovedFromTheCheckpoint() throws Exception {
    log.flush(NOW);
    log.truncateTo(2);
    assertEquals(
        LeaderEpochs.EMPTY.with(1, 0),
        LeaderEpochs.read(directory.resolve(LogFiles.LEADER_EPOCHS)));
  }

  @Test
  public void aCompactionOfTheEarlierSegmentsIsCancelled() throws Exception {
    log.reconfigure(TestSettings.topic(Map.of("cleanup.policy", "compact")));
    for (boolean isRestarted : List.of(false, true)) {
      log.roll(NOW);
      Compaction running = log.cleanup().planCompaction(NOW, log.logEndOffset()).orElseThrow();
      if (isRestarted) {
        log.truncateFullyAndStartAt(0);
      } else {
        log.truncateTo(2);
      }
      assertTrue(running.isCancelled());
    }
  }

  @Test
  public void anEpochWithoutRecordsIsRemovedByATruncationAtTheEnd() throws Exception {
    log.beginEpoch(3);
    assertFalse(log.truncateTo(4));
    assertEquals(2, log.latestEpoch());
  }

  private void open(PartitionLog.OpenOptions options) throws IOException {
    log =
        PartitionLog.open(
            directory, new TopicPartition("t", 0), new Uuid(1, 1), LogConfig.DEFAULT, options, NOW);
  }

  private AppendOutcome append(int sequence, int leaderEpoch) throws Exception {
    return TestBatches.append(log, TestBatches.of(7, 0, sequence, "v"), leaderEpoch, NOW);
  }
}
