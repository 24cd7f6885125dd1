package milena.store;

import java.nio.ByteBuffer;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Direct buffers of a MiB for reads from the store: one for each read that has ever run at a time.
 * Threads come and go too often to own one, since only a collection frees it. Thread-safe.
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
