package milena.broker.partition;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import milena.common.OffsetRange;
import milena.common.TopicIdPartition;
import milena.common.config.LogConfig;
import milena.log.LogFlush;
import milena.log.PartitionLog;
import milena.log.compaction.Compaction;
import milena.log.journal.JournalWrite;
import milena.metadata.DeletionPermit;
import milena.metadata.PartitionImage;
import milena.record.AppendOrigin;
import milena.record.BatchValidator.InvalidRecord;
import milena.replication.FollowerPosition;
import milena.replication.FollowerState;
import milena.tiering.core.TierResult;
import milena.tiering.runtime.StoreCall;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defines the actor that owns one replica and is the only writer of its log and replication state.
 * This class has its messages; {@link Replica} handles them.
 *
 * <p>Each replica is a sharded entity, pinned to the broker that has its data; the entity id is
 * {@code <broker>/<topic id>-<partition>}. It does nothing until the first {@link BecomeReplica},
 * and stops permanently after {@link Delete} or {@link Stop}.
 */
public final class PartitionReplica {
  public static final EntityTypeKey<Command> ENTITY_TYPE_KEY =
      EntityTypeKey.create(Command.class, "Replica");

  private static final Logger LOG = LoggerFactory.getLogger(PartitionReplica.class);

  private PartitionReplica() {}

  /** Creates the replica's behavior; run it on the partitions' dispatcher. */
  public static Behavior<Command> create(TopicIdPartition id, ReplicaHost host) {
    return Behaviors.setup(context -> new ReplicaBehavior(context, id, host));
  }

  /** The partition of an entity, whose id is the partition's as text. */
  public static TopicIdPartition idOf(String entityId) {
    int dash = entityId.lastIndexOf('-');
    return new TopicIdPartition(
        Uuid.fromString(entityId.substring(0, dash)),
        Integer.parseInt(entityId.substring(dash + 1)));
  }

  public sealed interface Command {}

  /** A command that never leaves the node, so it may carry buffers and callbacks. */
  public sealed interface LocalCommand extends Command {}

  /**
   * Appends the batches in {@code records} as the leader.
   *
   * @param records one or more whole record batches; offsets and epochs are assigned in place, so
   *     the sender must not touch it until {@link AppendListener#released}. A read-only buffer is
   *     copied instead, on the sender's thread
   * @param acks 0, 1 or -1 (all), as in Produce
   * @param origin the writer: a client, a coordinator, or a transaction marker
   * @param requiredLeaderEpoch rejected with FENCED_LEADER_EPOCH/UNKNOWN_LEADER_EPOCH unless it is
   *     the replica's; -1 for any
   * @param deadlineNanos by {@code System.nanoTime()}: when an acks=all append fails with
   *     REQUEST_TIMED_OUT (the records may still be committed)
   */
  public record Append(
      ByteBuffer records,
      short acks,
      AppendOrigin origin,
      int requiredLeaderEpoch,
      long deadlineNanos,
      AppendListener listener)
      implements LocalCommand {
    public Append {
      if (records == null) {
        records = ByteBuffer.allocate(0);
      } else if (records.isReadOnly()) {
        records = ByteBuffer.allocate(records.remaining()).put(records.duplicate()).flip();
      }
    }

    Append withAcksAll() {
      return new Append(records, (short) -1, origin, requiredLeaderEpoch, deadlineNanos, listener);
    }

    /** Rejects the append without consulting a log. */
    public void reject(Errors error) {
      reject(AppendResult.rejected(error, null, -1));
    }

    public void reject(AppendResult result) {
      try {
        listener.released();
      } catch (RuntimeException e) {
        LOG.error("A listener failed when it got its buffer back.", e);
      }
      complete(result);
    }

    /** Returns the buffer to the sender, and tells it where its records are. */
    void written(long baseOffset) {
      try {
        listener.written(baseOffset);
      } catch (RuntimeException e) {
        LOG.error("A listener failed when it got its buffer back.", e);
      }
    }

    void complete(AppendResult result) {
      try {
        listener.completed(result);
      } catch (RuntimeException e) {
        LOG.error("A listener failed on {}.", result, e);
      }
    }
  }

  /**
   * Receives an append's result on the replica's thread; must not block. An exception from it is
   * logged and affects nothing else.
   */
  @FunctionalInterface
  public interface AppendListener {
    /** The records were written or rejected, so the sender may reuse the buffer. Called once. */
    default void released() {}

    /**
     * The records are in the leader's log from this offset on, though not yet committed. A listener
     * that overrides this doesn't get {@link #released} for them.
     */
    default void written(long baseOffset) {
      released();
    }

    void completed(AppendResult result);
  }

  /**
   * The result of an append.
   *
   * @param baseOffset offset of the first record, -1 on error; for a duplicate, its original offset
   * @param logAppendTimeMs -1 unless the topic uses log append time
   */
  public record AppendResult(
      Errors error,
      String message,
      long baseOffset,
      long logAppendTimeMs,
      long logStartOffset,
      List<InvalidRecord> recordErrors) {

    public static AppendResult rejected(Errors error, String message, long logStartOffset) {
      return new AppendResult(error, message, -1, -1, logStartOffset, List.of());
    }
  }

  /**
   * Raises the log start offset; completed when all live replicas have done the same.
   *
   * @param beforeOffset -1 stands for the high watermark
   * @param deadlineNanos by {@code System.nanoTime()}: when it fails with REQUEST_TIMED_OUT (the
   *     log start stays raised)
   */
  public record DeleteRecords(
      long beforeOffset, long deadlineNanos, Recipient<RecordsDeleted> replyTo)
      implements LocalCommand {}

  /**
   * Gives up the records of a gap in remote storage. The response is OFFSET_OUT_OF_RANGE unless
   * exactly these offsets are a gap, and POLICY_VIOLATION with a plugin.
   */
  public record SkipGap(OffsetRange gap, CompletableFuture<Errors> response)
      implements LocalCommand {}

  /** The low watermark after {@link DeleteRecords}, or why it was rejected. */
  public record RecordsDeleted(short errorCode, long lowWatermark) {}

  /**
   * The controller's decision about this partition. The first one opens the log.
   *
   * @param directory the directory for the log; once the log is open, only {@link TakeOver} moves
   *     it
   * @param wasMissing whether the partition's directory has vanished since the node's last run
   */
  public record BecomeReplica(
      String topicName,
      PartitionImage image,
      LogConfig config,
      ReplicaDirectory directory,
      boolean wasMissing)
      implements LocalCommand {}

  public record Reconfigure(LogConfig config) implements LocalCommand {}

  /**
   * The topic or this replica was deleted: delete the log and stop.
   *
   * @param permit empty to keep the files, so that the topic can be undeleted
   */
  public record Delete(Optional<DeletionPermit> permit, Recipient<Stopped> replyTo)
      implements LocalCommand {}

  /**
   * The node is stopping.
   *
   * @param clean whether to flush the log and save its state for a clean start; otherwise it is
   *     closed as in a crash
   */
  public record Stop(boolean clean, Recipient<Stopped> replyTo) implements LocalCommand {}

  /** The replica has stopped; {@code safe} when its log was closed or deleted as asked. */
  public record Stopped(TopicIdPartition id, boolean safe) {}

  /**
   * A follower has fetched from {@code offset}, so it has all records below it.
   *
   * @param brokerEpoch the follower's broker epoch
   * @param leaderEpoch the leader epoch that the follower knows
   * @param logStart the follower's log start
   */
  public record FollowerFetched(
      int follower, long brokerEpoch, int leaderEpoch, long offset, long logStart)
      implements LocalCommand {}

  /**
   * Data that this follower's fetcher received from the leader.
   *
   * @param fetchOffset the requested offset
   * @param records whole batches, or empty
   * @param memory holds the records; the replica is one of its users
   */
  public record Fetched(
      int leaderEpoch,
      long fetchOffset,
      FollowerState.Response response,
      ByteBuffer records,
      ResponseMemory memory,
      Recipient<FetcherCommand> fetcher)
      implements LocalCommand {}

  /** Asks the leader how far its followers are; other replicas respond with an empty list. */
  public record DescribeFollowers(CompletableFuture<List<FollowerPosition>> response)
      implements LocalCommand {}

  /**
   * The result of a background scan of the log.
   *
   * @param partitionEpoch the replica's when the scan began
   * @param damagedFrom where the records begin that must be fetched again; -1 if all are intact
   */
  public record Scanned(int partitionEpoch, long damagedFrom) implements LocalCommand {}

  /** The controller's response to an ISR proposal; after NONE the next image has the change. */
  record InSyncResponded(int leaderEpoch, int partitionEpoch, Errors error)
      implements LocalCommand {}

  /**
   * A copy of the log in another directory is complete: the replica switches to it, unless the move
   * was cancelled first.
   *
   * @param claimed set by the replica or by the cancelled move, whichever is first
   */
  record TakeOver(
      LogCopy copy, ReplicaDirectory directory, AtomicBoolean claimed, Recipient<Result> replyTo)
      implements LocalCommand {
    /** The replica's response. */
    enum Result {
      /** The replica uses the copy now. */
      TAKEN,
      /** The copy is behind or the replica is busy: offer it again. */
      NOT_YET,
      /** The copy can't be used. */
      REFUSED
    }
  }

  /** Messages without content. */
  public enum Tick implements LocalCommand {
    /** Write the staged appends. */
    WRITE,
    /** Delete expired segments. */
    RETENTION,
    /** Check which segments to upload to remote storage, and which to delete there. */
    TIER,
    /** The replica's turn to compact its log. */
    COMPACT,
    /** Remove the state of idle producers. */
    PRODUCERS,
    /** The replica's log directory has failed. */
    DIRECTORY_FAILED,
    /** Check for lagging followers and unanswered proposals. */
    LAG,
    /** Hold the acknowledgements of acks=1, so that the leader can be replaced. */
    HOLD,
    /** Report the follower's position to the fetchers again. */
    FOLLOW,
    /** Open the log again after an unexpected error. */
    REOPEN
  }

  /** This time has passed since something was written. */
  record FlushDue(long afterMs) implements LocalCommand {}

  /** Fail the requests past their deadline; the earliest deadline was this time. */
  record Expire(long atNanos) implements LocalCommand {}

  /** A step of a compaction has ended; {@code failure} is null on success. */
  record Compacted(Compaction compaction, Throwable failure) implements LocalCommand {}

  /** The reads that retention waits for have ended; {@code failure} is null on success. */
  record RetentionRead(PartitionLog log, Throwable failure) implements LocalCommand {}

  /** A search for the due offset has ended; {@code found} is empty if it has failed. */
  record DueSearched(ReplicaDelay delay, Optional<DueOffset> found) implements LocalCommand {}

  /** More records may be due. */
  record DueCheck(ReplicaDelay delay) implements LocalCommand {}

  /** A call to remote storage has ended. */
  record StoreResponded(StoreCall call, TierResult result) implements LocalCommand {}

  /** The attempt to save the log start on disk has ended. */
  record StartSaved(PartitionLog log, long start, boolean succeeded) implements LocalCommand {}

  /** A flush has ended; {@code failure} is null on success. */
  record Forced(LogFlush flush, Throwable failure) implements LocalCommand {}

  /** A write to the journal has ended. Unless it is durable, the log needs a flush. */
  record Journaled(JournalWrite write, boolean isDurable) implements LocalCommand {}
}
