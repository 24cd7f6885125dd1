package milena.node.network;

import akka.io.Tcp;
import akka.util.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import milena.kafka.authentication.SecurityValues;

/**
 * Adapts a Netty channel between two nodes to a stream of Akka's remoting. It delivers bytes on
 * demand, and signals the close after the last byte. The channel's event loop owns its state.
 */
final class RemotingChannel extends ChannelInboundHandlerAdapter {
  /** With more than this waiting for the stream, the socket is read no further. */
  private static final int UNREAD_BYTES_MAX = 256 << 10;

  private final Channel channel;
  private final Tcp.Connected connected;
  private Consumer<Tcp.Event> stream;
  private ByteString unread = ByteString.emptyByteString();
  private boolean isWanted;
  private boolean isEndTold;

  /** How the connection has ended; null while it is open. */
  private Tcp.ConnectionClosed end;

  private RemotingChannel(Channel channel) {
    this.channel = channel;
    this.connected =
        new Tcp.Connected(
            (InetSocketAddress) channel.remoteAddress(),
            (InetSocketAddress) channel.localAddress());
  }

  /** Takes a channel's bytes from now on. Call it on its event loop. */
  static RemotingChannel on(Channel channel) {
    RemotingChannel handler = new RemotingChannel(channel);
    channel.pipeline().addLast(handler);
    channel.config().setAutoRead(true);
    if (!channel.isActive()) {
      handler.ended(Tcp.PeerClosed$.MODULE$);
    }
    return handler;
  }

  Tcp.Connected connected() {
    return connected;
  }

  /** Names who gets the events; any thread. */
  void register(Consumer<Tcp.Event> events) {
    onLoop(
        () -> {
          stream = events;
          deliver();
        });
  }

  /** Asks for the next bytes; any thread. */
  void read() {
    onLoop(
        () -> {
          isWanted = true;
          deliver();
        });
  }

  /** Acknowledges a write when the socket has taken it; any thread. */
  void write(Tcp.Write write) {
    ByteBuf bytes = channel.alloc().directBuffer(write.data().size());
    write.data().getByteBuffers().forEach(bytes::writeBytes);
    channel
        .writeAndFlush(bytes)
        .addListener(
            done ->
                stream.accept(
                    done.isSuccess()
                        ? write.ack()
                        : new Tcp.ErrorClosed(String.valueOf(done.cause()))));
  }

  /** Closes the connection; any thread. */
  void close() {
    onLoop(channel::close);
  }

  private void onLoop(Runnable task) {
    try {
      channel.eventLoop().execute(task);
    } catch (RejectedExecutionException e) {
      // The port has closed with all its connections.
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    unread = unread.concat(ByteString.fromArrayUnsafe(ByteBufUtil.getBytes(bytes)));
    bytes.release();
    deliver();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    ended(Tcp.PeerClosed$.MODULE$);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ended(new Tcp.ErrorClosed(SecurityValues.reason(cause)));
    ctx.close();
  }

  private void ended(Tcp.ConnectionClosed how) {
    if (end == null) {
      end = how;
      deliver();
    }
  }

  private void deliver() {
    if (isWanted && unread.nonEmpty()) {
      isWanted = false;
      stream.accept(new Tcp.Received(unread));
      unread = ByteString.emptyByteString();
    }
    if (end == null) {
      channel.config().setAutoRead(unread.size() < UNREAD_BYTES_MAX);
    } else if (stream != null && unread.isEmpty() && !isEndTold) {
      isEndTold = true;
      stream.accept(end);
    }
  }
}
