package milena.broker.partition;

import java.io.IOException;
import java.util.Optional;
import milena.broker.logging.DecisionLog;
import milena.broker.partition.NewestSettings.Confirmed;
import milena.common.OffsetRange;
import milena.common.config.LogConfig;
import milena.log.DeletedSegments;
import milena.log.LogCleanup;
import milena.log.PartitionLog;
import milena.log.RetentionPlan;
import milena.log.disk.DiskWork;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a replica's expired segments, a few at a time. It waits until a running compaction has
 * passed them, so that neither starves the other. This class is part of the {@link ReplicaLog}.
 */
final class ReplicaRetention {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReplica.class);

  private final ReplicaHost host;
  private final ReplicaHandle handle;

  /** The open log; null while it is closed. */
  private PartitionLog log;

  /** Whether the reads for the next retention run are being done on another thread. */
  private boolean isReading;

  private boolean awaitsCompaction;
  private boolean awaitsFlush;

  ReplicaRetention(ReplicaHost host, ReplicaHandle handle) {
    this.host = host;
    this.handle = handle;
  }

  /** Switches to this log, which may be null. */
  void use(PartitionLog opened) {
    log = opened;
    awaitsCompaction = false;
    awaitsFlush = false;
  }

  /**
   * Deletes some expired segments, and schedules the deletion of the rest. Returns false when there
   * are none, or other work must end first.
   *
   * @param end records from this offset on are not committed or not due, and stay
   * @param tieredEnd remote storage is known to have the records below it
   */
  boolean apply(long end, long tieredEnd, Confirmed settings) throws IOException {
    if (isReading) {
      return false;
    }
    Optional<DiskWork> reads = log.cleanup().retentionReads(settings.asOfMs());
    if (reads.isPresent()) {
      continueAfter(reads.get());
      return false;
    }
    long nowMs = host.nowMs();
    RetentionPlan plan = log.cleanup().planRetention(settings.asOfMs(), end, tieredEnd);
    awaitsCompaction = log.cleanup().awaitsCompaction(plan);
    awaitsFlush = !plan.isEmpty() && !awaitsCompaction && !log.cleanup().prepare(plan, nowMs);
    if (plan.isEmpty() || awaitsCompaction || awaitsFlush) {
      return false;
    }
    OffsetRange offsets = log.cleanup().offsetsOf(plan);
    DeletedSegments deleted = log.cleanup().delete(plan, nowMs);
    handle.publisher.uncompactable(false); // what stopped compaction may be gone
    DecisionLog.DELETED_SEGMENTS.log(
        "Deleted {} segments of {} with offsets {} to {}: {}.",
        plan.segmentCount(),
        log.name(),
        offsets.from(),
        offsets.to() - 1,
        why(plan));
    host.eraseLater(handle, deleted, log.config());
    if (plan.segmentCount() == LogCleanup.DELETED_SEGMENTS_MAX) {
      continueAfter(() -> {}); // the detour lets other replicas use this thread first
    }
    return true;
  }

  private void continueAfter(DiskWork reads) {
    PartitionLog read = log;
    isReading = true;
    host.runBlocking(
        handle.directory(),
        reads,
        nanos -> {},
        failure -> handle.replica().tell(new PartitionReplica.RetentionRead(read, failure)));
  }

  /** Returns whether retention should run now. After a failure, its next regular run retries. */
  boolean onRead(PartitionReplica.RetentionRead done) throws IOException {
    isReading = false;
    if (done.failure() == null || done.log() != log) {
      return true;
    }
    if (done.failure() instanceof IOException error && host.failIfDisk(handle.directory(), error)) {
      throw error;
    }
    LOG.warn("Could not read the age of the oldest segments of {}.", handle, done.failure());
    return false;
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
  boolean awaitsCompaction() {
    return awaitsCompaction;
  }

  /** Whether retention was put off until the log is flushed. */
  boolean awaitsFlush() {
    return awaitsFlush;
  }
}
