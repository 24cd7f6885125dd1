package milena.simulation;

import java.nio.ByteBuffer;
import java.util.List;
import milena.log.segment.LeaderEpochs;
import milena.record.RecordBatch;

/** Identifies a record in a log. No two produced batches have the same checksum. */
record Entry(long offset, int epoch, long producer, int sequence, long timestampMs, long crc) {
  /** Reads the valid batches from the buffer's position on, and returns where they end. */
  static int parse(ByteBuffer bytes, List<Entry> into) {
    int position = bytes.position();
    while (bytes.limit() - position >= RecordBatch.HEADER_SIZE) {
      RecordBatch batch = RecordBatch.at(bytes, position);
      int size = batch.sizeInBytes();
      if (size < RecordBatch.HEADER_SIZE
          || size > bytes.limit() - position
          || batch.magic() != RecordBatch.MAGIC_V2
          || !batch.isCrcValid()) {
        break;
      }
      for (int i = 0; i < batch.recordCount(); i++) {
        into.add(
            new Entry(
                batch.baseOffset() + i,
                batch.partitionLeaderEpoch(),
                batch.producerId(),
                batch.baseSequence() + i,
                batch.maxTimestamp(),
                batch.crc()));
      }
      position += size;
    }
    return position;
  }

  /** Whether a log with this history has or had the record, as far as the history tells. */
  boolean fits(LeaderEpochs history) {
    int known = history.epochOf(offset);
    return known >= 0
        ? known == epoch
        : history.starts().isEmpty() || epoch <= history.starts().get(0).epoch();
  }

  // The generated methods are several times slower until the JIT compiler has optimized them.
  @Override
  public boolean equals(Object other) {
    return other instanceof Entry that
        && offset == that.offset
        && epoch == that.epoch
        && crc == that.crc;
  }

  @Override
  public int hashCode() {
    return (int) (crc + offset);
  }

  @Override
  public String toString() {
    return "offset %d of epoch %d".formatted(offset, epoch);
  }
}
