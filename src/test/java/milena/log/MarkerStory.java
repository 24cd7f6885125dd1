package milena.log;

import static milena.log.TestBatches.NOW;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import milena.common.config.LogConfig;
import milena.common.config.TestSettings;
import milena.log.disk.DurableFiles;
import milena.log.disk.GenerationMark;
import milena.log.disk.IncompleteMark;
import milena.log.disk.LogFiles;
import milena.log.disk.RunMark;
import milena.power.Disk;
import milena.record.AppendOrigin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * A broker restarts, and a replica deletes records. No power loss may leave the older marker files.
 */
public final class MarkerStory {
  private MarkerStory() {}

  public static void run(Disk disk, Random random) throws Exception {
    RunMark registered = new RunMark(7, List.of(new Uuid(1, 1)));
    registered.write(disk.root());
    try (PartitionLog log = open(disk.root(), 0)) {
      log.append(TestBatches.plain(NOW, "a", "b", "c"), 0, AppendOrigin.CLIENT, NOW);
      log.writeStaged();
      log.flush(NOW);
      disk.settle();

      RunMark restarted = registered.plus(new Uuid(1, 2));
      restarted.write(disk.root());
      log.raiseLogStart(2);
      disk.promise(
          "the checkpoint",
          root -> {
            assertEquals(restarted, RunMark.read(root));
            try (PartitionLog recovered = open(root, 2)) {
              assertEquals(2, recovered.logStartOffset());
            }
          });
      truncate(log, disk);
      log.closeWithoutFlush();
    }
    recoverBehindItsEnd(disk);
    deleteSegments(disk);
    advanceGenerations(disk);
    catchUp(disk);
  }

  private static void catchUp(Disk disk) throws IOException {
    new IncompleteMark(0, 0, 0, 1).write(disk.root().resolve("other"));
    disk.settle();
    IncompleteMark.removeDurably(disk.root().resolve("other"));
    disk.promise(
        "the fsync promise",
        root -> assertEquals(Optional.empty(), IncompleteMark.read(root.resolve("other"))));
  }

  private static void advanceGenerations(Disk disk) throws IOException {
    for (long generation = 9; generation <= 11; generation++) {
      long reported = generation;
      GenerationMark.write(disk.root(), reported);
      disk.promise("a heartbeat", root -> assertTrue(GenerationMark.read(root) >= reported));
    }
  }

  /** Retention runs before the log start offset is checkpointed. */
  private static void deleteSegments(Disk disk) throws IOException {
    disk.promise("another log", root -> {});
    Path other = Files.createDirectory(disk.root().resolve("other"));
    LogConfig fsynced =
        TestSettings.topic(Map.of("flush.messages", "1", "internal.segment.bytes", "100"));
    try (PartitionLog log = open(other, 0, fsynced)) {
      for (String value : List.of("a", "b", "c")) {
        log.append(TestBatches.plain(NOW, value), 0, AppendOrigin.CLIENT, NOW);
        log.writeStaged();
      }
      log.flush(NOW);
      disk.settle();
      disk.promise(
          "retention",
          root -> {
            try (PartitionLog recovered = open(root.resolve("other"), 0, fsynced)) {
              assertEquals(List.of(), recovered.verdict().missing());
            }
          });
      log.raiseLogStart(2);
      log.cleanup().delete(log.cleanup().planRetention(NOW, 3, -1), NOW).erase();
      DurableFiles.forceDirectory(log.directory());
      log.closeWithoutFlush();
    }
  }

  /** The log start offset has reached the disk, but the records before it have not. */
  private static void recoverBehindItsEnd(Disk disk) throws IOException {
    disk.promise("a power loss", root -> {});
    disk.settle();
    open(disk.root(), 5).closeWithoutFlush();
    disk.promise(
        "the next recovery point checkpoint",
        root -> assertFalse(Files.exists(LogFiles.path(root.resolve("t-0"), 0, LogFiles.LOG))));
  }

  /** The kernel has written back a record that is then truncated. */
  private static void truncate(PartitionLog log, Disk disk) throws IOException {
    log.append(TestBatches.plain(NOW, "d"), 0, AppendOrigin.CLIENT, NOW);
    log.writeStaged();
    try (FileChannel file = FileChannel.open(LogFiles.path(log.directory(), 0, LogFiles.LOG))) {
      file.force(true);
    }
    log.truncateTo(3);
    log.view().flushTruncation();
    disk.promise(
        "the next high watermark checkpoint",
        root -> {
          try (PartitionLog recovered = open(root, 2)) {
            assertEquals(3, recovered.logEndOffset());
          }
        });
  }

  private static PartitionLog open(Path root, long logStart) throws IOException {
    return open(root, logStart, LogConfig.DEFAULT);
  }

  private static PartitionLog open(Path root, long logStart, LogConfig config) throws IOException {
    return PartitionLog.open(
        root.resolve("t-0"),
        new TopicPartition("t", 0),
        TieredLog.TOPIC,
        config,
        new PartitionLog.OpenOptions(0, logStart, 0, false, Integer.MAX_VALUE),
        Optional.of(new ReplicaFacts(0, -1, 0, true, false)),
        NOW);
  }
}
