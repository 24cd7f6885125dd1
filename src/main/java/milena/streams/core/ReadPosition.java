package milena.streams.core;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.common.OffsetAndEpoch;
import milena.record.RecordBatches;
import milena.streams.link.ReadResponse;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.NoOffsetForPartitionException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Tracks the fetch position in a partition. It chooses the next request and interprets the
 * response, one request at a time.
 *
 * <pre>
 *   LOST --next: look the offset up, by the reset policy--> KNOWN
 *   KNOWN --read: records--> KNOWN, behind them
 *         --read: out of range--> LOST
 *         --next: another leader epoch--> UNVERIFIED --validated--> KNOWN, where the logs diverge
 * </pre>
 */
public final class ReadPosition {
  private static final long UNKNOWN = -1;

  private final TopicPartition partition;
  private final OffsetReset reset;
  private long offset;
  private long lookupTimestamp;

  /** The leader epoch of the record before the offset, or -1, and where it was first seen. */
  private int lastEpoch = -1;

  private long lastEpochOffset;

  /** The leader epoch of the last request, and whether that leader's log may have diverged. */
  private int leaderEpoch = -1;

  private boolean needsValidation;

  /** The offset that was out of range, while the next one is looked up. */
  private long lostOffset = UNKNOWN;

  /** A request to the leader. */
  public sealed interface Request {}

  /** Fetches records from this offset on. */
  public record Read(long offset) implements Request {}

  /** Looks up the offset for a timestamp, or for one of Kafka's special values. */
  public record Lookup(long timestamp) implements Request {}

  /** Looks up where this leader epoch ends, to detect a truncation (KIP-320). */
  public record Validate(int epoch) implements Request {}

  /** The next step after a response. */
  public sealed interface Verdict {}

  /** Deliver these records, then send the next request. */
  public record Deliver(Chunk chunk) implements Verdict {}

  /** Send the next request. */
  public record FetchNext() implements Verdict {}

  /** The position has jumped. Send the next request. */
  public record Reset(Cause cause, long fromOffset) implements Verdict {}

  /** The reason for a {@link Reset}. */
  public enum Cause {
    NO_OFFSET,
    OUT_OF_RANGE,
    TRUNCATION
  }

  /** Look up the leader, and retry after a pause. */
  public record Retry(Errors error) implements Verdict {}

  /** Reading can't continue. */
  public record Fail(RuntimeException cause) implements Verdict {}

  private ReadPosition(TopicPartition partition, OffsetReset reset, long offset, long timestamp) {
    this.partition = partition;
    this.reset = reset;
    this.offset = offset;
    this.lookupTimestamp = timestamp;
  }

  /** Starts at this offset. */
  public static ReadPosition at(TopicPartition partition, OffsetReset reset, long offset) {
    return new ReadPosition(partition, reset, offset, 0);
  }

  /** Starts at a committed offset, unless the log was truncated below it. */
  public static ReadPosition at(
      TopicPartition partition, OffsetReset reset, OffsetAndMetadata committed) {
    return at(
        partition,
        reset,
        new OffsetAndEpoch(committed.offset(), committed.leaderEpoch().orElse(-1)));
  }

  /** The same, with the leader epoch of the record before that offset, or -1. */
  public static ReadPosition at(TopicPartition partition, OffsetReset reset, OffsetAndEpoch next) {
    ReadPosition position = at(partition, reset, next.offset());
    position.enterEpoch(next.leaderEpoch(), next.offset());
    position.needsValidation = position.lastEpoch >= 0;
    return position;
  }

  /**
   * Starts a topic that has replaced this one. All its records are new, whatever the reset policy.
   *
   * @throws OffsetOutOfRangeException when there is no reset policy
   */
  public ReadPosition inRecreatedTopic() {
    if (reset == OffsetReset.NONE) {
      throw new OffsetOutOfRangeException(
          "The topic of " + partition + " was recreated, and auto.offset.reset is none",
          Map.of(partition, offset));
    }
    return atTime(partition, reset, ListOffsetsRequest.EARLIEST_TIMESTAMP);
  }

  /** The position from which a dropped chunk is fetched again. */
  ReadPosition backTo(Chunk chunk) {
    ReadPosition position = at(partition, reset, chunk.fromOffset());
    RecordBatches batches = new RecordBatches().wrap(chunk.records());
    while (batches.next()
        && (position.lastEpoch < 0 || batches.batch().baseOffset() < position.offset)) {
      if (batches.batch().partitionLeaderEpoch() != position.lastEpoch) {
        position.enterEpoch(
            batches.batch().partitionLeaderEpoch(),
            Math.min(batches.batch().baseOffset(), position.offset));
      }
    }
    position.leaderEpoch = leaderEpoch;
    position.needsValidation = needsValidation;
    return position;
  }

  /** Starts where the reset policy says. */
  public static ReadPosition unknown(TopicPartition partition, OffsetReset reset) {
    return new ReadPosition(partition, reset, UNKNOWN, timestampOf(reset));
  }

  /** Starts at the first record with at least this timestamp. */
  public static ReadPosition atTime(TopicPartition partition, OffsetReset reset, long timestamp) {
    return new ReadPosition(partition, reset, UNKNOWN, timestamp);
  }

  private static long timestampOf(OffsetReset reset) {
    return reset == OffsetReset.EARLIEST
        ? ListOffsetsRequest.EARLIEST_TIMESTAMP
        : ListOffsetsRequest.LATEST_TIMESTAMP;
  }

  /** The offset of the next read; negative while it must be looked up. */
  public long offset() {
    return offset;
  }

  /** The leader epoch of the last record that was fetched; -1 if it is unknown. */
  public int lastEpoch() {
    return lastEpoch;
  }

  /** Whether the offset is known, and needs no comparison with the leader's log. */
  public boolean isValid() {
    return offset != UNKNOWN && !needsValidation;
  }

  /** The next requests go to the leader of this epoch, which is -1 if it is unknown. */
  public void onLeaderEpoch(int epoch) {
    needsValidation |= epoch != leaderEpoch && lastEpoch >= 0;
    leaderEpoch = epoch;
  }

  private void enterEpoch(int epoch, long firstOffset) {
    lastEpoch = epoch;
    lastEpochOffset = firstOffset;
  }

  /**
   * The next request.
   *
   * @throws NoOffsetForPartitionException when the position is unknown and there is no reset policy
   */
  public Request next() {
    if (offset != UNKNOWN) {
      return needsValidation ? new Validate(lastEpoch) : new Read(offset);
    }
    if (reset == OffsetReset.NONE && lookupTimestamp < 0) {
      throw new NoOffsetForPartitionException(partition);
    }
    return new Lookup(lookupTimestamp);
  }

  /**
   * Handles the response to a {@link Lookup}.
   *
   * @param found -1 if no record is that new
   */
  public Verdict lookedUp(Errors error, long found) {
    if (error != Errors.NONE) {
      return failure(error);
    }
    if (found < 0) {
      lookupTimestamp = ListOffsetsRequest.LATEST_TIMESTAMP;
      return new FetchNext();
    }
    offset = found;
    return new Reset(lostOffset == UNKNOWN ? Cause.NO_OFFSET : Cause.OUT_OF_RANGE, lostOffset);
  }

  /**
   * Handles the response to a {@link Validate}.
   *
   * @param epoch the leader's latest epoch up to the requested one; -1 if it can't tell
   */
  public Verdict validated(Errors error, int epoch, long endOffset) {
    if (error != Errors.NONE) {
      return failure(error);
    }
    // A leader that lacks the epoch may have other records at all of that epoch's offsets.
    long commonEnd = epoch < lastEpoch ? Math.min(endOffset, lastEpochOffset) : endOffset;
    boolean diverges = epoch >= 0 && endOffset >= 0 && commonEnd < offset;
    if (diverges && reset == OffsetReset.NONE) {
      OffsetAndMetadata divergent = new OffsetAndMetadata(commonEnd, Optional.of(epoch), "");
      return new Fail(
          new LogTruncationException(Map.of(partition, offset), Map.of(partition, divergent)));
    }
    needsValidation = false;
    if (!diverges) {
      return new FetchNext();
    }
    Reset truncation = new Reset(Cause.TRUNCATION, offset);
    offset = commonEnd;
    enterEpoch(epoch, offset);
    return truncation;
  }

  /** Handles the response to a {@link Read}. */
  public Verdict read(ReadResponse response) {
    if (response.error() == Errors.OFFSET_OUT_OF_RANGE) {
      if (reset == OffsetReset.NONE) {
        return new Fail(new OffsetOutOfRangeException(Map.of(partition, offset)));
      }
      lostOffset = offset;
      offset = UNKNOWN;
      lastEpoch = -1;
      lookupTimestamp = timestampOf(reset);
      return new FetchNext();
    }
    if (response.error() != Errors.NONE) {
      return failure(response.error());
    }
    if (!response.records().hasRemaining()) {
      if (lastEpoch < 0) {
        enterEpoch(leaderEpoch, offset);
      }
      return new FetchNext();
    }
    long behind = UNKNOWN;
    RecordBatches batches = new RecordBatches().wrap(response.records());
    while (batches.next()) {
      if (batches.batch().partitionLeaderEpoch() != lastEpoch) {
        enterEpoch(batches.batch().partitionLeaderEpoch(), Math.max(offset, behind));
      }
      behind = batches.batch().nextOffset();
    }
    if (behind <= offset || batches.ending() != RecordBatches.Ending.CLEAN) {
      return new Fail(
          new CorruptRecordException(
              "The data of " + partition + " at offset " + offset + " is not a record batch"));
    }
    Chunk chunk = new Chunk(partition, offset, response.records(), response.aborted());
    offset = behind;
    return new Deliver(chunk);
  }

  private Verdict failure(Errors error) {
    if (error == Errors.TOPIC_AUTHORIZATION_FAILED) {
      return new Fail(AuthorizationErrors.exception(error, "", Set.of(partition)));
    }
    return error.exception() instanceof RetriableException && error != Errors.CORRUPT_MESSAGE
        ? new Retry(error)
        : new Fail(new KafkaException("Can't read " + partition, error.exception()));
  }
}
