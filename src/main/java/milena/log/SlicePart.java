package milena.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Represents some adjacent batches of a plaintext slice.
 *
 * @param from where they start in {@code whole}
 * @param openParts counts the parts of {@code whole}, which closes with the last of them
 */
public record SlicePart(
    LogSlice whole, int from, int sizeInBytes, long nextOffset, AtomicInteger openParts)
    implements LogSlice {
  @Override
  public FileChannel channel() {
    return whole.channel();
  }

  @Override
  public long position() {
    return whole.position() + from;
  }

  @Override
  public boolean isInMemory() {
    return whole.isInMemory();
  }

  @Override
  public void read(long start, ByteBuffer into) throws IOException {
    whole.read(from + start, into);
  }

  @Override
  public void load() throws IOException {
    whole.load();
  }

  @Override
  public void close() {
    if (openParts.decrementAndGet() == 0) {
      whole.close();
    }
  }
}
