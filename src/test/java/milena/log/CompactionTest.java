package milena.log;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.log.compaction.Compaction;
import milena.log.compaction.CompactionBacklog;
import milena.log.compaction.CompactionLimits;
import milena.log.disk.LogFiles;
import milena.log.producer.AppendOutcome;
import milena.log.segment.BatchHeaders;
import milena.log.segment.DamagedLogException;
import milena.record.AbortedTransaction;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.record.ControlRecord;
import milena.testing.OpenFiles;
import milena.testing.SeedRule;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class CompactionTest extends JUnitSuite {
  private static final long NOW = TestBatches.NOW;
  private static final long DAY = 24L * 3600 * 1000;

  @Rule public final SeedRule seeds = new SeedRule();
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  /** Settings without retention. */
  static LogConfig config(int segmentBytes, boolean compact) {
    return TestSettings.topic(
        Map.of(
            "internal.segment.bytes",
            segmentBytes,
            "index.interval.bytes",
            100,
            "retention.ms",
            -1,
            "cleanup.policy",
            compact ? "compact" : "delete",
            "delete.retention.ms",
            DAY,
            "min.cleanable.dirty.ratio",
            0.01));
  }

  private Path directory() {
    return folder.getRoot().toPath().resolve("t-0");
  }

  private PartitionLog open(int segmentBytes, PartitionLog.OpenOptions options) throws Exception {
    return PartitionLog.open(
        directory(),
        new TopicPartition("t", 0),
        new Uuid(1, 1),
        config(segmentBytes, true),
        options,
        NOW);
  }

  private PartitionLog openNew(int segmentBytes) throws Exception {
    return open(segmentBytes, PartitionLog.OpenOptions.NEW);
  }

  private static void put(PartitionLog log, String key, String value) throws Exception {
    append(
        log,
        new BatchBuilder(Compression.NONE)
            .append(NOW, TestBatches.bytes(key), TestBatches.bytes(value))
            .build());
  }

  private static void append(PartitionLog log, ByteBuffer batch) throws Exception {
    AppendOutcome outcome =
        log.append(batch, 0, new AppendOrigin.Coordinator(TestBatches.guard(log, batch)), NOW);
    assertTrue(outcome.toString(), outcome instanceof AppendOutcome.Appended);
    log.writeStaged();
  }

  /** Rolls a segment for each batch; the last one is active and can't be compacted. */
  private static int segmentPerBatch() {
    return 1;
  }

  private static boolean compact(PartitionLog log, long nowMs) throws Exception {
    Optional<Compaction> due =
        log.cleanup().planCompaction(nowMs, log.lastStableOffset(log.logEndOffset()));
    if (due.isEmpty()) {
      return false;
    }
    TestBatches.compact(log, due.get());
    return true;
  }

  private static List<String> contents(PartitionLog log) throws Exception {
    LogView view = log.view();
    return TestBatches.readAll(view, view.logStartOffset(), view.logEndOffset(), 1 << 20).stream()
        .map(read -> read.offset() + ":" + read.key() + "=" + read.value())
        .toList();
  }

  @Test
  public void anEmptiedSegmentDoesNotDelayRetention() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      put(log, "a", "1");
      put(log, "a", "2");
      put(log, "b", "1");
      assertTrue(compact(log, NOW));
      writtenAt(0, NOW + DAY); // as on a replica that was added later

      assertEquals("consumers keep their offsets", 0, startAfterRetention(log, NOW + DAY));
      assertEquals(3, startAfterRetention(log, NOW + DAY + 1));
    }
  }

  @Test
  public void recordsWithoutTimestampsKeepTheirAge() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      append(
          log,
          new BatchBuilder(Compression.NONE)
              .append(-1, TestBatches.bytes("a"), TestBatches.bytes("1"))
              .append(-1, TestBatches.bytes("a"), TestBatches.bytes("2"))
              .build());
      put(log, "b", "1");
      writtenAt(0, NOW - DAY);
      assertTrue(compact(log, NOW));

      assertEquals(0, startAfterRetention(log, NOW - 1000));
      assertEquals(2, startAfterRetention(log, NOW + 1000));
    }
  }

  private void writtenAt(long baseOffset, long timeMs) throws Exception {
    Files.setLastModifiedTime(
        LogFiles.path(directory(), baseOffset, LogFiles.LOG), FileTime.fromMillis(timeMs));
  }

  private static long startAfterRetention(PartitionLog log, long nowMs) throws Exception {
    log.reconfigure(
        TestSettings.topic(Map.of("cleanup.policy", "compact,delete", "retention.ms", DAY)));
    log.cleanup().delete(log.cleanup().planRetention(nowMs, log.logEndOffset(), -1), nowMs).erase();
    return log.logStartOffset();
  }

  @Test
  public void keepsTheLastValueOfEachKeyAtItsOffset() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      put(log, "a", "1");
      put(log, "b", "1");
      put(log, "a", "2");
      put(log, "c", "1");
      put(log, "c", "2");
      assertTrue(compact(log, NOW));
      assertEquals(4, log.cleanup().cleanedUpTo());
      assertEquals(
          "the last one is still to grow",
          contents(log),
          List.of("1:b=1", "2:a=2", "3:c=1", "4:c=2"));
      assertFalse("nothing is dirty", compact(log, NOW));
    }
  }

  @Test
  public void tombstonesAreDeletedAfterTheirHorizon() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      put(log, "a", "1");
      put(log, "a", null);
      put(log, "b", "1");
      put(log, "end", "1");
      assertTrue(compact(log, NOW));
      assertEquals(List.of("1:a=null", "2:b=1", "3:end=1"), contents(log));
      put(log, "end", "2");
      assertTrue(compact(log, NOW + DAY - 1));
      assertEquals(List.of("1:a=null", "2:b=1", "3:end=1", "4:end=2"), contents(log));
      put(log, "end", "3");
      assertTrue(compact(log, NOW + DAY));
      assertEquals(List.of("2:b=1", "4:end=2", "5:end=3"), contents(log));
    }
  }

  @Test
  public void keepsAProducersLastSequenceNumber() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      append(log, keyed(7, 0, 0, false, "a"));
      append(log, keyed(7, 0, 1, false, "a"));
      put(log, "a", "newest");
      put(log, "end", "1");
      put(log, "end", "2");
      assertTrue(compact(log, NOW));
      assertEquals(List.of("2:a=newest", "3:end=1", "4:end=2"), contents(log));
    }
    // Without a snapshot, the producer's state must come from the log.
    for (String name : directory().toFile().list()) {
      if (name.endsWith(LogFiles.PRODUCER_SNAPSHOT)) {
        Files.delete(directory().resolve(name));
      }
    }
    PartitionLog.OpenOptions crashed = new PartitionLog.OpenOptions(0, 0, 4, false, 86_400_000);
    try (PartitionLog log = open(segmentPerBatch(), crashed)) {
      assertEquals(List.of("2:a=newest", "3:end=1", "4:end=2"), contents(log));
      assertEquals(1, log.view().activeProducers().get(0).lastSequence());
    }
  }

  private static ByteBuffer keyed(
      long producerId, int epoch, int sequence, boolean transactional, String key) {
    return new BatchBuilder(Compression.NONE)
        .producer(producerId, (short) epoch, sequence)
        .transactional(transactional)
        .append(NOW, TestBatches.bytes(key), TestBatches.bytes("by " + producerId))
        .build();
  }

  @Test
  public void abortedRecordsAreDeletedBeforeTheirMarker() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      append(log, keyed(7, 0, 0, true, "a"));
      append(log, keyed(8, 0, 0, true, "b"));
      append(log, new ControlRecord(false, 0).toBatch(7, (short) 0, NOW));
      append(log, new ControlRecord(true, 0).toBatch(8, (short) 0, NOW));
      append(log, keyed(7, 0, 1, true, "c"));
      append(log, new ControlRecord(true, 0).toBatch(7, (short) 0, NOW));
      put(log, "end", "1");
      put(log, "end", "2");
      assertEquals(8, log.lastStableOffset(8));
      assertTrue(compact(log, NOW));
      assertEquals(List.of("1:b=by 8", "4:c=by 7", "6:end=1", "7:end=2"), contents(log));
      assertEquals(List.of(new AbortedTransaction(7, 0, 2)), log.view().abortedTransactions(0, 8));
      put(log, "end", "3");
      assertTrue(compact(log, NOW));
      put(log, "end", "4");
      assertTrue(compact(log, NOW + 2 * DAY));
      assertEquals(List.of(), log.view().abortedTransactions(0, 8));
      assertEquals(List.of("1:b=by 8", "4:c=by 7", "8:end=3", "9:end=4"), contents(log));
    }
  }

  @Test
  public void anAbortedTransactionsMarkerOutlivesItsRecords() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      append(log, keyed(7, 0, 0, true, "a"));
      append(log, new ControlRecord(false, 0).toBatch(7, (short) 0, NOW));
      append(log, keyed(7, 0, 1, false, "b"));
      put(log, "end", "1");
      compact(log, NOW);
      assertEquals("its records are gone", List.of(1L, 2L, 3L), batches(log));
      put(log, "end", "2");
      compact(log, NOW + 1);
      put(log, "end", "3");
      compact(log, NOW + DAY);
      assertEquals("a consumer may still read it", List.of(1L, 2L, 4L, 5L), batches(log));
      put(log, "end", "4");
      compact(log, NOW + DAY + 1);
      assertEquals(List.of(2L, 5L, 6L), batches(log));
    }
  }

  private static List<Long> batches(PartitionLog log) throws Exception {
    List<Long> offsets = new ArrayList<>();
    LogView view = log.view();
    for (long next = 0; next < view.logEndOffset(); ) {
      try (LogSlice slice = view.read(next, view.logEndOffset(), 1, true)) {
        BatchHeaders batch =
            new BatchHeaders(
                slice.channel(),
                (int) slice.position(),
                (int) slice.position() + slice.sizeInBytes());
        assertTrue(batch.next());
        offsets.add(batch.header().baseOffset());
        next = slice.nextOffset();
      }
    }
    return offsets;
  }

  @Test
  public void aProducerReplacesValuesAfterAnAbort() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      append(log, keyed(7, 0, 0, true, "a"));
      append(log, new ControlRecord(false, 0).toBatch(7, (short) 0, NOW));
      put(log, "a", "old");
      append(log, keyed(7, 0, 1, true, "a"));
      append(log, new ControlRecord(true, 0).toBatch(7, (short) 0, NOW));
      put(log, "end", "1");
      compact(log, NOW);
      assertEquals(List.of("3:a=by 7", "5:end=1"), contents(log));
    }
  }

  @Test
  public void aCompactionThatFailsDeletesItsFiles() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      put(log, "a", "1");
      put(log, "b", "1");
      put(log, "c", "1");
      Path damaged = directory().resolve("00000000000000000001.log");
      byte[] bytes = Files.readAllBytes(damaged);
      bytes[bytes.length - 2]++;
      Files.write(damaged, bytes);
      Compaction due = log.cleanup().planCompaction(NOW, log.logEndOffset()).orElseThrow();
      Assert.assertThrows(DamagedLogException.class, () -> TestBatches.compact(log, due));
      assertEquals(List.of(), List.of(directory().toFile().list((in, name) -> isNew(name))));
    }
  }

  @Test
  public void aClosedLogHasNoOpenFilesOfItsCompactions() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      for (int i = 0; i < 3; i++) {
        put(log, "a", "" + i);
      }
      Compaction notErased = log.cleanup().planCompaction(NOW, 3).orElseThrow();
      assertFalse(TestBatches.compact(log, notErased, TestBatches.NO_LIMITS).get(0).isEmpty());

      put(log, "a", "3");
      Compaction notFinished = log.cleanup().planCompaction(NOW, 4).orElseThrow();
      while (notFinished.result().isEmpty()) {
        notFinished.step(TestBatches.NO_LIMITS);
      }
    }
    assertEquals(List.of(), OpenFiles.under(directory()));
  }

  @Test
  public void aCompactionWhoseSegmentsGoAwayEndsWithoutAnErrorOrAResult() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      for (int i = 0; i < 4; i++) {
        put(log, "a", "" + i);
      }
    }
    try (PartitionLog log = openNew(segmentPerBatch())) { // the segments' files are closed
      Compaction overtaken = log.cleanup().planCompaction(NOW, 4).orElseThrow();
      log.raiseLogStart(1);
      log.cleanup().delete(log.cleanup().planRetention(NOW, 4, -1), NOW).erase();
      overtaken.step(TestBatches.NO_LIMITS);
      assertTrue(log.cleanup().finishStep(overtaken).isEmpty());

      Compaction truncated = log.cleanup().planCompaction(NOW, 4).orElseThrow();
      log.truncateTo(2);
      truncated.step(TestBatches.NO_LIMITS);
      assertTrue(log.cleanup().finishStep(truncated).isEmpty());
      assertEquals(List.of("1:a=1"), contents(log));
      assertEquals(List.of(), List.of(directory().toFile().list((in, name) -> isNew(name))));
    }
  }

  @Test
  public void readsTheCleanPartOnceAndCopiesNoUnchangedSegment() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      put(log, "clean", "x".repeat(20_000));
      put(log, "a", "x".repeat(500));
      assertTrue(compact(log, NOW));
      put(log, "b", "1");
      AtomicLong moved = new AtomicLong();
      Compaction due = log.cleanup().planCompaction(NOW, 3).orElseThrow();
      TestBatches.compact(log, due, new CompactionLimits(100, moved::addAndGet, bytes -> true));
      assertEquals("read once and not written", 1, moved.get() / 20_000);
    }
  }

  @Test
  public void aSegmentWithMoreKeysThanTheMapHoldsIsCompactedToItsEnd() throws Exception {
    try (PartitionLog log = openNew(1 << 20)) {
      BatchBuilder batch = new BatchBuilder(Compression.NONE);
      for (int i = 0; i < 50; i++) {
        batch.append(NOW, TestBatches.bytes("k" + i), TestBatches.bytes("v"));
      }
      append(log, batch.build());
      put(log, "secret", "value");
      put(log, "secret", null);
      log.roll(NOW);
      var limits = new CompactionLimits(20, bytes -> {}, bytes -> true);
      for (long end : List.of(20L, 40L, 52L)) {
        TestBatches.compact(log, log.cleanup().planCompaction(NOW, 52).orElseThrow(), limits);
        assertEquals(end, log.cleanup().cleanedUpTo());
      }
      assertEquals(List.of("49:k49=v", "51:secret=null"), contents(log).subList(49, 51));
      assertFalse(compact(log, NOW));
    }
  }

  @Test
  public void aCompactionThatEndsEarlyKeepsItsProgressAndBringsNoValueBack() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      put(log, "a", "1");
      put(log, "b", "1");
      put(log, "a", null);
      put(log, "b", null);
      put(log, "end", "1");
      Compaction due = log.cleanup().planCompaction(NOW, 5).orElseThrow();
      due.step(TestBatches.NO_LIMITS);
      log.cleanup().finishStep(due).erase();
      assertEquals(1, log.cleanup().cleanedUpTo());
    }
    PartitionLog.OpenOptions resumed = new PartitionLog.OpenOptions(5, 0, 1, true, 86_400_000);
    try (PartitionLog log = open(segmentPerBatch(), resumed)) {
      assertEquals(List.of("1:b=1", "2:a=null", "3:b=null", "4:end=1"), contents(log));
      assertTrue(compact(log, NOW + 2 * DAY));
      assertEquals(List.of("2:a=null", "3:b=null", "4:end=1"), contents(log));
    }
  }

  @Test
  public void withoutRoomItDropsReplacedSegmentsButWritesNoLargeOne() throws Exception {
    try (PartitionLog log = openNew(4 << 20)) {
      put(log, "gone", "x".repeat(3 << 20));
      put(log, "large", "x".repeat(3 << 20));
      put(log, "gone", "1");
      put(log, "gone", "2");
      log.roll(NOW);
      Compaction due = log.cleanup().planCompaction(NOW, 4).orElseThrow();
      var full = new CompactionLimits(100, bytes -> {}, bytes -> false);

      Assert.assertThrows(IOException.class, () -> TestBatches.compact(log, due, full));

      assertEquals(List.of(1L, 2L, 3L), batches(log));
      assertEquals(List.of(), List.of(directory().toFile().list((in, name) -> isNew(name))));
      assertTrue(compact(log, NOW));
      assertEquals(List.of(1L, 3L), batches(log));
    }
  }

  @Test
  public void retentionDeletesWhatACompactionHasPassedWithoutEndingIt() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      for (String key : List.of("a", "b", "b", "end")) {
        put(log, key, "1");
      }
      Compaction due = log.cleanup().planCompaction(NOW, 4).orElseThrow();
      due.step(TestBatches.NO_LIMITS);
      log.cleanup().finishStep(due);
      log.raiseLogStart(1);
      log.cleanup().delete(log.cleanup().planRetention(NOW, 4, -1), NOW).erase();
      TestBatches.compact(log, due);
      assertEquals(List.of("2:b=1", "3:end=1"), contents(log));
    }
  }

  @Test
  public void cancellingBetweenTwoStepsLeavesTheFinishedSegmentInTheLog() throws Exception {
    try (PartitionLog log = openNew(200)) {
      for (String key : List.of("a", "kept", "a", "b", "end")) {
        put(log, key, "1");
      }
      Compaction due = log.cleanup().planCompaction(NOW, 5).orElseThrow();
      due.step(TestBatches.NO_LIMITS);
      log.cleanup().finishStep(due).erase();
      due.cancel();
      log.cleanup().finishStep(due);
      assertEquals(List.of("1:kept=1", "2:a=1", "3:b=1", "4:end=1"), contents(log));
    }
  }

  @Test
  public void theBacklogShowsWhenAClosedSegmentIsOverdue() throws Exception {
    LogConfig config =
        TestSettings.topic(Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", 1000));
    try (PartitionLog log = openNew(segmentPerBatch())) {
      put(log, "a", "1");
      put(log, "a", "2");
      assertEquals(
          new CompactionBacklog(1, 1, NOW + 1000), log.view().compactionBacklog(config, 2, NOW));
      assertTrue(compact(log, NOW));
      assertEquals(Long.MAX_VALUE, log.view().compactionBacklog(config, 2, NOW).deadlineMs());
    }
  }

  private static boolean isNew(String name) {
    return name.endsWith(LogFiles.CLEANED);
  }

  @Test
  public void openTransactionsAreNotCompacted() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      append(log, keyed(7, 0, 0, true, "a"));
      put(log, "a", "1");
      put(log, "a", "2");
      put(log, "a", "3");
      assertFalse(compact(log, NOW));
    }
  }

  @Test
  public void aCrashAtAnyStepOfTheSwapLosesNothing() throws Exception {
    for (int step = 0; step < 4; step++) {
      try (PartitionLog log = openNew(10_000)) {
        for (int i = 0; i < 300; i++) {
          put(log, "k" + i % 7, "step " + step + " value " + i);
        }
        Compaction compaction = log.cleanup().planCompaction(NOW, log.logEndOffset()).orElseThrow();
        compaction.step(TestBatches.NO_LIMITS);
        Map<String, String> before = lastValues(log);
        Compaction.Group group = compaction.result().orElseThrow();
        if (step > 0) {
          group.compacted().rename(directory(), LogFiles.SWAP);
        }
        if (step > 1) {
          group.sources().get(0).rename(directory(), LogFiles.DELETED);
        }
        if (step > 2) {
          for (String kind : List.of(LogFiles.OFFSET_INDEX, LogFiles.TIME_INDEX)) {
            long base = group.compacted().baseOffset();
            Files.move(
                LogFiles.path(directory(), base, kind + LogFiles.SWAP),
                LogFiles.path(directory(), base, kind));
          }
        }
        long end = log.logEndOffset();
        log.closeWithoutFlush();
        PartitionLog.OpenOptions crashed = new PartitionLog.OpenOptions(0, 0, 0, false, 86_400_000);
        try (PartitionLog recovered = open(10_000, crashed)) {
          assertEquals("step " + step, end, recovered.logEndOffset());
          assertEquals("step " + step, before, lastValues(recovered));
          recovered.truncateFullyAndStartAt(0);
        }
      }
    }
  }

  private static Map<String, String> lastValues(PartitionLog log) throws Exception {
    Map<String, String> values = new HashMap<>();
    LogView view = log.view();
    for (TestBatches.Read read :
        TestBatches.readAll(view, view.logStartOffset(), view.logEndOffset(), 1 << 20)) {
      if (read.value() == null) {
        values.remove(read.key());
      } else {
        values.put(read.key(), read.value());
      }
    }
    return values;
  }

  @Test
  public void randomCompactionsKeepTheLastValues() throws Exception {
    Random random = seeds.random();
    long nowMs = NOW;
    try (PartitionLog log = openNew(1500)) {
      for (int round = 0; round < 60; round++) {
        for (int i = random.nextInt(80); i >= 0; i--) {
          Compression codec = random.nextBoolean() ? Compression.NONE : Compression.gzip().build();
          BatchBuilder batch = new BatchBuilder(codec);
          for (int records = random.nextInt(5); records >= 0; records--) {
            String value = random.nextInt(4) == 0 ? null : "v" + random.nextInt();
            batch.append(
                NOW, TestBatches.bytes("k" + random.nextInt(50)), TestBatches.bytes(value));
          }
          append(log, batch.build());
        }
        Map<String, String> before = lastValues(log);
        long end = log.logEndOffset();
        LogView old = log.view();
        Optional<Compaction> due = log.cleanup().planCompaction(nowMs, end);
        if (due.isPresent()) {
          // A small map ends the compaction within a segment, or within a batch.
          var limits = new CompactionLimits(1 + random.nextInt(200), bytes -> {}, bytes -> true);
          List<DeletedSegments> replaced = TestBatches.compact(log, due.get(), limits);
          assertEquals("an older view can still be read", end, lastOffset(old) + 1);
          for (DeletedSegments each : replaced) {
            each.erase();
          }
        }
        assertEquals(before, lastValues(log));
        assertEquals(end, log.logEndOffset());
        nowMs += random.nextInt((int) DAY);
      }
      assertTrue("most has gone", log.view().sizeInBytes() < 40_000);
    }
  }

  private static long lastOffset(LogView view) throws Exception {
    List<TestBatches.Read> all =
        new ArrayList<>(TestBatches.readAll(view, 0, view.logEndOffset(), 1 << 20));
    return all.get(all.size() - 1).offset();
  }

  @Test
  public void aRecordThatUnpacksToTooMuchStopsCompactionUntilTheLimitIsRaised() throws Exception {
    try (PartitionLog log = openNew(segmentPerBatch())) {
      append(
          log,
          new BatchBuilder(Compression.gzip().build())
              .append(NOW, TestBatches.bytes("k"), new byte[2000])
              .build());
      put(log, "k", "new");
      put(log, "active", "");
      log.reconfigure(
          TestSettings.topic(
              Map.of("cleanup.policy", "compact", "max.decompressed.message.bytes", 1000)));
      IOException failure = Assert.assertThrows(IOException.class, () -> compact(log, NOW));
      assertEquals("no damage", IOException.class, failure.getClass());
      log.cleanup().cancelCompaction();
      log.reconfigure(config(segmentPerBatch(), true));
      assertTrue(compact(log, NOW));
    }
  }
}
