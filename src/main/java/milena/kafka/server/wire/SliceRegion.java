package milena.kafka.server.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.DefaultFileRegion;
import java.io.EOFException;
import java.io.IOException;
import milena.log.LogSlice;

/**
 * A range of a segment file that the kernel sends. Netty's epoll transport uses sendfile(2) only
 * for a {@code DefaultFileRegion}. The file belongs to the log, so this closes only the slice.
 */
final class SliceRegion extends DefaultFileRegion {
  private final LogSlice slice;

  SliceRegion(LogSlice slice) {
    super(slice.channel(), slice.position(), slice.sizeInBytes());
    this.slice = slice;
  }

  /** Reads bytes of the range into a buffer, for connections that the kernel can't write to. */
  void read(long from, int bytes, ByteBuf into) throws IOException {
    int left = bytes;
    while (left > 0) {
      int n = into.writeBytes(slice.channel(), slice.position() + from + bytes - left, left);
      if (n < 0) {
        throw new EOFException("A segment file ends before its published records");
      }
      left -= n;
    }
  }

  @Override
  protected void deallocate() {
    slice.close();
  }
}
