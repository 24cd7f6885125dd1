package milena.streams.core;

import java.util.Map;
import java.util.Set;
import milena.record.RecordBatches;
import milena.streams.link.ReadAnswer;
import org.apache.kafka.clients.consumer.NoOffsetForPartitionException;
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
 * </pre>
 */
public final class ReadPosition {
  private static final long UNKNOWN = -1;

  private final TopicPartition partition;
  private final OffsetReset reset;
  private long offset;
  private long lookupTimestamp;

  /** A request to the leader. */
  public sealed interface Question {}

  /** Fetches records from this offset on. */
  public record Read(long offset) implements Question {}

  /** Looks up the offset for a timestamp, or for one of Kafka's special values. */
  public record Lookup(long timestamp) implements Question {}

  /** The next step after a response. */
  public sealed interface Verdict {}

  /** Deliver these records, then send the next request. */
  public record Deliver(Chunk chunk) implements Verdict {}

  /** Send the next request. */
  public record FetchNext() implements Verdict {}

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

  /**
   * The next request.
   *
   * @throws NoOffsetForPartitionException when the position is unknown and there is no reset policy
   */
  public Question next() {
    if (offset != UNKNOWN) {
      return new Read(offset);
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
    } else {
      offset = found;
    }
    return new FetchNext();
  }

  /** Handles the response to a {@link Read}. */
  public Verdict read(ReadAnswer answer) {
    if (answer.error() == Errors.OFFSET_OUT_OF_RANGE) {
      if (reset == OffsetReset.NONE) {
        return new Fail(new OffsetOutOfRangeException(Map.of(partition, offset)));
      }
      offset = UNKNOWN;
      lookupTimestamp = timestampOf(reset);
      return new FetchNext();
    }
    if (answer.error() != Errors.NONE) {
      return failure(answer.error());
    }
    if (!answer.records().hasRemaining()) {
      return new FetchNext();
    }
    long behind = UNKNOWN;
    RecordBatches batches = new RecordBatches().wrap(answer.records());
    while (batches.next()) {
      behind = batches.batch().nextOffset();
    }
    if (behind <= offset || batches.ending() != RecordBatches.Ending.CLEAN) {
      return new Fail(
          new CorruptRecordException(
              "The data of " + partition + " at offset " + offset + " is not a record batch"));
    }
    Chunk chunk = new Chunk(partition, offset, answer.records(), answer.aborted());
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
