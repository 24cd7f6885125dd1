package milena.encryption.runtime;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import milena.log.segment.DamagedLogException;
import milena.record.EncryptedBatch;
import milena.record.KeyId;
import milena.record.RecordBatch;

/** Reads the header and key id of each batch in a segment, and skips the records. Calls block. */
public final class BatchHeads {
  private static final int CHUNK_BYTES = 16 * 1024;

  /** Stored batches, on a disk or in remote storage. */
  public interface Source {
    /** Fills the rest of the buffer. */
    void read(long position, ByteBuffer into) throws IOException;
  }

  private final Source source;
  private final int sizeInBytes;
  private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES).limit(0);
  private final RecordBatch head = new RecordBatch();
  private final Set<KeyId> verified = new HashSet<>();
  private int chunkPosition;
  private int position;
  private int batchBytes;

  public BatchHeads(Source source, int sizeInBytes) {
    this.source = source;
    this.sizeInBytes = sizeInBytes;
  }

  /**
   * Moves to the next batch; false at the end.
   *
   * @throws DamagedLogException at invalid data. A key id counts only after one batch with that id
   *     has passed its checksum, or a flipped bit would call for a key that never existed
   */
  public boolean next() throws IOException {
    position += batchBytes;
    int left = sizeInBytes - position;
    if (left == 0) {
      return false;
    }
    require(left >= RecordBatch.HEADER_SIZE);
    if (position + Math.min(left, EncryptedBatch.HEAD_SIZE) > chunkPosition + chunk.limit()) {
      int wanted = batchBytes > CHUNK_BYTES / 4 ? EncryptedBatch.HEAD_SIZE : CHUNK_BYTES;
      source.read(position, chunk.clear().limit(Math.min(left, wanted)));
      chunkPosition = position;
    }
    head.wrap(chunk, position - chunkPosition);
    batchBytes = head.sizeInBytes();
    int leastBytes = head.isEncrypted() ? EncryptedBatch.HEAD_SIZE : RecordBatch.HEADER_SIZE;
    require(head.magic() == RecordBatch.MAGIC_V2 && batchBytes >= leastBytes && batchBytes <= left);
    if (head.isEncrypted() && verified.add(EncryptedBatch.keyId(head))) {
      ByteBuffer whole = ByteBuffer.allocate(batchBytes);
      source.read(position, whole);
      require(RecordBatch.at(whole.flip(), 0).isCrcValid());
    }
    return true;
  }

  /** The current batch's header and key id, valid until the next call of {@link #next}. */
  public RecordBatch head() {
    return head;
  }

  private void require(boolean isValid) throws DamagedLogException {
    if (!isValid) {
      throw new DamagedLogException("a batch is damaged");
    }
  }
}
