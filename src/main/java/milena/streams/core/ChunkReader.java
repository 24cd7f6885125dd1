package milena.streams.core;

import java.nio.ByteBuffer;
import milena.record.AbortedTransaction;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.record.RecordCursor;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.TimestampType;

/**
 * Reads the records of chunks that a consumer should see: no control records, no aborted
 * transactions, nothing before the start offset.
 */
public final class ChunkReader implements AutoCloseable {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final boolean checkCrcs;
  private RecordBatches batches = new RecordBatches().wrap(NOTHING);
  private final RecordCursor records = new RecordCursor();
  private Chunk chunk;
  private boolean within;

  public ChunkReader(boolean checkCrcs) {
    this.checkCrcs = checkCrcs;
  }

  public void start(Chunk next) {
    chunk = next;
    batches.wrap(next.records());
    within = false;
  }

  /** Drops the rest of the chunk. */
  public void drop() {
    // The old instance would keep its last batch, and so the whole chunk.
    batches = new RecordBatches().wrap(NOTHING);
    chunk = null;
    within = false;
  }

  public Chunk chunk() {
    return chunk;
  }

  /**
   * Moves to the next record.
   *
   * @return false at the chunk's end
   * @throws CorruptRecordException when a batch's checksum is wrong
   */
  public boolean next() {
    while (true) {
      while (within) {
        if (!records.next()) {
          within = false;
        } else if (records.offset() >= chunk.fromOffset()) {
          return true;
        }
      }
      if (!batches.next()) {
        drop();
        return false;
      }
      RecordBatch batch = batches.batch();
      if (!batch.isControl() && batch.recordCount() > 0 && !isAborted(batch)) {
        if (checkCrcs && !batch.isCrcValid()) {
          throw new CorruptRecordException(
              "A batch of " + chunk.partition() + " is damaged: " + batch);
        }
        records.start(batch);
        within = true;
      }
    }
  }

  private boolean isAborted(RecordBatch batch) {
    if (!batch.isTransactional()) {
      return false;
    }
    for (AbortedTransaction each : chunk.aborted()) {
      if (each.producerId() == batch.producerId()
          && each.firstOffset() <= batch.baseOffset()
          && batch.baseOffset() <= each.lastOffset()) {
        return true;
      }
    }
    return false;
  }

  public long offset() {
    return records.offset();
  }

  long batchOffset() {
    return batches.batch().baseOffset();
  }

  public long timestamp() {
    return records.timestamp();
  }

  public TimestampType timestampType() {
    return batches.batch().timestampType();
  }

  public int leaderEpoch() {
    return batches.batch().partitionLeaderEpoch();
  }

  public Header[] headers() {
    return records.headers();
  }

  /** The key, or null; it stays valid. */
  public ByteBuffer key() {
    return records.hasKey() ? kept(records.key()) : null;
  }

  /** The value, or null; it stays valid. */
  public ByteBuffer value() {
    return records.hasValue() ? kept(records.value()) : null;
  }

  /** Copies decompressed bytes, whose buffer is reused; a chunk's own bytes are not. */
  private ByteBuffer kept(ByteBuffer bytes) {
    if (!batches.batch().isCompressed()) {
      return bytes;
    }
    return ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
  }

  @Override
  public void close() {
    drop();
    records.close();
  }
}
