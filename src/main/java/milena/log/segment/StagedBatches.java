package milena.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Staged batches in the order of their offsets, to be written together. */
public final class StagedBatches {
  private static final ByteBuffer[] NONE = new ByteBuffer[0];
  private static final int KEPT_ROOM = 1024;

  private ByteBuffer[] buffers = NONE;
  private int count;

  public boolean isEmpty() {
    return count == 0;
  }

  /** Adds the buffer's bytes from position to limit, without changing the buffer. */
  public void add(ByteBuffer bytes) {
    if (count == buffers.length) {
      buffers = Arrays.copyOf(buffers, Math.max(4, count * 2));
    }
    buffers[count++] = bytes;
  }

  public void writeTo(Segment segment) throws IOException {
    segment.write(buffers, count);
    clear();
  }

  public void clear() {
    if (buffers.length > KEPT_ROOM) {
      buffers = NONE;
    } else {
      Arrays.fill(buffers, 0, count, null);
    }
    count = 0;
  }
}
