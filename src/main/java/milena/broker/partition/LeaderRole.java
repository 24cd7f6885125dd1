package milena.broker.partition;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.broker.partition.PartitionReplica.AppendResult.RecordError;
import milena.broker.partition.PartitionReplica.DeleteRecords;
import milena.broker.partition.PartitionReplica.FollowerFetched;
import milena.broker.partition.PartitionReplica.InSyncAnswered;
import milena.common.config.LogConfig;
import milena.log.AppendOutcome;
import milena.log.AppendOutcome.Appended;
import milena.log.AppendOutcome.Duplicate;
import milena.log.AppendOutcome.Refused;
import milena.log.PartitionLog;
import milena.metadata.PartitionImage;
import milena.metrics.ReplicaCount;
import milena.metrics.ReplicaCounter;
import milena.record.BatchValidator;
import milena.replication.LeaderState;
import milena.replication.Members;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica's work as the leader in one leader epoch. Appends take three steps, each for all
 * appends that have reached it:
 *
 * <ol>
 *   <li>{@link #append} validates and stages them;
 *   <li>{@link #write} writes the staged ones; where {@code flush.messages} asks for a flush, they
 *       count as written only after it;
 *   <li>{@link #acknowledge} answers: acks=1 when they are written, acks=all when the high
 *       watermark has passed them, or at the deadline.
 * </ol>
 *
 * <p>Owned by the replica's actor. After an {@link IOException} the log's state is unknown: {@link
 * #resign} and close it.
 */
final class LeaderRole {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderRole.class);

  private final ReplicaLog log;
  private final ReplicaCounter counter;
  private final LeaderState state;
  private final UnansweredAppends unanswered;
  private final RecordDeletions deletions;
  private long stagedBytes;

  /** The end of the records that are flushed as far as the topic's settings ask. */
  private long safeEnd;

  LeaderRole(ReplicaLog log, ReplicaCounter counter, LeaderState state) {
    this.log = log;
    this.counter = counter;
    this.state = state;
    this.safeEnd = log.get().logEndOffset();
    this.unanswered =
        new UnansweredAppends(() -> log.get().logStartOffset(), state::hasEnoughInSync);
    this.deletions = new RecordDeletions(() -> state.lowWatermark(log.get().logStartOffset()));
  }

  /**
   * Begins a leader epoch at the log's end, or continues it after the log was closed and opened
   * again.
   *
   * @param before the last state in which this replica led; null for none
   */
  static LeaderRole begin(
      ReplicaHost host,
      ReplicaLog log,
      ReplicaCounter counter,
      PartitionImage image,
      long highWatermark,
      LeaderState before)
      throws IOException {
    PartitionLog open = log.get();
    open.truncateTo(open.logEndOffset()); // drops trailing epochs that have no records
    open.beginEpoch(image.leaderEpoch());
    int epoch = image.leaderEpoch();
    Members members = members(image);
    LeaderState.Limits limits = limits(host, open.config());
    long end = open.logEndOffset();
    long nowMs = host.nowMs();
    return new LeaderRole(
        log,
        counter,
        before == null
            ? new LeaderState(
                host.brokerId(),
                host.replication(),
                epoch,
                members,
                limits,
                end,
                highWatermark,
                nowMs)
            : LeaderState.resumed(before, epoch, members, limits, end, highWatermark, nowMs));
  }

  static Members members(PartitionImage image) {
    return new Members(image.partitionEpoch(), image.replicas(), image.isr());
  }

  static LeaderState.Limits limits(ReplicaHost host, LogConfig config) {
    return new LeaderState.Limits(config.minInSyncReplicas(), host.replication().lagMaxMs());
  }

  LeaderState state() {
    return state;
  }

  long stagedBytes() {
    return stagedBytes;
  }

  /** Validates and stages an append; a refusal is answered at once. */
  void append(Append append, BatchValidator validator, long nowMs) throws IOException {
    counter.one(ReplicaCount.PRODUCED);
    if (append.requiredLeaderEpoch() >= 0 && append.requiredLeaderEpoch() != state.leaderEpoch()) {
      refuse(
          append,
          append.requiredLeaderEpoch() < state.leaderEpoch()
              ? Errors.FENCED_LEADER_EPOCH
              : Errors.UNKNOWN_LEADER_EPOCH,
          null);
      return;
    }
    if (append.acks() < 0 && !state.hasEnoughInSync()) {
      refuse(append, Errors.NOT_ENOUGH_REPLICAS, null);
      return;
    }
    BatchValidator.Outcome valid = validate(append, validator, nowMs);
    if (valid == null) {
      refuse(append, Errors.UNKNOWN_SERVER_ERROR, null);
      return;
    }
    if (!valid.isValid()) {
      if (valid.flaw() != null) {
        counter.one(countOf(valid.flaw()));
      }
      List<RecordError> errors =
          valid.invalidRecords().stream()
              .map(invalid -> new RecordError(invalid.index(), invalid.message()))
              .toList();
      refuse(append, valid.error(), valid.message(), errors);
      return;
    }
    ByteBuffer records = valid.records();
    if (records.remaining() > log.get().config().segments().bytes()) {
      refuse(append, Errors.RECORD_LIST_TOO_LARGE, null);
      return;
    }
    AppendOutcome outcome = stageInLog(append, records, nowMs);
    if (outcome instanceof Appended appended) {
      stagedBytes += records.remaining();
      counter.add(ReplicaCount.BYTES_IN, records.remaining());
      counter.add(ReplicaCount.MESSAGES_IN, valid.recordCount());
      unanswered.staged(
          append, appended.baseOffset(), appended.lastOffset() + 1, valid.appendTimeMs());
    } else if (outcome instanceof Duplicate duplicate) {
      boolean stamped =
          log.get().config().batches().timestampType() == TimestampType.LOG_APPEND_TIME;
      unanswered.staged(
          append,
          duplicate.baseOffset(),
          duplicate.lastOffset() + 1,
          stamped ? duplicate.timestampMs() : -1);
    } else if (outcome instanceof Refused refused) {
      refuse(append, refused.error(), refused.message());
    }
  }

  private static ReplicaCount countOf(BatchValidator.Flaw flaw) {
    return switch (flaw) {
      case VERSION -> ReplicaCount.INVALID_VERSION;
      case OFFSETS_OR_SEQUENCE -> ReplicaCount.INVALID_OFFSETS;
      case MISSING_KEY -> ReplicaCount.MISSING_KEY;
    };
  }

  /** Null after an unexpected error, which must fail only this append. */
  private BatchValidator.Outcome validate(Append append, BatchValidator validator, long nowMs) {
    try {
      return validator.validate(append.records(), log.get().config(), append.origin(), nowMs);
    } catch (RuntimeException | Error e) {
      LOG.error("Could not validate an append to {}.", log.get().name(), e);
      return null;
    }
  }

  private AppendOutcome stageInLog(Append append, ByteBuffer records, long nowMs)
      throws IOException {
    try {
      return log.get().append(records, state.leaderEpoch(), append.origin(), nowMs);
    } catch (IOException e) {
      refuse(append, Errors.KAFKA_STORAGE_ERROR, null);
      throw e;
    } catch (RuntimeException | Error e) {
      refuse(append, Errors.UNKNOWN_SERVER_ERROR, null);
      throw e;
    }
  }

  boolean hasStaged() {
    return unanswered.hasStaged();
  }

  /** Writes the staged appends and returns their buffers to the senders. */
  void write(long nowMs) throws IOException {
    if (log.get().hasStaged()) {
      log.get().writeStaged();
    }
    stagedBytes = 0;
    unanswered.written();
    onLogEnd(nowMs);
  }

  /** Whether {@code flush.messages} asks for a flush before further acknowledgements. */
  boolean needsFlush() {
    long unforced = log.get().writtenEndOffset() - log.get().recoveryPoint();
    return unforced > 0 && unforced >= log.get().config().flush().messages();
  }

  /** More records were written or flushed. */
  void onLogEnd(long nowMs) {
    safeEnd =
        needsFlush() ? Math.max(safeEnd, log.get().recoveryPoint()) : log.get().writtenEndOffset();
    state.onOwnLog(log.get().writtenEndOffset(), safeEnd, nowMs);
  }

  /**
   * Answers the appends and deletions that are complete; call it after publishing the view that
   * shows them.
   */
  void acknowledge() {
    unanswered.acknowledge(safeEnd, state.highWatermark());
    deletions.answer();
  }

  /** Whether a pending answer depends on the followers' progress. */
  boolean awaitsFollowers() {
    return unanswered.awaitFollowers() || !deletions.isEmpty();
  }

  /** The earliest deadline, by {@code System.nanoTime}; MAX_VALUE for none. */
  long earliestDeadlineNanos() {
    return Math.min(deletions.earliestDeadlineNanos(), unanswered.earliestDeadlineNanos());
  }

  /** Answers the requests past their deadline; their records may still be committed. */
  void expire(long nowNanos) {
    unanswered.expire(nowNanos);
    deletions.expire(nowNanos);
  }

  /** Ends the leader epoch: answers all pending requests with this error. */
  void resign(Errors error) {
    unanswered.resign(error);
    deletions.resign(error);
  }

  /** The controller has answered a proposal of this leader epoch. */
  void onProposalAnswered(InSyncAnswered answered, long nowMs) {
    if (answered.error() == Errors.NONE) {
      state.onAccepted(answered.partitionEpoch());
    } else {
      state.onRefused(answered.partitionEpoch(), answered.error(), nowMs);
    }
  }

  /** Records a follower's fetch; true when the high watermark has moved. */
  boolean onFollowerFetched(FollowerFetched fetched, long nowMs) {
    boolean moved =
        state.onFollowerFetched(fetched.follower(), fetched.brokerEpoch(), fetched.offset(), nowMs);
    state.onFollowerLogStart(fetched.follower(), fetched.brokerEpoch(), fetched.logStart());
    deletions.answer();
    return moved;
  }

  /**
   * Raises the log start. The request is answered once the new start is saved here and all live
   * replicas have reached it.
   */
  void deleteRecords(DeleteRecords delete) {
    deletions.begin(delete, log.get(), state.highWatermark());
  }

  /** The log start is saved on disk. */
  void startSaved(long start) {
    deletions.saved(start);
  }

  private void refuse(Append append, Errors error, String message) {
    refuse(append, error, message, List.of());
  }

  private void refuse(Append append, Errors error, String message, List<RecordError> recordErrors) {
    counter.refused(error, append.records().remaining());
    AppendAnswers.refuse(
        append, new AppendResult(error, message, -1, -1, log.get().logStartOffset(), recordErrors));
  }
}
