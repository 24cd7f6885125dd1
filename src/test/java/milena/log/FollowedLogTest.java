package milena.log;

import static org.junit.Assert.assertEquals;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import milena.common.OffsetAndEpoch;
import milena.common.config.LogConfig;
import milena.log.PartitionLog.OpenOptions;
import milena.log.producer.AppendOutcome;
import milena.log.producer.AppendOutcome.Appended;
import milena.log.producer.AppendOutcome.Rejected;
import milena.record.RecordBatch;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A follower's log accepts only its leader's batches. */
public class FollowedLogTest extends JUnitSuite {
  private static final long NOW = TestBatches.NOW;
  private static final int DAY_MS = 86_400_000;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  private Path directory;

  @Before
  public void setUp() {
    directory = folder.getRoot().toPath().resolve("t-0");
  }

  private PartitionLog open(OpenOptions options) throws Exception {
    return PartitionLog.open(
        directory, new TopicPartition("t", 0), new Uuid(1, 2), LogConfig.DEFAULT, options, NOW);
  }

  private static ByteBuffer batch(long baseOffset, int epoch, String... values) {
    ByteBuffer batch = TestBatches.plain(NOW, values);
    RecordBatch.at(batch, 0).assign(baseOffset, epoch);
    return batch;
  }

  private static AppendOutcome take(PartitionLog log, int leaderEpoch, ByteBuffer batch)
      throws Exception {
    AppendOutcome outcome = log.appendAsFollower(batch, leaderEpoch, NOW);
    log.writeStaged();
    return outcome;
  }

  private static List<String> values(PartitionLog log) throws Exception {
    LogView view = log.view();
    return TestBatches.readAll(view, view.logStartOffset(), view.logEndOffset(), 1 << 20).stream()
        .map(TestBatches.Read::value)
        .toList();
  }

  @Test
  public void anEmptyLogBeginsWithTheBatchThatContainsItsStartOffset() throws Exception {
    try (PartitionLog log = open(OpenOptions.NEW)) {
      take(log, 3, batch(0, 3, "old"));
      log.truncateFullyAndStartAt(42);
    }
    try (PartitionLog log = open(new OpenOptions(42, 42, 0, true, DAY_MS))) {
      take(log, 5, batch(40, 5, "a", "b", "c", "d"));
      take(log, 5, batch(44, 5, "e"));
      assertHolds(log, 42, "c", "d", "e");
      log.closeWithoutFlush();
    }
    for (boolean clean : new boolean[] {false, true}) {
      try (PartitionLog log = open(new OpenOptions(clean ? 45 : 42, 42, 0, clean, DAY_MS))) {
        assertHolds(log, 42, "c", "d", "e");
      }
    }
    // The crash came before the start offset was saved; the leader's next response raises it.
    try (PartitionLog log = open(new OpenOptions(0, 0, 0, false, DAY_MS))) {
      assertHolds(log, 40, "a", "b", "c", "d", "e");
    }
  }

  private static void assertHolds(PartitionLog log, long start, String... values) throws Exception {
    assertEquals(start, log.logStartOffset());
    assertEquals(45, log.logEndOffset());
    assertEquals(List.of(values), values(log));
    assertEquals(5, log.view().epochOfOffset(42));
  }

  @Test
  public void repeatedBatchesAreSkipped() throws Exception {
    try (PartitionLog log = open(OpenOptions.NEW)) {
      take(log, 5, batch(0, 5, "a", "b"));
      take(log, 5, batch(0, 5, "a", "b"));
      assertEquals(List.of("a", "b"), values(log));
      assertRejected(Errors.CORRUPT_MESSAGE, take(log, 5, batch(1, 5, "other", "records")));
    }
  }

  /** A deposed leader's file may contain the next leader's batches when it is read. */
  @Test
  public void batchesOfOtherEpochsAreRejected() throws Exception {
    try (PartitionLog log = open(OpenOptions.NEW)) {
      take(log, 5, batch(0, 4, "a"));
      ByteBuffer both = ByteBuffer.allocate(1024);
      both.put(batch(1, 5, "b")).put(batch(2, 6, "later")).flip();
      assertRejected(Errors.FENCED_LEADER_EPOCH, take(log, 5, both));
      assertRejected(Errors.FENCED_LEADER_EPOCH, take(log, 5, batch(1, 3, "earlier")));
      ByteBuffer damaged = batch(1, 5, "b");
      damaged.put(damaged.limit() - 2, (byte) 'x');
      assertRejected(Errors.CORRUPT_MESSAGE, take(log, 5, damaged));
      assertEquals(List.of("a"), values(log));
      assertEquals(new Appended(1, 1), take(log, 5, batch(1, 5, "b")));
    }
  }

  @Test
  public void batchesThatOverlapEachOtherAreRejected() throws Exception {
    try (PartitionLog log = open(OpenOptions.NEW)) {
      ByteBuffer both = ByteBuffer.allocate(1024);
      both.put(batch(0, 5, "a", "b")).put(batch(1, 5, "other", "records")).flip();
      assertRejected(Errors.CORRUPT_MESSAGE, take(log, 5, both));
      assertEquals(0, log.logEndOffset());
    }
  }

  private static void assertRejected(Errors error, AppendOutcome outcome) {
    assertEquals(error, ((Rejected) outcome).error());
  }

  /** Followers find the point of divergence by these epochs. */
  @Test
  public void recordsThatReappearAfterACrashHaveTheirEpochs() throws Exception {
    try (PartitionLog log = open(OpenOptions.NEW)) {
      take(log, 2, batch(0, 1, "a", "b"));
      take(log, 2, batch(2, 2, "c", "d"));
      log.raiseLogStart(3);
      take(log, 3, batch(4, 3, "e"));
      log.closeWithoutFlush();
    }
    try (PartitionLog log = open(new OpenOptions(0, 0, 0, false, DAY_MS))) {
      assertEquals(List.of("a", "b", "c", "d", "e"), values(log));
      assertEquals(new OffsetAndEpoch(2, 1), log.endOffsetForEpoch(1));
    }
  }

  @Test
  public void theLastStableOffsetIsNeverBelowTheLogsStart() throws Exception {
    try (PartitionLog log = open(OpenOptions.NEW)) {
      TestBatches.append(log, TestBatches.of(7, 0, 0, true, "open", "b", "c"), 0, NOW);
      log.writeStaged();
      assertEquals(0, log.lastStableOffset(3));
      log.raiseLogStart(2);
      assertEquals(2, log.lastStableOffset(3));
    }
  }
}
