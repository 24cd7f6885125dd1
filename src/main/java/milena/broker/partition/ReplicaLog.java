package milena.broker.partition;

import akka.actor.typed.javadsl.ActorContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import milena.broker.partition.PartitionReplica.BecomeReplica;
import milena.broker.partition.PartitionReplica.Command;
import milena.common.TopicIdPartition;
import milena.log.DamagedLogException;
import milena.log.LogDirectory.Checkpoint;
import milena.log.PartitionLog;
import milena.metadata.PartitionImage;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds a replica's log, which may be opened, reopened, moved to another directory, closed and
 * deleted. Counts the flushes and compactions that still work in its directory: it must not be
 * deleted or moved before they end. Owned by the replica's actor.
 */
final class ReplicaLog {
  private final ActorContext<Command> context;
  private final TopicIdPartition id;
  private final ReplicaHost host;

  /** The open log; null while it is closed. */
  private PartitionLog log;

  private LogUpkeep upkeep;

  private ReplicaDirectory directory;

  /** Whether an earlier attempt to open the log was made. */
  private boolean tried;

  /** The high watermark at which an error closed the log. */
  private long committedEnd;

  /** Running flushes and compactions, including those of earlier openings. */
  private int running;

  private boolean compacting;

  ReplicaLog(ActorContext<Command> context, TopicIdPartition id, ReplicaHost host) {
    this.context = context;
    this.id = id;
    this.host = host;
  }

  boolean isOpen() {
    return log != null;
  }

  /** The open log; null while it is closed. */
  PartitionLog get() {
    return log;
  }

  /** The maintenance of the open log; null while it is closed. */
  LogUpkeep upkeep() {
    return upkeep;
  }

  /** Whether other threads are working in the directory. */
  boolean isBusy() {
    return running > 0;
  }

  boolean isCompacting() {
    return compacting;
  }

  /**
   * Opens the log, and recovers it if it was not closed cleanly.
   *
   * @return the high watermark known on disk
   */
  long open(TopicPartition name, BecomeReplica decided) throws IOException {
    directory = decided.directory();
    Path folder = directory.partitionPath(name);
    // Files may vanish while the node runs. A replica that has lost records must not lead.
    boolean needsAll = committedEnd > 0 && mayLead(decided.image());
    if (needsAll && !Files.isDirectory(folder)) {
      throw new NoSuchFileException(folder.toString());
    }
    PartitionLog.OpenOptions options =
        tried
            ? directory.reopening(name, host.producerIdExpirationMs())
            : directory.firstOpening(name, id.topicId(), host.producerIdExpirationMs());
    tried = true;
    PartitionLog opened =
        PartitionLog.open(folder, name, id.topicId(), decided.config(), options, host.nowMs());
    if (needsAll && opened.logEndOffset() < committedEnd) {
      opened.closeWithoutFlush();
      throw new DamagedLogException(
          "its records from offset %d to %d are missing in %s"
              .formatted(opened.logEndOffset(), committedEnd - 1, folder));
    }
    log = opened;
    committedEnd = 0;

    upkeep = new LogUpkeep(context, host, log, directory);
    directory.note(Checkpoint.CLEANED_UP_TO, name, log.cleanup().cleanedUpTo());
    return Math.min(
        log.logEndOffset(), Math.max(log.logStartOffset(), directory.highWatermark(name)));
  }

  private boolean mayLead(PartitionImage image) {
    int self = host.brokerId();
    return !image.hasLeader() || image.isr().contains(self) || image.elr().contains(self);
  }

  /**
   * Replaces the log with a complete copy in another directory.
   *
   * @return closes and erases the old log; run it once readers see the copy
   */
  Runnable moveTo(ReplicaDirectory target, PartitionLog copy) {
    if (copy.latestEpoch() < log.latestEpoch()) {
      copy.beginEpoch(log.latestEpoch()); // an epoch without records yet
    }
    PartitionLog closing = log;
    ReplicaDirectory before = directory;
    log = copy;
    directory = target;
    upkeep = new LogUpkeep(context, host, copy, target);
    return () -> {
      closing.closeWithoutFlush();
      delete(before, copy.name());
    };
  }

  /** Starts a flush, unless one is running. */
  void startFlush() throws IOException {
    if (upkeep.startFlush()) {
      running++;
    }
  }

  void workEnded(boolean wasCompaction) {
    running--;
    compacting &= !wasCompaction;
  }

  /** Starts a compaction; false when there is nothing to do. */
  boolean startCompaction(long highWatermark) throws IOException {
    if (compacting || !upkeep.startCompaction(highWatermark)) {
      return false;
    }
    compacting = true;
    running++;
    return true;
  }

  /** Makes a running compaction end soon and without a result. */
  void cancelCompaction() {
    if (log != null) {
      log.cleanup().cancelCompaction();
    }
  }

  /** Flushes and closes the log. */
  void closeCleanly(long highWatermark) throws IOException {
    TopicPartition name = log.name();
    long end = log.logEndOffset();
    long start = log.logStartOffset();
    log.close();
    log = null;
    upkeep = null;
    directory.note(Checkpoint.HIGH_WATERMARK, name, highWatermark);
    directory.note(Checkpoint.LOG_START, name, start);
    directory.note(Checkpoint.RECOVERY_POINT, name, end);
  }

  /** Closes the log without a flush, if it is open. */
  void close(long highWatermark) {
    if (log != null) {
      directory.note(Checkpoint.RECOVERY_POINT, log.name(), log.recoveryPoint());
      directory.note(Checkpoint.HIGH_WATERMARK, log.name(), highWatermark);
      directory.note(Checkpoint.LOG_START, log.name(), log.logStartOffset());
      committedEnd = highWatermark;
      PartitionLog closing = log;
      log = null;
      upkeep = null;
      closing.closeWithoutFlush();
    }
  }

  /**
   * Deletes the closed log. What stays after an error is a stray at the next start.
   *
   * @return false after an error
   */
  boolean delete(ReplicaDirectory from, TopicPartition name) {
    return host.delete(from, name, id.topicId());
  }
}
