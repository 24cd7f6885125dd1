package milena.log;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import milena.common.config.LogConfig;
import milena.log.compaction.Compaction;
import milena.log.disk.LogFiles;
import milena.log.producer.AppendOutcome;
import milena.log.segment.LeaderEpochs;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import milena.simulation.disk.MemoryDisk;
import milena.testing.Cases;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Three logs copy each other in small steps, and each compacts at its own times. A log that has
 * reached the end has the committed values, no open transaction, and all leader epochs.
 */
public class CompactedCopiesTest extends JUnitSuite {
  private static final long RETENTION_MS = LogConfig.DEFAULT.compaction().deleteRetentionMs();

  private final PartitionLog[] logs = new PartitionLog[3];
  private final Map<String, String> committed = new TreeMap<>();
  private Path root;
  private Random random;
  private long nowMs;
  private int leader;
  private int epoch;
  private long producerId;
  private LeaderEpochs epochs;

  @Test
  public void everyCopyEndsWithTheCommittedValues() throws Exception {
    for (int seed = 0; seed < Cases.of(60); seed++) {
      begin(seed);
      try {
        for (int i = 0; i < 150; i++) {
          step(random.nextInt(logs.length));
        }
        for (int i = 0; i < logs.length; i++) {
          catchUp(i);
        }
      } catch (Exception | AssertionError e) {
        throw new AssertionError("With seed " + seed + ": " + e, e);
      }
    }
  }

  @Test
  public void aCrashCutsNothingOffACopyWhoseUnflushedSegmentsEndInGaps() throws Exception {
    begin(0);
    for (int i = 0; i < 20; i++) {
      write("kept" + i, "v");
      write("replaced", "v" + i);
    }
    compact(leader, Long.MAX_VALUE);
    catchUp(1);

    logs[1].closeWithoutFlush();
    open(1, new PartitionLog.OpenOptions(0, 0, 0, false, Integer.MAX_VALUE));

    assertEquals(logs[leader].logEndOffset(), logs[1].logEndOffset());
  }

  @Test
  public void aCopyThatNeedsNoRemovedRecordContinuesAfterARestartWithAnotherLeader()
      throws Exception {
    writeAndRemoveATombstone();
    catchUp(1);
    fetch(2);
    reopen(2);
    lead(1);

    assertTrue(logs[2].logEndOffset() < logs[1].view().compaction().removedTo());
    assertFalse(logs[2].isOutrunBy(logs[1].view().compaction(), epoch));
  }

  @Test
  public void aCopyThatEndsWithinATransactionStartsAgainOnceItsCommitMarkerIsRemoved()
      throws Exception {
    begin(0);
    append(transactional(0), "replaced", "1");
    end(true);
    write("deleted", null);
    fillAndCompact(Long.MAX_VALUE);
    fillAndCompact(Long.MAX_VALUE);
    long removedTo = logs[0].view().compaction().removedTo();
    fetch(1);
    assertFalse(logs[1].isOutrunBy(logs[0].view().compaction(), epoch));

    write("replaced", "2");
    fillAndCompact(Long.MAX_VALUE);
    fillAndCompact(Long.MAX_VALUE);

    assertEquals(removedTo, logs[0].view().compaction().removedTo());
    catchUp(1);
  }

  @Test
  public void aLogThatAnEarlierReleaseHasCompactedMayLackAnyTombstone() throws Exception {
    writeAndRemoveATombstone();
    Files.delete(logs[0].directory().resolve(LogFiles.COMPACTION));
    reopen(0);

    assertEquals(logs[0].cleanup().cleanedUpTo(), logs[0].view().compaction().removedTo());
  }

  @Test
  public void anOlderCopyOfALogTakesNoCreditFromTheCleanersCheckpoint() throws Exception {
    begin(0);
    write("deleted", "1");
    catchUp(1);
    write("deleted", null);
    fillAndCompact(Long.MAX_VALUE);
    fillAndCompact(Long.MAX_VALUE);

    logs[1].close();
    long cleaned = logs[0].cleanup().cleanedUpTo();
    open(1, new PartitionLog.OpenOptions(1, 0, cleaned, true, Integer.MAX_VALUE));

    catchUp(1);
  }

  @Test
  public void tombstonesStayForACopyThatIsBehindButReplacedValuesGo() throws Exception {
    begin(0);
    write("deleted", null);
    fillAndCompact(Long.MAX_VALUE);
    long sizeBefore = logs[0].view().sizeInBytes();

    fillAndCompact(0);
    fillAndCompact(0);

    assertEquals(0, logs[0].view().compaction().removedTo());
    assertEquals(sizeBefore, logs[0].view().sizeInBytes());
    fillAndCompact(Long.MAX_VALUE);
    assertEquals(1, logs[0].view().compaction().removedTo());
  }

  private void writeAndRemoveATombstone() throws Exception {
    begin(0);
    write("first", "1");
    write("second", "1");
    write("deleted", null);
    fillAndCompact(Long.MAX_VALUE);
    fillAndCompact(Long.MAX_VALUE);
  }

  private void fillAndCompact(long copiedTo) throws Exception {
    for (int i = 0; i < 10; i++) {
      write("filler", "1");
    }
    logs[0].roll(nowMs);
    nowMs += RETENTION_MS;
    compact(0, copiedTo);
  }

  private void begin(int seed) throws Exception {
    random = new Random(seed);
    root = Files.createDirectory(new MemoryDisk().getPath("data"));
    nowMs = TestBatches.NOW;
    committed.clear();
    leader = 0;
    epoch = 0;
    epochs = LeaderEpochs.EMPTY;
    for (int i = 0; i < logs.length; i++) {
      open(i, PartitionLog.OpenOptions.NEW);
    }
  }

  private void step(int log) throws Exception {
    int dice = random.nextInt(100);
    if (dice < 20) {
      write(key(), value());
    } else if (dice < 40) {
      transact();
    } else if (dice < 65) {
      fetch(log);
    } else if (dice < 88) {
      nowMs += random.nextInt(2) * RETENTION_MS;
      compact(log, Long.MAX_VALUE);
    } else if (dice < 91) {
      reopen(log);
    } else if (dice < 94 && log != leader) {
      logs[log].truncateFullyAndStartAt(0);
    } else {
      catchUp(log);
      lead(log);
    }
  }

  private String key() {
    return "k" + random.nextInt(8);
  }

  private String value() {
    return random.nextInt(4) == 0 ? null : "v" + logs[leader].logEndOffset();
  }

  private void write(String key, String value) throws Exception {
    append(new BatchBuilder(Compression.NONE), key, value);
    committed.compute(key, (any, before) -> value);
  }

  private void transact() throws Exception {
    Map<String, String> written = new HashMap<>();
    producerId++;
    for (int sequence = 0; sequence < 2; sequence++) {
      String key = key();
      written.put(key, value());
      append(transactional(sequence), key, written.get(key));
    }
    boolean commits = random.nextBoolean();
    end(commits);
    if (commits) {
      written.forEach((key, value) -> committed.compute(key, (any, before) -> value));
    }
  }

  private BatchBuilder transactional(int sequence) {
    return new BatchBuilder(Compression.NONE)
        .producer(producerId, (short) 0, sequence)
        .transactional(true);
  }

  private void end(boolean commits) throws Exception {
    ByteBuffer marker = new ControlRecord(commits, 1).toBatch(producerId, (short) 0, nowMs);
    appended(leader, logs[leader].append(marker, epoch, new AppendOrigin.Marker(1), nowMs));
  }

  private void append(BatchBuilder batch, String key, String value) throws Exception {
    epochs = epochs.with(epoch, logs[leader].logEndOffset());
    batch.append(nowMs, TestBatches.bytes(key), TestBatches.bytes(value));
    appended(leader, TestBatches.append(logs[leader], batch.build(), epoch, nowMs));
  }

  private void appended(int log, AppendOutcome outcome) throws Exception {
    assertTrue(outcome.toString(), outcome instanceof AppendOutcome.Appended);
    logs[log].writeStaged();
  }

  private void fetch(int log) throws Exception {
    LogView source = logs[leader].view();
    long end = logs[log].logEndOffset();
    if (logs[log].isOutrunBy(source.compaction(), epoch)) {
      logs[log].truncateFullyAndStartAt(0);
    } else if (end < source.logEndOffset()) {
      try (LogSlice slice = source.read(end, Long.MAX_VALUE, 1, true)) {
        CompactedHistory history = CompactedHistory.of(source, end, slice.nextOffset());
        history = CompactedHistory.parse(history.toLongs()).orElseThrow();
        appended(log, logs[log].appendAsFollower(slice.readBatches(), history, epoch, nowMs));
      }
    }
  }

  private void compact(int log, long copiedTo) throws Exception {
    logs[log].expireProducers(nowMs, 0);
    long stable = logs[log].lastStableOffset(logs[log].logEndOffset());
    Optional<Compaction> due = logs[log].cleanup().planCompaction(nowMs, stable);
    if (due.isPresent()) {
      due.get().holdFor(copiedTo);
      TestBatches.compact(logs[log], due.get());
    }
  }

  private void lead(int log) throws Exception {
    leader = log;
    epoch++;
    logs[log].endCopy();
  }

  private void catchUp(int log) throws Exception {
    long end = logs[leader].logEndOffset();
    for (int fetches = 0; logs[log].logEndOffset() < end; fetches++) {
      assertTrue("The copy starts again and again", fetches <= end + 1);
      fetch(log);
    }
    assertEquals(end, logs[log].lastStableOffset(end));
    Map<String, String> values = new TreeMap<>();
    for (TestBatches.Read read : CommittedReader.read(logs[log].view(), 0, end, 1000)) {
      values.compute(read.key(), (any, before) -> read.value());
    }
    assertEquals(committed, values);
    assertEquals(epochs, logs[log].epochs());
  }

  private void reopen(int log) throws Exception {
    logs[log].close();
    long end = logs[log].logEndOffset();
    long cleaned = logs[log].cleanup().cleanedUpTo();
    open(log, new PartitionLog.OpenOptions(end, 0, cleaned, true, Integer.MAX_VALUE));
  }

  private void open(int log, PartitionLog.OpenOptions options) throws Exception {
    logs[log] =
        PartitionLog.open(
            Files.createDirectories(root.resolve("t-" + log)),
            new TopicPartition("t", log),
            new Uuid(1, 1),
            CompactionTest.config(300, true),
            options,
            nowMs);
  }
}
