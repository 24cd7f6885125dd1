package milena.broker.partition;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import milena.common.config.LogConfig;
import milena.log.disk.DiskWork;
import milena.log.disk.LogDirectory.Checkpoint;
import org.apache.kafka.common.TopicPartition;

/**
 * Does the periodic work of the replicas in one log directory: sends them ticks, and writes the
 * checkpoints from their published state, without a message. It blocks; {@link ReplicaUpkeep}
 * schedules it.
 */
public record UpkeepTasks(ReplicaHost host, ReplicaDirectory directory) {

  /** Limits one checkpoint's fsyncs, because all logs count as truncated after a crash. */
  private static final long FLUSH_MS_MAX = 500;

  public enum Task {
    RETENTION,
    TIER,
    PRODUCERS,
    LAG,
    COMPACTION,
    HIGH_WATERMARKS,
    LOG_STARTS,
    RECOVERY_POINTS
  }

  public void run(Task task) {
    switch (task) {
      case RETENTION -> tellAll(PartitionReplica.Tick.RETENTION);
      case TIER ->
          forEach(
              each -> each.status().tierSizes() != null,
              each -> each.replica().tell(PartitionReplica.Tick.TIER));
      case PRODUCERS -> tellAll(PartitionReplica.Tick.PRODUCERS);
      case COMPACTION -> {
        writeCheckpoint(Checkpoint.CLEANED_UP_TO);
        forEach(ReplicaHandle::isCompacted, this::checkCompaction);
      }
      case LAG -> {
        forEach(
            ReplicaHandle::awaitsFollowers, each -> each.replica().tell(PartitionReplica.Tick.LAG));
        host.replication().problems().show(host.nowMs());
        onDisk(() -> directory.fsyncPromise.advanceGeneration(host));
      }
      case HIGH_WATERMARKS -> {
        long flushUntilMs = host.nowMs() + FLUSH_MS_MAX;
        forEach(
            each ->
                each.view() != each.notes.checkpointed
                    && !each.isOffline()
                    && !each.status().mayBeOlderCopy(),
            each -> noteHighWatermark(each, flushUntilMs));
        // Without its epoch, a high watermark would vouch for any records below it.
        onDisk(
            () -> {
              directory.writeCheckpoint(Checkpoint.COMMITTED_EPOCH);
              directory.writeCheckpoint(Checkpoint.HIGH_WATERMARK);
            });
        writeNoted(Checkpoint.RECOVERY_POINT); // replicas note it after they roll a segment
        onDisk(() -> directory.fsyncPromise.update(host)); // no replica reports its own removal
      }
      case LOG_STARTS -> writeCheckpoint(Checkpoint.LOG_START);
      case RECOVERY_POINTS -> {
        writeCheckpoint(Checkpoint.RECOVERY_POINT);
        writeNoted(Checkpoint.SCAN_OFFSET);
      }
    }
  }

  /** Measures the backlog here, because the replica may wait for hours for its turn. */
  private void checkCompaction(ReplicaHandle replica) {
    ReplicaStatus status = replica.status();
    LogConfig config = status.compactedBy();
    PartitionView view = status.view();
    try {
      if (config != null) {
        replica.notes.compactionBacklog =
            view.log().compactionBacklog(config, view.lastStableOffset(), host.nowMs());
      }
    } catch (IOException e) {
      // The view is outdated, or the replica meets the same error in its turn and reports it.
    }
    host.compactions().ask(replica.replica());
  }

  private void tellAll(PartitionReplica.Tick tick) {
    forEach(each -> true, each -> each.replica().tell(tick));
  }

  private void forEach(Predicate<ReplicaHandle> which, Consumer<ReplicaHandle> action) {
    for (PartitionHandle handle : host.registry().all()) {
      if (handle instanceof ReplicaHandle replica
          && replica.directory() == directory
          && which.test(replica)) {
        action.accept(replica);
      }
    }
  }

  private void writeCheckpoint(Checkpoint checkpoint) {
    forEach(each -> !each.isOffline(), each -> note(each, checkpoint));
    writeNoted(checkpoint);
  }

  private void writeNoted(Checkpoint checkpoint) {
    onDisk(() -> directory.writeCheckpoint(checkpoint));
  }

  /** Truncated records that a power loss brings back must not lie below the checkpoint. */
  private void noteHighWatermark(ReplicaHandle replica, long flushUntilMs) {
    PartitionView view = replica.view();
    if (view.log().hasUnflushedTruncation()
        && view.highWatermark() > directory.highWatermark(view.name())) {
      if (host.nowMs() < flushUntilMs) {
        onDisk(() -> view.log().flushTruncation());
      }
      // The replica may also have been truncated again, moved or deleted during the fsync.
      if (view.log().hasUnflushedTruncation()
          || host.registry().find(replica.id()) != replica
          || replica.directory() != directory
          || replica.view().highWatermark() < view.highWatermark()) {
        return;
      }
    }
    directory.noteHighWatermark(
        view.name(), replica.id().topicId(), view.highWatermark(), view.log().epochs());
    replica.notes.checkpointed = view;
  }

  private void note(ReplicaHandle replica, Checkpoint checkpoint) {
    TopicPartition name = replica.view().name();
    switch (checkpoint) {
      case LOG_START ->
          directory.note(checkpoint, name, () -> replica.view().log().logStartOffset());
      case RECOVERY_POINT ->
          directory.note(checkpoint, name, () -> replica.status().recoveryPoint());
      default -> {} // the replica notes the cleaner offset after each compaction
    }
  }

  /** Writes all checkpoints after the replicas have stopped, and marks a clean shutdown. */
  public void finish(boolean isClean, long brokerEpoch) {
    onDisk(
        () -> {
          for (Checkpoint checkpoint : Checkpoint.values()) {
            directory.writeCheckpoint(checkpoint);
          }
          if (isClean && !directory.awaitsRecovery(brokerEpoch >= 0)) {
            directory.markCleanStop(brokerEpoch);
          }
        });
  }

  private void onDisk(DiskWork work) {
    if (directory.isOnline()) {
      host.onDisk(directory, work);
    }
  }
}
