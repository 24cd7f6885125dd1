package milena.kafka.server.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.util.ArrayDeque;

/**
 * Sends file ranges over TLS, where the kernel can't send them by itself. It reads a range in
 * pieces, each when the one before has left, so that a slow client costs one piece of memory.
 * Meanwhile the channel counts as not writable, and later responses wait.
 *
 * <p>Writes must have void promises. Runs on the connection's event loop.
 */
public final class FilePieces extends ChannelOutboundHandlerAdapter {
  public static final int PIECE_BYTES = 128 << 10;
  private static final int WRITABILITY_INDEX = 1;

  private final ArrayDeque<Object> waiting = new ArrayDeque<>();
  private long sentOfFirst;
  private boolean pieceIsLeaving;
  private boolean sending;

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (waiting.isEmpty() && !(message instanceof SliceRegion)) {
      ctx.write(message, promise);
      return;
    }
    if (waiting.isEmpty()) {
      setWritable(ctx.channel(), false);
    }
    waiting.add(message);
  }

  @Override
  public void flush(ChannelHandlerContext ctx) {
    send(ctx);
    ctx.flush();
  }

  private void send(ChannelHandlerContext ctx) {
    if (sending || waiting.isEmpty()) {
      return;
    }
    sending = true;
    try {
      while (!pieceIsLeaving && !waiting.isEmpty()) {
        if (waiting.peek() instanceof SliceRegion region) {
          sendPiece(ctx, region);
        } else {
          ctx.write(waiting.poll(), ctx.voidPromise());
        }
      }
    } catch (IOException e) {
      ctx.fireExceptionCaught(e);
      ctx.close();
    } finally {
      sending = false;
    }
    if (waiting.isEmpty()) {
      setWritable(ctx.channel(), true);
    }
  }

  private void sendPiece(ChannelHandlerContext ctx, SliceRegion region) throws IOException {
    int bytes = (int) Math.min(PIECE_BYTES, region.count() - sentOfFirst);
    ByteBuf piece = ctx.alloc().directBuffer(bytes);
    try {
      region.read(sentOfFirst, bytes, piece);
    } catch (IOException | RuntimeException e) {
      piece.release();
      throw e;
    }
    sentOfFirst += bytes;
    if (sentOfFirst == region.count()) {
      sentOfFirst = 0;
      waiting.poll();
      region.release();
    }
    pieceIsLeaving = true;
    ctx.writeAndFlush(piece)
        .addListener(
            left -> {
              pieceIsLeaving = false;
              if (left.isSuccess() && !sending) {
                flush(ctx);
              }
            });
  }

  private static void setWritable(Channel channel, boolean writable) {
    ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
    if (unsent != null) {
      unsent.setUserDefinedWritability(WRITABILITY_INDEX, writable);
    }
  }

  /** The connection has closed. */
  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    waiting.forEach(ReferenceCountUtil::release);
    waiting.clear();
  }
}
