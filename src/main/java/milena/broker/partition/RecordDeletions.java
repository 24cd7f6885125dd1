package milena.broker.partition;

import milena.broker.partition.PartitionReplica.DeleteRecords;
import milena.broker.partition.PartitionReplica.RecordsDeleted;
import milena.common.config.LogConfig;
import milena.replication.DeferredUntil;
import milena.replication.LeaderState;
import org.apache.kafka.common.protocol.Errors;

/**
 * Tracks the pending DeleteRecords requests of one leader epoch. A request is completed when all
 * live replicas have raised their log start to its offset and this replica has saved its own on
 * disk, or at its deadline.
 *
 * <p>The replica's actor owns this object.
 */
final class RecordDeletions {
  /** The offset that stands for the high watermark. */
  private static final long TO_HIGH_WATERMARK = -1;

  private final DeferredUntil<DeleteRecords> untilDeleted = new DeferredUntil<>();
  private final ReplicaLog log;
  private final LeaderState state;

  RecordDeletions(ReplicaLog log, LeaderState state) {
    this.log = log;
    this.state = state;
  }

  /** Raises the log start, or rejects the request; {@link #respond} completes the accepted ones. */
  void begin(DeleteRecords delete) {
    long highWatermark = state.highWatermark();
    long offset =
        delete.beforeOffset() == TO_HIGH_WATERMARK ? highWatermark : delete.beforeOffset();
    LogConfig config = log.get().config();
    boolean isReadOnly =
        config.mirror().filter(mirror -> mirror.isReadOnlyIn(state.leaderEpoch())).isPresent();
    if (isReadOnly || !config.retention().enabled()) {
      respond(delete, Errors.POLICY_VIOLATION, -1);
    } else if (offset < 0 || offset > highWatermark) {
      respond(delete, Errors.OFFSET_OUT_OF_RANGE, -1);
    } else {
      log.get().raiseLogStart(offset);
      untilDeleted.add(offset, delete.deadlineNanos(), delete);
    }
  }

  boolean isEmpty() {
    return untilDeleted.isEmpty();
  }

  private long lowWatermark() {
    return state.lowWatermark(log.get().logStartOffset());
  }

  /** Completes the requests whose offset all live replicas have reached. */
  void response() {
    if (!untilDeleted.isEmpty()) {
      long low = Math.min(log.savedStart(), lowWatermark());
      untilDeleted.reached(low, each -> respond(each, Errors.NONE, low));
    }
  }

  /** The earliest deadline, by {@code System.nanoTime}; MAX_VALUE for none. */
  long earliestDeadlineNanos() {
    return untilDeleted.earliestDeadline();
  }

  void expire(long nowNanos) {
    untilDeleted.expire(nowNanos, each -> respond(each, Errors.REQUEST_TIMED_OUT, lowWatermark()));
  }

  /** Ends the leader epoch: completes all requests with this error. */
  void resign(Errors error) {
    untilDeleted.abandon(each -> respond(each, error, -1));
  }

  private static void respond(DeleteRecords delete, Errors error, long lowWatermark) {
    delete.replyTo().tell(new RecordsDeleted(error.code(), lowWatermark));
  }
}
