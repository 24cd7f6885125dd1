package milena.mirror.core;

import java.nio.ByteBuffer;
import java.util.List;
import milena.record.AbortedTransaction;

/**
 * Holds the result of a read_committed read of one partition.
 *
 * @param records batches, of which the last may be incomplete
 * @param aborted only their producer ids and first offsets are used
 */
public record FetchedBatches(
    ByteBuffer records,
    List<AbortedTransaction> aborted,
    long logStart,
    long lastStableOffset,
    long highWatermark) {

  public FetchedBatches withoutRecords() {
    return new FetchedBatches(
        ByteBuffer.allocate(0), List.of(), logStart, lastStableOffset, highWatermark);
  }
}
