package milena.broker.partition;

import java.io.IOException;
import java.nio.ByteBuffer;
import milena.broker.partition.PartitionReplica.Append;
import milena.common.config.MirrorConfig;
import milena.log.PartitionLog;
import milena.log.producer.AppendOutcome;
import milena.metrics.ReplicaCount;
import milena.record.AppendOrigin;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.replication.LeaderState;
import milena.replication.MirrorAdmission;
import org.apache.kafka.common.protocol.Errors;

/**
 * Appends the batches that are copied from a mirror's source, and rejects all other writers until
 * the promotion. The replica's actor owns this part of the {@link LeaderRole}.
 */
final class LeaderMirror {
  private final LeaderRole role;
  private final LeaderState state;
  private final PendingAppends pending;
  private long sourceLogStart;

  LeaderMirror(LeaderRole role, LeaderState state, PendingAppends pending) {
    this.role = role;
    this.state = state;
    this.pending = pending;
  }

  /** Stages or responds to the append, unless it is an ordinary one. */
  boolean takes(Append append, long nowMs) throws IOException {
    PartitionLog log = role.log.get();
    MirrorConfig config = log.config().mirror().orElseThrow();
    long end = log.logEndOffset();
    switch (MirrorAdmission.of(
        append.origin(), config, state.leaderEpoch(), end, () -> endsTransaction(append))) {
      case ORDINARY -> {
        return false;
      }
      case COPY -> copy(append, nowMs);
      case STALE -> role.reject(append, Errors.FENCED_LEADER_EPOCH, "its log has changed");
      case IGNORE -> append.reject(Errors.NONE);
      case READ_ONLY ->
          role.reject(
              append, Errors.POLICY_VIOLATION, config.readOnlyError(log.name().topic()).message());
    }
    return true;
  }

  private boolean endsTransaction(Append marker) {
    long producerId = RecordBatch.at(marker.records(), marker.records().position()).producerId();
    return role.log.get().view().activeProducers().stream()
        .anyMatch(each -> each.producerId() == producerId && each.currentTxnStartOffset() >= 0);
  }

  /** The source has accepted these batches, so no limit on sizes or timestamps applies. */
  private void copy(Append append, long nowMs) throws IOException {
    if (!state.hasEnoughInSync()) {
      role.reject(append, Errors.NOT_ENOUGH_REPLICAS, null);
      return;
    }
    PartitionLog log = role.log.get();
    ByteBuffer records = log.toStored(append.records());
    AppendOrigin.Mirror origin = (AppendOrigin.Mirror) append.origin();
    if (log.appendAsFollower(records, state.leaderEpoch(), nowMs)
        instanceof AppendOutcome.Rejected rejected) {
      role.reject(append, rejected.error(), rejected.message());
      return;
    }
    sourceLogStart = origin.logStart();
    role.handle.counter().add(ReplicaCount.BYTES_IN, records.remaining());
    for (RecordBatches batches = new RecordBatches().wrap(records); batches.next(); ) {
      role.handle.counter().add(ReplicaCount.MESSAGES_IN, batches.batch().recordCount());
    }
    // The wait for the followers must not keep the source's whole response on the heap.
    Append withoutRecords =
        new Append(
            ByteBuffer.allocate(0),
            append.acks(),
            origin,
            append.requiredLeaderEpoch(),
            append.deadlineNanos(),
            append.listener());
    pending.staged(withoutRecords, origin.expectedEnd(), log.logEndOffset(), -1);
  }

  /** Raises the log start offset to the source's, as far as the high watermark allows. */
  void followLogStart() {
    if (role.log.get().raiseLogStart(Math.min(sourceLogStart, state.highWatermark()))) {
      role.log.saveStart();
    }
  }
}
