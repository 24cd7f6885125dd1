package milena.tiering.store;

import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Pools direct buffers of 1 MiB for downloads, one for each concurrent download. Thread-local
 * buffers would pile up, since threads are short-lived and only GC frees a buffer. This class is
 * thread-safe.
 */
public final class ReadBuffers {
  /** A read past the page cache must begin at a block of the disk, and fill whole ones. */
  static final int BLOCK_BYTES = 4096;

  private static final int BYTES = 1 << 20;
  private static final Deque<ByteBuffer> FREE = new ConcurrentLinkedDeque<>();

  private ReadBuffers() {}

  /** A buffer that begins at a block. The caller must {@link #giveBack} it. */
  public static ByteBuffer take() {
    ByteBuffer free = FREE.poll();
    return free != null
        ? free
        : ByteBuffer.allocateDirect(BYTES + BLOCK_BYTES - 1).alignedSlice(BLOCK_BYTES);
  }

  public static void giveBack(ByteBuffer buffer) {
    FREE.push(buffer);
  }
}
