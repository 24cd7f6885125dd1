package milena.kafka.server.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.DefaultFileRegion;
import java.io.IOException;
import milena.log.LogSlice;

/**
 * Represents a range of a segment file that the kernel sends. Netty's epoll transport uses
 * sendfile(2) only for a {@code DefaultFileRegion}. The file belongs to the log, so this closes
 * only the slice.
 */
final class SliceRegion extends DefaultFileRegion {
  private final LogSlice slice;

  /** The region that this is a piece of; null if it has the whole slice. */
  private final SliceRegion whole;

  SliceRegion(LogSlice slice) {
    this(slice, null, slice.position(), slice.sizeInBytes());
  }

  private SliceRegion(LogSlice slice, SliceRegion whole, long position, long bytes) {
    super(slice.channel(), position, bytes);
    this.slice = slice;
    this.whole = whole;
  }

  /** A part of the range, which keeps the slice open until it is released. */
  SliceRegion piece(long from, long bytes) {
    retain();
    return new SliceRegion(slice, this, position() + from, bytes);
  }

  /** Reads the range into an empty buffer, for connections that the kernel can't write to. */
  void read(ByteBuf into) throws IOException {
    slice.read(position() - slice.position(), into.nioBuffer(0, (int) count()));
    into.writerIndex((int) count());
  }

  @Override
  protected void deallocate() {
    if (whole == null) {
      slice.close();
    } else {
      whole.release();
    }
  }
}
