package milena.broker.partition;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import milena.log.compaction.CompactionBacklog;

/** Holds what other threads note about a replica. The replica's actor decides nothing by it. */
final class ReplicaNotes {
  private static final long READ_ERROR_LOG_NANOS = 60_000_000_000L;

  /** The view whose high watermark {@link UpkeepTasks} last noted for the checkpoint. */
  volatile PartitionView checkpointed;

  /** What awaited compaction at the last check of {@link UpkeepTasks}. */
  volatile CompactionBacklog compactionBacklog = CompactionBacklog.NONE;

  /** Whether a read has found damage since the last scan began. */
  final AtomicBoolean suspectsDamage = new AtomicBoolean();

  private final AtomicLong nextReadErrorNanos;

  ReplicaNotes(long nowNanos) {
    nextReadErrorNanos = new AtomicLong(nowNanos);
  }

  boolean shouldLogReadError(long nowNanos) {
    long next = nextReadErrorNanos.get();
    return nowNanos - next >= 0
        && nextReadErrorNanos.compareAndSet(next, nowNanos + READ_ERROR_LOG_NANOS);
  }
}
