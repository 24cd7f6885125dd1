package milena.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import milena.log.segment.DamagedLogException;
import milena.log.segment.LogCipher;
import milena.log.segment.MissingKeyException;
import milena.log.segment.OffsetOutOfLogException;
import milena.record.EncryptedBatch;
import milena.record.RecordBatch;
import milena.record.RecordBatches;

/** Wraps a slice of a segment with encrypted batches. All readers but followers decrypt it here. */
record EncryptedSlice(LogSlice stored, LogCipher cipher) implements LogSlice {
  @Override
  public FileChannel channel() {
    return stored.channel();
  }

  @Override
  public long position() {
    return stored.position();
  }

  @Override
  public int sizeInBytes() {
    return stored.sizeInBytes();
  }

  @Override
  public long nextOffset() {
    return stored.nextOffset();
  }

  @Override
  public void load() throws IOException {
    stored.load();
  }

  @Override
  public boolean isEncrypted() {
    return true;
  }

  @Override
  public void requireKey() throws IOException {
    firstBatchSize();
  }

  /** Fails if the node lacks that batch's key, so that no more is read in vain. */
  private int firstBatchSize() throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(EncryptedBatch.HEAD_SIZE);
    read(0, bytes.limit(Math.min(bytes.capacity(), sizeInBytes())));
    RecordBatch head = RecordBatch.at(bytes, 0);
    int size = Math.max(RecordBatch.HEADER_SIZE, head.sizeInBytes());
    if (cipher.lacksKeyOf(head)) {
      decrypt(firstBytes(size)); // only the whole batch tells a missing key from a damaged id
    }
    return size;
  }

  @Override
  public LogSlice decrypted(int maxBytes) throws IOException {
    try (stored) {
      return decrypt(firstBytes(Math.max(firstBatchSize(), maxBytes)));
    }
  }

  private ByteBuffer firstBytes(int maxBytes) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(Math.min(maxBytes, sizeInBytes()));
    read(0, bytes);
    return bytes.flip();
  }

  private LogSlice decrypt(ByteBuffer bytes) throws IOException {
    ByteBuffer plain = ByteBuffer.allocate(bytes.remaining());
    RecordBatches batches = new RecordBatches().wrap(bytes);
    long nextOffset = -1;
    try {
      while (batches.next()) {
        cipher.decrypt(batches.batch(), plain);
        nextOffset = batches.batch().nextOffset();
      }
    } catch (MissingKeyException | DamagedLogException e) {
      if (nextOffset < 0) {
        throw e; // otherwise the next read begins with this batch, and fails
      }
    }
    if (nextOffset < 0) {
      throw new OffsetOutOfLogException("The log has been truncated");
    }
    return new HeapSlice(plain.flip(), nextOffset);
  }

  @Override
  public void close() {
    stored.close();
  }
}
