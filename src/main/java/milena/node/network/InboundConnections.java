package milena.node.network;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Knows which run of a node has opened each remoting connection to this one. A proxy or a firewall
 * can refuse connections to a node that is alive, but its own connections end only with it.
 * Thread-safe.
 */
final class InboundConnections {
  /**
   * The position of the sender's uid in a stream of Akka's remoting. It follows the magic number,
   * the stream's id, the first frame's length and four bytes of its header.
   */
  private static final int UID_POSITION = 13;

  /** A process that exits closes its sockets one by one. */
  private static final long CLOSE_TIMEOUT_MS = 500;

  private final Map<CompletableFuture<Void>, Long> uidsByClose = new ConcurrentHashMap<>();

  /** Call it on the channel's event loop, before remoting reads from it. */
  void watch(Channel channel) {
    channel.pipeline().addLast(new UidReader());
  }

  /** Completes with false if a connection of this run stays open. */
  CompletionStage<Boolean> haveClosed(long uid) {
    return CompletableFuture.allOf(
            uidsByClose.entrySet().stream()
                .filter(each -> each.getValue() == uid)
                .map(Map.Entry::getKey)
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(closed -> true)
        .completeOnTimeout(false, CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
  }

  private final class UidReader extends ChannelInboundHandlerAdapter {
    private final ByteBuffer head =
        ByteBuffer.allocate(UID_POSITION + Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      head.put(
          bytes.nioBuffer(bytes.readerIndex(), Math.min(bytes.readableBytes(), head.remaining())));
      if (!head.hasRemaining()) {
        CompletableFuture<Void> close = new CompletableFuture<>();
        uidsByClose.put(close, head.getLong(UID_POSITION));
        context
            .channel()
            .closeFuture()
            .addListener(
                closed -> {
                  uidsByClose.remove(close);
                  close.complete(null);
                });
        context.pipeline().remove(this);
      }
      context.fireChannelRead(message);
    }
  }
}
