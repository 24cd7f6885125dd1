package milena.broker.transaction;

import java.nio.ByteBuffer;
import java.util.List;
import milena.common.ProducerIdAndEpoch;
import milena.record.RecordBatch;
import milena.record.RecordCursor;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * A stored producer whose later states {@code __transaction_state} may have lost. Completing its
 * last transaction doesn't end the doubt, so that record carries a {@link #header}.
 *
 * @param leaderEpoch the last epoch of that topic's partition in which it was not in doubt
 * @param losses how often the partition may have lost records since
 */
record DoubtfulProducer(ProducerIdAndEpoch producer, int leaderEpoch, int losses) {
  private static final String HEADER = "milena.leader.epoch";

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
    int leaderEpoch = leaderEpochOf(batch, record);
    int since = (int) losses.stream().filter(loss -> loss > leaderEpoch).count();
    return since == 0 ? null : new DoubtfulProducer(producer, leaderEpoch, since);
  }

  private static int leaderEpochOf(RecordBatch batch, RecordCursor record) {
    for (Header header : record.headers()) {
      if (header.key().equals(HEADER)) {
        return ByteBuffer.wrap(header.value()).getInt();
      }
    }
    return batch.partitionLeaderEpoch();
  }

  Header header() {
    return new RecordHeader(HEADER, ByteBuffer.allocate(Integer.BYTES).putInt(leaderEpoch).array());
  }
}
