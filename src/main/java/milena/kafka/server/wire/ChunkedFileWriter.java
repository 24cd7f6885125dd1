package milena.kafka.server.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;

/**
 * Sends file ranges one chunk at a time. The event loop serves its other connections between
 * chunks, so a large response doesn't delay them. Over TLS a chunk is read into memory, and a slow
 * client holds only that chunk.
 *
 * <p>Queued chunks count as unsent bytes of the channel. Runs on the connection's event loop.
 */
public final class ChunkedFileWriter extends ChannelOutboundHandlerAdapter {
  public static final int PIECE_BYTES = 256 << 10;

  /** The kernel sends this much in about the time that it takes to encrypt a chunk. */
  private static final int SENDFILE_BYTES = 1 << 20;

  /**
   * A connection sends for a quarter of the time that it has waited, and at least one chunk. So
   * producers that keep the loop busy don't starve followers and consumers.
   */
  private static final int WAIT_PER_TURN = 4;

  private final boolean encrypted;

  /** Empty, or begins with a chunk. */
  private PendingWriteQueue waiting;

  private boolean pieceIsLeaving;
  private long turnEndNanos;

  /**
   * @param encrypted whether the connection has TLS, so that the kernel can't send files
   */
  public ChunkedFileWriter(boolean encrypted) {
    this.encrypted = encrypted;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    waiting = new PendingWriteQueue(ctx);
    turnEndNanos = ctx.executor().ticker().nanoTime();
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (message instanceof SliceRegion region) {
      int pieceBytes = encrypted ? PIECE_BYTES : SENDFILE_BYTES;
      for (long from = 0; from < region.count(); from += pieceBytes) {
        long bytes = Math.min(pieceBytes, region.count() - from);
        boolean isLast = from + bytes == region.count();
        waiting.add(region.piece(from, bytes), isLast ? promise : ctx.voidPromise());
      }
      region.release();
    } else if (waiting.isEmpty()) {
      ctx.write(message, promise);
    } else {
      waiting.add(message, promise);
    }
  }

  @Override
  public void flush(ChannelHandlerContext ctx) {
    if (!pieceIsLeaving && waiting.current() instanceof SliceRegion piece) {
      send(ctx, piece);
    }
    ctx.flush();
  }

  /** Writes the chunk, and the buffers between it and the next chunk. */
  private void send(ChannelHandlerContext ctx, SliceRegion piece) {
    pieceIsLeaving = true;
    Object message;
    try {
      message = encrypted ? read(ctx, piece) : piece.retain();
    } catch (IOException | RuntimeException | Error e) {
      ctx.fireExceptionCaught(e);
      ctx.close();
      return;
    }
    ChannelFuture left = ctx.write(message, waiting.remove().unvoid());
    while (!waiting.isEmpty() && !(waiting.current() instanceof SliceRegion)) {
      waiting.removeAndWrite();
    }
    left.addListener(done -> hasLeft(ctx, done.isSuccess()));
  }

  private static ByteBuf read(ChannelHandlerContext ctx, SliceRegion piece) throws IOException {
    ByteBuf bytes = ctx.alloc().directBuffer((int) piece.count());
    try {
      piece.read(bytes);
      return bytes;
    } catch (IOException | RuntimeException e) {
      bytes.release();
      throw e;
    }
  }

  private void hasLeft(ChannelHandlerContext ctx, boolean isWhole) {
    pieceIsLeaving = !isWhole; // nothing may follow a gap
    if (pieceIsLeaving || waiting.isEmpty()) {
      return;
    }
    long nowNanos = ctx.executor().ticker().nanoTime();
    if (nowNanos - turnEndNanos < 0) {
      flush(ctx);
    } else {
      // A plain task could run before the loop has polled its sockets; a scheduled one can't.
      ctx.executor().schedule(() -> beginTurn(ctx, nowNanos), 0, TimeUnit.NANOSECONDS);
    }
  }

  private void beginTurn(ChannelHandlerContext ctx, long waitingSinceNanos) {
    long nowNanos = ctx.executor().ticker().nanoTime();
    turnEndNanos = nowNanos + (nowNanos - waitingSinceNanos) / WAIT_PER_TURN;
    flush(ctx);
  }

  /** The connection has closed. */
  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    waiting.removeAndFailAll(new ClosedChannelException());
  }
}
