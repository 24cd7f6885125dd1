package milena.log;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import milena.log.segment.DamagedLogException;
import milena.log.segment.LogCipher;
import milena.log.segment.MissingKeyException;
import milena.record.RecordBatch;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/**
 * Represents a region of a segment file, for {@code sendfile} or for reading. It keeps the file
 * open, so call {@link #close} exactly once.
 *
 * <p>The bytes are as they are stored, and may be encrypted. Code that serves clients gets its
 * slices from {@code PartitionReader}, which decrypts them for all clients but followers.
 */
public interface LogSlice extends AutoCloseable {
  /** The result of a read that found no batches. */
  static LogSlice empty(long nextOffset) {
    return new SegmentSlice(null, null, 0, 0, nextOffset, RecordBatch.NO_TIMESTAMP, null);
  }

  /** Plaintext batches on the heap, from 0 to the buffer's limit. */
  static LogSlice of(ByteBuffer batches, long nextOffset) {
    return new HeapSlice(batches, nextOffset);
  }

  /** A batch without records, as compaction leaves one. It moves a reader past this offset. */
  static LogSlice emptyBatchAt(long offset, int leaderEpoch) {
    ByteBuffer batch = ByteBuffer.allocate(RecordBatch.HEADER_SIZE);
    DefaultRecordBatch.writeEmptyHeader(
        batch,
        RecordBatch.MAGIC_V2,
        RecordBatch.NO_PRODUCER_ID,
        RecordBatch.NO_PRODUCER_EPOCH,
        RecordBatch.NO_SEQUENCE,
        offset,
        offset,
        leaderEpoch,
        TimestampType.CREATE_TIME,
        RecordBatch.NO_TIMESTAMP,
        false,
        false);
    return new HeapSlice(batch.flip(), offset + 1);
  }

  /** The file; null if the slice {@link #isInMemory}. */
  FileChannel channel();

  long position();

  int sizeInBytes();

  /** The offset for the next read. */
  long nextOffset();

  /** The largest timestamp of the first batch, which must exist. */
  default long firstTimestampMs() throws IOException {
    ByteBuffer timestamp = ByteBuffer.allocate(Long.BYTES);
    read(RecordBatch.MAX_TIMESTAMP, timestamp);
    return timestamp.getLong(0);
  }

  /**
   * Fills the rest of the buffer with bytes of the range.
   *
   * @param from the first of them, counted from the range's start
   */
  default void read(long from, ByteBuffer into) throws IOException {
    for (long at = position() + from; into.hasRemaining(); ) {
      int read = channel().read(into, at);
      if (read < 0) {
        throw new EOFException("A segment file ends before its published records");
      }
      at += read;
    }
  }

  /** The same stored bytes, known to have encrypted batches. Takes this slice over. */
  default LogSlice encrypted(LogCipher cipher) {
    return new EncryptedSlice(this, cipher);
  }

  /** Whether its batches may be encrypted. */
  default boolean isEncrypted() {
    return false;
  }

  /** Whether it is a decrypted copy, which the kernel can't send from a file. */
  default boolean isInMemory() {
    return false;
  }

  /**
   * Checks that the node has the key of the first batch, without decrypting it.
   *
   * @throws MissingKeyException if it hasn't
   */
  default void requireKey() throws IOException {}

  /**
   * The batches as consumers read them: this slice if it is plain. An encrypted one closes, also on
   * failure, and returns a copy that ends before the first batch that it can't decrypt. Batches
   * whose key is erased have no records there.
   *
   * @param maxBytes bounds the copy, except for its first batch
   * @throws MissingKeyException if the node lacks the key of the first batch
   * @throws DamagedLogException if the first batch doesn't decrypt
   */
  default LogSlice decrypted(int maxBytes) throws IOException {
    return this;
  }

  /** Reads what {@link #decrypted} gives into the heap; it may end before {@link #nextOffset}. */
  default ByteBuffer readBatches() throws IOException {
    if (isEncrypted()) {
      return decrypted(sizeInBytes()).readBatches();
    }
    ByteBuffer bytes = ByteBuffer.allocate(sizeInBytes());
    read(0, bytes);
    return bytes.flip();
  }

  /** Loads the range into the page cache; blocks. */
  void load() throws IOException;

  @Override
  void close();
}
