package milena.record;

import java.nio.ByteBuffer;

/**
 * Steps through the whole batches between a buffer's position and limit, with one window:
 *
 * <pre>{@code
 * RecordBatches batches = new RecordBatches().wrap(buffer);
 * while (batches.next()) {
 *   use(batches.batch());
 * }
 * }</pre>
 *
 * When {@link #next} returns false, {@link #ending} tells why and {@link #position} where.
 * Checksums are not verified.
 */
public final class RecordBatches {
  /** Why there is no further batch. */
  public enum Ending {
    /** The last batch ended where the buffer does. */
    CLEAN,
    /** The buffer ends within a batch. */
    TORN,
    /** The next bytes are not a batch of version 2: the magic or the length is invalid. */
    MALFORMED
  }

  private final RecordBatch batch = new RecordBatch();
  private ByteBuffer buffer;
  private int position;
  private int next;
  private int limit;

  private Ending ending;

  /** Starts at the buffer's position, and changes neither it nor the limit. */
  public RecordBatches wrap(ByteBuffer buffer) {
    this.buffer = buffer;
    this.position = buffer.position();
    this.next = position;
    this.limit = buffer.limit();

    this.ending = null;
    return this;
  }

  /** Moves to the next whole batch; false when there is none. */
  public boolean next() {
    position = next;
    int remaining = limit - position;
    if (remaining == 0) {
      return end(Ending.CLEAN);
    }
    // The length and the magic are enough to judge an incomplete header.
    if (remaining < RecordBatch.MAGIC + 1) {
      return end(Ending.TORN);
    }
    int length = buffer.getInt(position + RecordBatch.LENGTH);
    if (length < RecordBatch.HEADER_SIZE - RecordBatch.LENGTH_OVERHEAD
        || length > Integer.MAX_VALUE - RecordBatch.LENGTH_OVERHEAD
        || buffer.get(position + RecordBatch.MAGIC) != RecordBatch.MAGIC_V2) {
      return end(Ending.MALFORMED);
    }
    int size = RecordBatch.LENGTH_OVERHEAD + length;
    if (remaining < size) {
      return end(Ending.TORN);
    }
    batch.wrap(buffer, position);
    next = position + size;
    return true;
  }

  private boolean end(Ending why) {
    ending = why;

    return false;
  }

  /** The batch that the last {@link #next} found. */
  public RecordBatch batch() {
    return batch;
  }

  /** Where the current batch begins; after the end, where the last whole batch ended. */
  public int position() {
    return position;
  }

  /** Why {@link #next} returned false; null before. */
  public Ending ending() {
    return ending;
  }
}
