package milena.kafka.server.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.Supplier;

/** Makes the socket read into the partial frame if there is one, else into adaptive buffers. */
public final class FrameReceiveAllocator implements RecvByteBufAllocator {
  private static final int MIN_BYTES = 512;
  private static final int INITIAL_BYTES = 4096;
  private static final int MAX_BYTES = 128 << 10;

  private final AdaptiveRecvByteBufAllocator adaptive =
      new AdaptiveRecvByteBufAllocator(MIN_BYTES, INITIAL_BYTES, MAX_BYTES);
  private final Supplier<ByteBuf> direct;

  /**
   * @param direct returns the partial frame's buffer, with room to write, or null; called on the
   *     channel's event loop
   */
  public FrameReceiveAllocator(Supplier<ByteBuf> direct) {
    this.direct = direct;
  }

  @Override
  @SuppressWarnings("deprecation") // the parent interface's own return type
  public Handle newHandle() {
    return new FrameHandle((ExtendedHandle) adaptive.newHandle(), direct);
  }

  @SuppressWarnings("deprecation") // the parent interface's own type
  private static final class FrameHandle extends DelegatingHandle implements ExtendedHandle {
    private final ExtendedHandle adaptive;
    private final Supplier<ByteBuf> direct;

    FrameHandle(ExtendedHandle adaptive, Supplier<ByteBuf> direct) {
      super(adaptive);
      this.adaptive = adaptive;
      this.direct = direct;
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
      ByteBuf frame = direct.get();
      return frame != null ? frame.retain() : adaptive.allocate(allocator);
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
      return adaptive.continueReading(maybeMoreData);
    }
  }
}
