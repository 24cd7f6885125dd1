package milena.streams.core;

import java.nio.ByteBuffer;
import java.util.List;
import milena.record.AbortedTransaction;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds whole record batches of a partition, as its leader sent them.
 *
 * @param fromOffset earlier records are skipped: the first batch may begin before it
 * @param aborted transactions whose records are skipped
 */
public record Chunk(
    TopicPartition partition,
    long fromOffset,
    ByteBuffer records,
    List<AbortedTransaction> aborted) {
  /** The records from this offset on. */
  public Chunk from(long offset) {
    return new Chunk(partition, offset, records, aborted);
  }
}
