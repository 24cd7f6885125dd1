package milena.log;

import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.log.compaction.Compaction;
import milena.log.compaction.CompactionLimits;
import milena.log.compaction.CompactionProgress;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.disk.LogFiles;
import milena.log.segment.LeaderEpochs;
import milena.power.Disk;
import milena.record.AppendOrigin;
import milena.record.BatchBuilder;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.record.RecordCursor;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;

/**
 * Compacts a table with deletions, step by step, and checkpoints the progress. After a loss of
 * power the table is the same, also once later compactions have removed the tombstones.
 */
public final class CompactionStory {
  private static final long DAY_MS = 86_400_000;
  private static final TopicPartition NAME = new TopicPartition("t", 0);

  private CompactionStory() {}

  public static void plain(Disk disk, Random random) throws Exception {
    run(disk, random, "");
  }

  public static void encrypted(Disk disk, Random random) throws Exception {
    run(disk, random, "shop-1");
  }

  /** A step that rewrites an old segment again stores no progress, so only its swap is fsynced. */
  public static void ofAnOldValue(Disk disk, Random random) throws Exception {
    LogConfig config =
        TestSettings.topic(
            Map.of(
                "cleanup.policy",
                "compact",
                "internal.segment.bytes",
                1,
                "min.cleanable.dirty.ratio",
                0.0));
    try (LogDirectory directory = LogDirectory.open(disk.root())) {
      PartitionLog log = open(directory, config);
      put(log, "k", "old");
      put(log, "other", "v");
      put(log, "k", "new");
      TestBatches.compact(log, log.cleanup().planCompaction(NOW, 2).orElseThrow());
      log.roll(NOW);
      log.flush(NOW);
      Compaction running = log.cleanup().planCompaction(NOW, 3).orElseThrow();
      running.step(new CompactionLimits(100, bytes -> {}, bytes -> true));
      log.cleanup().finishStep(running).erase();
      Path first = disk.root().relativize(LogFiles.path(log.directory(), 0, LogFiles.LOG));
      disk.promise(
          "a replaced value is erased",
          root -> {
            try (LogDirectory recovered = LogDirectory.open(root)) {
              open(recovered, config).closeWithoutFlush();
              assertEquals(0, Files.size(root.resolve(first)));
            }
          });
      log.closeWithoutFlush();
    }
  }

  /** If the copy forgot what its source had removed, its own followers would miss that. */
  public static void ofACopy(Disk disk, Random random) throws Exception {
    var source = new CompactedHistory(new CompactionProgress(9, 9, 5, 0), LeaderEpochs.EMPTY);
    try (LogDirectory directory = LogDirectory.open(disk.root())) {
      PartitionLog log = open(directory, LogConfig.DEFAULT);
      ByteBuffer batch = TestBatches.plain(NOW, "v");
      RecordBatch.at(batch, 0).assign(9, 0);
      log.appendAsFollower(batch, source, 0, NOW);
      log.writeStaged();
      log.flush(NOW);
      disk.promise(
          "a flushed copy",
          root -> {
            try (LogDirectory recovered = LogDirectory.open(root)) {
              PartitionLog copy = open(recovered, LogConfig.DEFAULT);
              copy.closeWithoutFlush();
              assertEquals(source.progress(), copy.cleanup().progress());
            }
          });
      log.closeWithoutFlush();
    }
  }

  private static void run(Disk disk, Random random, String keyName) throws Exception {
    LogConfig config =
        TestSettings.topic(
            Map.of(
                "cleanup.policy",
                "compact",
                "internal.segment.bytes",
                700,
                "min.cleanable.dirty.ratio",
                0.0,
                LogConfig.ENCRYPTION_KEY,
                keyName));
    Map<String, String> table = new HashMap<>();
    try (LogDirectory directory = LogDirectory.open(disk.root())) {
      PartitionLog log = open(directory, config);
      for (int round = 0; round < 4; round++) {
        disk.promise("appends", root -> {});
        for (int i = 0; i < 16; i++) {
          String key = "k" + random.nextInt(12);
          String value = random.nextInt(3) == 0 ? null : "v".repeat(random.nextInt(150)) + i;
          put(log, key, value);
          table.compute(key, (same, before) -> value);
        }
        log.flush(NOW);
        directory.writeCheckpoint(Checkpoint.RECOVERY_POINT, Map.of(NAME, log.recoveryPoint()));
        Map<String, String> promised = Map.copyOf(table);
        disk.promise("a compaction", root -> check(root, config, promised));
        var limits = new CompactionLimits(4 + random.nextInt(12), bytes -> {}, bytes -> true);
        Compaction running =
            log.cleanup()
                .planCompaction(NOW + 2 * round * DAY_MS, log.logEndOffset())
                .orElseThrow();
        do {
          running.step(limits);
          log.cleanup().finishStep(running).erase();
          directory.writeCheckpoint(
              Checkpoint.CLEANED_UP_TO, Map.of(NAME, log.cleanup().cleanedUpTo()));
        } while (!running.isFinished());
      }
      log.closeWithoutFlush();
    }
  }

  private static PartitionLog open(LogDirectory directory, LogConfig config) throws IOException {
    var options =
        new PartitionLog.OpenOptions(
            directory.readCheckpoint(Checkpoint.RECOVERY_POINT).getOrDefault(NAME, 0L),
            0,
            directory.readCheckpoint(Checkpoint.CLEANED_UP_TO).getOrDefault(NAME, 0L),
            false,
            Integer.MAX_VALUE);
    PartitionLog log =
        PartitionLog.open(
            directory.partitionPath(NAME), NAME, new Uuid(1, 1), config, options, NOW);
    log.useKeys(() -> KeyedLog.BOTH, new Random(0)::nextBytes);
    return log;
  }

  private static void put(PartitionLog log, String key, String value) throws IOException {
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE)
            .append(NOW, TestBatches.bytes(key), TestBatches.bytes(value))
            .build();
    log.append(log.toStored(batch), 0, AppendOrigin.CLIENT, NOW);
    log.writeStaged();
  }

  private static void check(Path root, LogConfig config, Map<String, String> promised)
      throws IOException {
    try (LogDirectory directory = LogDirectory.open(root)) {
      PartitionLog log = open(directory, config);
      try {
        assertEquals(promised, tableOf(log));
        for (int later = 1; later <= 2; later++) {
          put(log, "another", null);
          log.roll(NOW);
          Optional<Compaction> due =
              log.cleanup().planCompaction(NOW + 100 * later * DAY_MS, log.logEndOffset());
          TestBatches.compact(log, due.orElseThrow());
        }
        assertEquals("without the tombstones", promised, tableOf(log));
      } finally {
        log.closeWithoutFlush();
      }
    }
  }

  private static Map<String, String> tableOf(PartitionLog log) throws IOException {
    Map<String, String> table = new HashMap<>();
    long end = log.logEndOffset();
    try (RecordCursor records = new RecordCursor()) {
      for (long offset = 0; offset < end; ) {
        try (LogSlice slice = log.view().read(offset, end, Integer.MAX_VALUE, true)) {
          offset = slice.nextOffset();
          for (var batches = new RecordBatches().wrap(slice.readBatches()); batches.next(); ) {
            for (records.start(batches.batch()); records.next(); ) {
              String value = records.hasValue() ? TestBatches.text(records.value()) : null;
              table.compute(TestBatches.text(records.key()), (same, before) -> value);
            }
          }
        }
      }
    }
    return table;
  }
}
