package milena.broker.coordinator;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import milena.common.ProducerIdAndEpoch;
import milena.record.VerificationGuard;
import org.apache.kafka.common.header.Header;

/**
 * Holds the records and replies that result from a request. The records are stored together or not
 * at all. The replies are sent when the records and all earlier binding decisions are committed.
 *
 * @param transaction in which the records are stored; null for none
 * @param binds whether later decisions build on this one, so that they are rejected with it
 * @param committed gets the offset of the first record, before the replies are sent
 * @param undo reverts a decision that is rejected; later decisions were reverted before
 */
public record Decision<R>(
    List<StoredRecord> records,
    Transaction transaction,
    boolean binds,
    LongConsumer committed,
    Runnable undo,
    List<Reply<R>> replies) {

  /** A record of an internal topic; a null value removes what the key names. */
  public record StoredRecord(ByteBuffer key, ByteBuffer value, Header... headers) {
    int sizeInBytes() {
      return key.remaining() + (value == null ? 0 : value.remaining());
    }
  }

  /**
   * A producer's transaction.
   *
   * @param guard for the first batch of the transaction in the partition; null where none was
   *     needed
   */
  public record Transaction(ProducerIdAndEpoch producer, VerificationGuard guard) {}

  /**
   * A response to a request.
   *
   * @param response null for a read
   * @param read finds the response in what is committed; null unless this is a read
   */
  public record Reply<R>(CompletableFuture<R> to, R response, Supplier<R> read) {
    public Reply(CompletableFuture<R> to, R response) {
      this(to, response, null);
    }

    R result() {
      return read == null ? response : read.get();
    }
  }

  /** Replies without anything to store. */
  public static <R> Decision<R> respond(List<Reply<R>> replies) {
    return new Decision<>(List.of(), null, false, offset -> {}, () -> {}, replies);
  }

  /**
   * A reply from what is committed. It waits until all earlier writes are committed, rejected or
   * overdue, so that a client reads its own writes and no failed write fails a read.
   */
  public static <R> Decision<R> read(CompletableFuture<R> to, Supplier<R> read) {
    return respond(List.of(new Reply<>(to, null, read)));
  }

  boolean isRead() {
    return replies.size() == 1 && replies.get(0).read() != null;
  }
}
