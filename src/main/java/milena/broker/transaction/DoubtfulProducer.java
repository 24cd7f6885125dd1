package milena.broker.transaction;

import static milena.transaction.message.TransactionRequest.EPOCH_PER_TRANSACTION;

import java.nio.ByteBuffer;
import java.util.List;
import milena.common.ProducerIdAndEpoch;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import milena.transaction.message.TransactionRequest;
import milena.transaction.message.TransactionRequest.End;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * A stored producer whose later states {@code __transaction_state} may have lost. Its requests
 * don't end the doubt, since a lost producer may have replaced it. So each record carries a {@link
 * #header} until the epoch has skipped.
 *
 * @param leaderEpoch the last epoch of that topic's partition in which it was not in doubt
 * @param losses how often the partition may have lost records since
 * @param mayLackTransaction false once the producer has stored a transaction after the last loss
 */
record DoubtfulProducer(
    ProducerIdAndEpoch producer, int leaderEpoch, int losses, boolean mayLackTransaction) {
  private static final String HEADER = "milena.doubt";

  /**
   * Returns null if nothing may have been lost after the record.
   *
   * @param losses the first leader epoch after each loss
   */
  static DoubtfulProducer of(
      ProducerIdAndEpoch producer, RecordBatch batch, RecordCursor record, List<Integer> losses) {
    if (losses.isEmpty()) {
      return null;
    }
    int leaderEpoch = batch.partitionLeaderEpoch();
    boolean mayLackTransaction = since(leaderEpoch, losses) > 0;
    for (Header header : record.headers()) {
      if (header.key().equals(HEADER)) {
        ByteBuffer value = ByteBuffer.wrap(header.value());
        leaderEpoch = value.getInt();
        mayLackTransaction |= value.get() != 0;
      }
    }
    int count = since(leaderEpoch, losses);
    return count == 0
        ? null
        : new DoubtfulProducer(producer, leaderEpoch, count, mayLackTransaction);
  }

  private static int since(int leaderEpoch, List<Integer> losses) {
    return (int) losses.stream().filter(loss -> loss > leaderEpoch).count();
  }

  DoubtfulProducer withStoredTransaction() {
    return new DoubtfulProducer(producer, leaderEpoch, losses, false);
  }

  /** The losses that concern a request. Only an end in the same epoch depends on the last start. */
  int lossesFor(TransactionRequest request) {
    boolean keepsEpoch =
        request instanceof End end && end.transactionVersion() < EPOCH_PER_TRANSACTION;
    return keepsEpoch && !mayLackTransaction ? 0 : losses;
  }

  Header header() {
    ByteBuffer value = ByteBuffer.allocate(Integer.BYTES + 1);
    value.putInt(leaderEpoch).put((byte) (mayLackTransaction ? 1 : 0));
    return new RecordHeader(HEADER, value.array());
  }
}
