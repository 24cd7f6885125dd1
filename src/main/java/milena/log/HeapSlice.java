package milena.log;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import milena.record.RecordBatch;

/** Holds plaintext batches on the heap, such as decrypted ones, from 0 to the buffer's limit. */
record HeapSlice(ByteBuffer bytes, long nextOffset) implements LogSlice {
  @Override
  public FileChannel channel() {
    return null;
  }

  @Override
  public long position() {
    return 0;
  }

  @Override
  public int sizeInBytes() {
    return bytes.limit();
  }

  @Override
  public long firstTimestampMs() {
    return bytes.getLong(RecordBatch.MAX_TIMESTAMP);
  }

  @Override
  public boolean isInMemory() {
    return true;
  }

  @Override
  public void read(long from, ByteBuffer into) {
    into.put(bytes.slice((int) from, into.remaining()));
  }

  @Override
  public ByteBuffer readBatches() {
    return bytes.duplicate();
  }

  @Override
  public void load() {}

  @Override
  public void close() {}
}
