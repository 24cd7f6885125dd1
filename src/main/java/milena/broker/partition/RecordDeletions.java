package milena.broker.partition;

import milena.broker.partition.PartitionReplica.DeleteRecords;
import milena.broker.partition.PartitionReplica.RecordsDeleted;
import milena.common.config.LogConfig;
import milena.replication.DeferredUntil;
import milena.replication.LeaderState;
import org.apache.kafka.common.protocol.Errors;

/**
 * Tracks the pending DeleteRecords requests of one leader epoch. A request waits until all live
 * replicas have raised their log start to its offset, and then until this replica has saved its own
 * on disk. As in Kafka, its deadline limits only the wait for other replicas.
 *
 * <p>The replica's actor owns this object.
 */
final class RecordDeletions {
  /** The offset that stands for the high watermark. */
  private static final long TO_HIGH_WATERMARK = -1;

  private record Pending(DeleteRecords request, long offset) {}

  private final DeferredUntil<Pending> untilDeleted = new DeferredUntil<>();
  private final DeferredUntil<Pending> untilSaved = new DeferredUntil<>();
  private final ReplicaLog log;
  private final LeaderState state;

  RecordDeletions(ReplicaLog log, LeaderState state) {
    this.log = log;
    this.state = state;
  }

  /**
   * Raises the log start, or rejects the request; {@link #response} completes the accepted ones.
   */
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
      untilDeleted.add(offset, delete.deadlineNanos(), new Pending(delete, offset));
    }
  }

  boolean isEmpty() {
    return untilDeleted.isEmpty() && untilSaved.isEmpty();
  }

  private long lowWatermark() {
    return state.lowWatermark(log.get().logStartOffset());
  }

  /** Completes the requests whose offset all live replicas have reached. */
  void response() {
    if (!isEmpty()) {
      untilDeleted.reached(
          lowWatermark(), each -> untilSaved.add(each.offset(), Long.MAX_VALUE, each));
      long low = Math.min(log.savedStart(), lowWatermark());
      untilSaved.reached(
          log.savedStart(),
          each -> respond(each.request(), Errors.NONE, Math.max(each.offset(), low)));
    }
  }

  /** The earliest deadline, by {@code System.nanoTime}; MAX_VALUE for none. */
  long earliestDeadlineNanos() {
    return untilDeleted.earliestDeadline();
  }

  void expire(long nowNanos) {
    untilDeleted.expire(
        nowNanos, each -> respond(each.request(), Errors.REQUEST_TIMED_OUT, lowWatermark()));
  }

  /** Ends the leader epoch: completes all requests with this error. */
  void resign(Errors error) {
    untilDeleted.abandon(each -> respond(each.request(), error, -1));
    untilSaved.abandon(each -> respond(each.request(), error, -1));
  }

  private static void respond(DeleteRecords delete, Errors error, long lowWatermark) {
    delete.replyTo().tell(new RecordsDeleted(error.code(), lowWatermark));
  }
}
