package milena.broker.partition;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import milena.broker.logging.DecisionLog;
import milena.broker.partition.NewestSettings.Confirmed;
import milena.broker.partition.PartitionReplica.Compacted;
import milena.common.FileErrors;
import milena.common.OffsetRange;
import milena.common.config.LogConfig;
import milena.log.DeletedSegments;
import milena.log.PartitionLog;
import milena.log.RetentionPlan;
import milena.log.compaction.Compaction;
import milena.log.compaction.CompactionLimits;
import milena.log.disk.LogDirectory.Checkpoint;
import milena.log.segment.DamagedLogException;
import milena.log.segment.MissingKeyException;
import milena.log.segment.Segment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a replica's old records, as {@code cleanup.policy} asks. Compactions run on blocking
 * threads while appends continue. Retention waits for a running one, so that neither starves the
 * other. This class is part of the {@link ReplicaLog}.
 */
final class ReplicaCleanup {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReplica.class);

  private final ReplicaHost host;
  private final ReplicaHandle handle;

  /** The open log; null while it is closed. */
  private PartitionLog log;

  /**
   * Whether a compaction runs in the log's directory, even one from before the log was reopened.
   */
  private boolean compacting;

  /** The compaction of the open log; null for none. */
  private Compaction compaction;

  private boolean retentionWaits;
  private boolean awaitsFlush;

  ReplicaCleanup(ReplicaHost host, ReplicaHandle handle) {
    this.host = host;
    this.handle = handle;
  }

  /** Switches to this log, which may be null, and ignores compactions of earlier logs. */
  void use(PartitionLog opened) {
    log = opened;
    compaction = null;
    retentionWaits = false;
    awaitsFlush = false;
    if (opened != null) {
      handle.uncompactable = false;
    }
  }

  /** Damaged records were truncated. Those that replace them may not be compacted yet. */
  void onDamageTruncated() {
    handle.uncompactable = false;
    handle.directory().note(Checkpoint.CLEANED_UP_TO, log.name(), log.cleanup().cleanedUpTo());
  }

  boolean isCompacting() {
    return compacting;
  }

  /**
   * Deletes expired segments; false when there are none, or a compaction or a flush must end first.
   *
   * @param tieredEnd remote storage is known to have the records below it
   */
  boolean applyRetention(long highWatermark, long tieredEnd, Confirmed settings)
      throws IOException {
    long nowMs = host.nowMs();
    RetentionPlan plan = log.cleanup().planRetention(settings.asOfMs(), highWatermark, tieredEnd);
    retentionWaits = compaction != null && !plan.isEmpty();
    if (retentionWaits && plan.segmentCount() >= compaction.segmentCount()) {
      log.cleanup().cancelCompaction(); // nothing of its result would stay
    }
    awaitsFlush = !plan.isEmpty() && !retentionWaits && !log.cleanup().prepare(plan, nowMs);
    if (plan.isEmpty() || retentionWaits || awaitsFlush) {
      return false;
    }
    OffsetRange offsets = log.cleanup().offsetsOf(plan);
    DeletedSegments deleted = log.cleanup().delete(plan, nowMs);
    handle.uncompactable = false; // what stopped compaction may be gone
    DecisionLog.DELETED_SEGMENTS.log(
        "Deleted {} segments of {} with offsets {} to {}: {}.",
        plan.segmentCount(),
        log.name(),
        offsets.from(),
        offsets.to() - 1,
        why(plan));
    eraseLater(deleted);
    return true;
  }

  private String why(RetentionPlan plan) {
    LogConfig.Tiering tiering = log.config().tiering();
    LogConfig.Retention limits = tiering.enabled() ? tiering.local() : log.config().retention();
    String prefix = tiering.enabled() ? "local.retention." : "retention.";
    return switch (plan.reason()) {
      case TIME -> "they are older than " + prefix + "ms=" + limits.ms();
      case SIZE -> "the log is larger than " + prefix + "bytes=" + limits.bytes();
      case LOG_START, NONE -> "they are below the log start offset " + log.logStartOffset();
    };
  }

  /** Whether retention was put off for a compaction. */
  boolean retentionWaits() {
    return retentionWaits;
  }

  /** Whether retention was put off until the log is flushed. */
  boolean awaitsFlush() {
    return awaitsFlush;
  }

  /** Starts a compaction while none is running; false when there is too little to gain. */
  boolean startCompaction(long highWatermark, Confirmed settings) throws IOException {
    if (handle.uncompactable) {
      return false;
    }
    host.compactions().began(host.nowMs());
    Optional<Compaction> plan =
        log.cleanup().planCompaction(settings.asOfMs(), log.lastStableOffset(highWatermark));
    if (plan.isEmpty()) {
      return false;
    }
    Compaction started = plan.get();
    compaction = started;
    CompactionLimits limits = host.compactionLimits(started, handle);
    host.runBlocking(
        handle.directory(),
        () -> started.run(limits),
        host.compactions()::took,
        failure -> {
          host.compactions().done(handle.replica());
          handle.replica().tell(new Compacted(started, failure));
        });
    compacting = true;
    return true;
  }

  /** Makes a running compaction end soon and without a result. */
  void cancelCompaction() {
    if (log != null) {
      log.cleanup().cancelCompaction();
    }
  }

  /** Notes that a compaction no longer uses the directory. */
  void compactionEnded() {
    compacting = false;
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
    handle.directory().note(Checkpoint.CLEANED_UP_TO, log.name(), log.cleanup().cleanedUpTo());
    if (!replaced.isEmpty()) {
      logCompacted(done.compaction());
    }
    eraseLater(replaced);
    return true;
  }

  private void logCompacted(Compaction done) {
    long before = 0;
    long after = 0;
    for (Compaction.Group group : done.groups()) {
      before += group.sources().stream().mapToLong(Segment::size).sum();
      after += group.compacted().size();
    }
    DecisionLog.COMPACTIONS.log(
        "Compacted {} below offset {}, from {} to {} bytes: cleanup.policy is compact.",
        log.name(),
        done.cleanedUpTo(),
        before,
        after);
  }

  /**
   * A compaction that fails has changed nothing, so the replica continues unless its disk failed.
   */
  private void onCompactionFailed(Throwable failure) throws IOException {
    if (failure instanceof MissingKeyException) {
      return; // the keys' source reports it, and the next turn retries
    }
    if (!(failure instanceof IOException error)) {
      handle.uncompactable = true;
      LOG.error("Stopped compacting {} after an unexpected error.", handle, failure);
      return;
    }
    if (host.failIfDisk(handle.directory(), error)) {
      throw error;
    }
    String why = FileErrors.describe(error);
    if (error instanceof DamagedLogException || error instanceof NoSuchFileException) {
      handle.uncompactable = true;
      handle.suspectDamage();
      LOG.error("Stopped compacting {}, which can't be read: {}", handle, why);
    } else {
      LOG.warn("Could not compact {}: {}. Compaction will be retried.", handle, why);
    }
  }

  /** Erases later, since readers of older views may still open the files. */
  private void eraseLater(DeletedSegments segments) {
    ReplicaDirectory directory = handle.directory();
    directory.newlyDeletedSegments().add(segments);
    handle
        .replica()
        .schedule(
            ReplicaTimers.delay(log.config().segments().deleteDelayMs()),
            () -> host.blocking(directory).execute(() -> host.onDisk(directory, segments::erase)));
  }
}
