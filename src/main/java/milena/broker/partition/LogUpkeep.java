package milena.broker.partition;

import akka.actor.typed.javadsl.ActorContext;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import milena.broker.partition.PartitionReplica.Command;
import milena.broker.partition.PartitionReplica.Compacted;
import milena.broker.partition.PartitionReplica.Forced;
import milena.broker.partition.PartitionReplica.StartSaved;
import milena.common.FileErrors;
import milena.log.Compaction;
import milena.log.CompactionLimits;
import milena.log.DamagedLogException;
import milena.log.DeletedSegments;
import milena.log.LogDirectory.Checkpoint;
import milena.log.LogFlush;
import milena.log.PartitionLog;
import milena.log.RetentionPlan;

/**
 * Maintains a replica's open log: flushes and compactions, which run on blocking threads while
 * appends continue, and retention. Owned by the replica's actor, which passes on the results of
 * those threads; one for each opening of the log.
 *
 * <p>Retention waits for a running compaction, so that neither starves the other.
 */
final class LogUpkeep {
  private final ActorContext<Command> context;
  private final ReplicaHost host;
  private final PartitionLog log;
  private final ReplicaDirectory directory;
  private LogFlush flush;
  private Compaction compaction;
  private boolean uncompactable;
  private boolean retentionWaits;

  /** The log start that is saved on disk, and the one being saved. */
  private long savedStart;

  private long savingStart;

  LogUpkeep(
      ActorContext<Command> context,
      ReplicaHost host,
      PartitionLog log,
      ReplicaDirectory directory) {
    this.context = context;
    this.host = host;
    this.log = log;
    this.directory = directory;
    this.savedStart = log.logStartOffset();
    this.savingStart = savedStart;
  }

  /**
   * Saves the log start if it has changed, so that deleted records don't return after a crash. Call
   * it after publishing the view that shows the change.
   */
  void saveStart() {
    long start = log.logStartOffset();
    if (start == savingStart) {
      return;
    }
    savingStart = start;
    // Noted here and not on the other thread: by then the name may be a new topic's.
    directory.note(Checkpoint.LOG_START, log.name(), start);
    var self = context.getSelf();
    host.blocking()
        .execute(
            () -> {
              boolean saved =
                  directory.isOnline()
                      && host.onDisk(
                          directory, () -> directory.writeCheckpoint(Checkpoint.LOG_START));
              self.tell(new StartSaved(log, start, saved));
            });
  }

  /** Records the saved log start; false if it wasn't saved or belongs to an earlier opening. */
  boolean startSaved(StartSaved saved) {
    if (saved.log() != log) {
      return false;
    }
    if (saved.succeeded()) {
      savedStart = saved.start();
    } else {
      savingStart = savedStart; // the next call tries again
    }
    return saved.succeeded();
  }

  /** The log start that is saved on disk. */
  long savedStart() {
    return savedStart;
  }

  /** Starts a flush; false when one is running. */
  boolean startFlush() throws IOException {
    if (flush != null) {
      return false;
    }
    LogFlush started = log.startFlush();
    flush = started;
    var self = context.getSelf();
    host.blocking()
        .execute(
            () -> {
              Throwable failure = null;
              long beganNanos = System.nanoTime();
              try {
                started.force();
                host.counters().flushed(System.nanoTime() - beganNanos);
              } catch (IOException | RuntimeException | Error e) {
                failure = e;
              }
              self.tell(new Forced(started, failure));
            });
    return true;
  }

  /** Records a finished flush; false if it belongs to an earlier opening. */
  boolean forced(Forced forced) throws IOException {
    if (forced.flush() != flush) {
      return false;
    }
    flush = null;
    if (forced.failure() instanceof IOException failure) {
      throw failure;
    }
    if (forced.failure() != null) {
      throw new IllegalStateException("The flush failed", forced.failure());
    }
    log.flushed(forced.flush(), host.nowMs());
    return true;
  }

  /** Deletes expired segments; false when there are none, or a compaction must end first. */
  boolean applyRetention(long highWatermark) throws IOException {
    long nowMs = host.nowMs();
    RetentionPlan plan = log.cleanup().planRetention(nowMs, highWatermark);
    retentionWaits = compaction != null && !plan.isEmpty();
    if (retentionWaits && plan.segmentCount() >= compaction.segmentCount()) {
      log.cleanup().cancelCompaction(); // nothing of its result would stay
    }
    if (plan.isEmpty() || retentionWaits) {
      return false;
    }
    DeletedSegments deleted = log.cleanup().delete(plan, nowMs);
    uncompactable = false; // what stopped compaction may be gone
    context
        .getLog()
        .debug(
            "Deleting the {} oldest segments of {}: {}.",
            plan.segmentCount(),
            log.name(),
            plan.reason());
    host.retention().deleted(plan.segmentCount());
    eraseLater(deleted);
    return true;
  }

  /** Whether retention was put off for a compaction. */
  boolean retentionWaits() {
    return retentionWaits;
  }

  /** Starts a compaction; false when there is too little to gain. */
  boolean startCompaction(long highWatermark) throws IOException {
    if (compaction != null || uncompactable) {
      return false;
    }
    host.compactions().began(host.nowMs());
    Optional<Compaction> plan =
        log.cleanup().planCompaction(host.nowMs(), log.lastStableOffset(highWatermark));
    if (plan.isEmpty()) {
      return false;
    }
    Compaction started = plan.get();
    compaction = started;
    var self = context.getSelf();
    CompactionLimits limits = host.compactionLimits(started);
    host.blocking()
        .execute(
            () -> {
              Throwable failure = null;
              long beganNanos = System.nanoTime();
              try {
                started.run(limits);
                host.compactions().took(System.nanoTime() - beganNanos);
              } catch (IOException | RuntimeException | Error e) {
                failure = e;
              } finally {
                host.compactions().done(self);
              }
              self.tell(new Compacted(started, failure));
            });
    return true;
  }

  /** Whether compaction has stopped after an error. */
  boolean isUncompactable() {
    return uncompactable;
  }

  /**
   * Replaces segments with their compacted ones. False when the compaction failed, or belongs to an
   * earlier opening; then the next opening removes its files.
   */
  boolean compacted(Compacted done) throws IOException {
    if (done.compaction() != compaction) {
      return false;
    }
    compaction = null;
    DeletedSegments replaced = log.cleanup().finishCompaction(done.compaction());
    if (done.failure() != null) {
      onCompactionFailed(done.failure());
      return false;
    }
    directory.note(Checkpoint.CLEANED_UP_TO, log.name(), log.cleanup().cleanedUpTo());
    eraseLater(replaced);
    return true;
  }

  /** A compaction that fails has changed nothing, so the replica goes on unless its disk failed. */
  private void onCompactionFailed(Throwable failure) throws IOException {
    if (failure instanceof IOException error && host.failIfDisk(directory, error)) {
      throw error;
    }
    if (failure instanceof DamagedLogException || failure instanceof NoSuchFileException) {
      uncompactable = true;
      context
          .getLog()
          .error(
              "Stopped compacting {}, which can't be read: {}",
              log.name(),
              FileErrors.describe((IOException) failure));
    } else if (failure instanceof IOException error) {
      context
          .getLog()
          .warn(
              "Could not compact {}: {}. Trying again later.",
              log.name(),
              FileErrors.describe(error));
    } else {
      uncompactable = true;
      context
          .getLog()
          .error("Stopped compacting {} after an unexpected error.", log.name(), failure);
    }
  }

  /** Erases later, since readers of older views may still open the files. */
  private void eraseLater(DeletedSegments segments) {
    context
        .getSystem()
        .scheduler()
        .scheduleOnce(
            ReplicaTimers.delay(log.config().segments().deleteDelayMs()),
            () -> host.blocking().execute(() -> host.onDisk(directory, segments::erase)),
            context.getSystem().executionContext());
  }
}
