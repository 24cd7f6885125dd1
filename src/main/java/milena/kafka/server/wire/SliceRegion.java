package milena.kafka.server.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.DefaultFileRegion;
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

  /**
   * Reads bytes of the range into an empty buffer, for connections that the kernel can't write to.
   */
  void read(long from, int bytes, ByteBuf into) throws IOException {
    slice.read(from, into.nioBuffer(0, bytes));
    into.writerIndex(bytes);
  }

  @Override
  protected void deallocate() {
    slice.close();
  }
}
