package milena.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.timeout.IdleStateEvent;
import java.util.function.Consumer;

/**
 * Completes a new connection's pipeline when its first bytes arrive, with TLS if they begin a
 * handshake. So health checks need no TLS, and other clients can be told that they do.
 */
final class TlsDetector extends ChannelInboundHandlerAdapter {
  private static final byte HANDSHAKE = 0x16;

  private final Consumer<Channel> addTls;
  private final Consumer<Channel> addHttp;

  TlsDetector(Consumer<Channel> addTls, Consumer<Channel> addHttp) {
    this.addTls = addTls;
    this.addHttp = addHttp;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (message instanceof ByteBuf first && first.getByte(first.readerIndex()) == HANDSHAKE) {
      addTls.accept(ctx.channel());
    }
    addHttp.accept(ctx.channel());
    ctx.fireChannelRead(message);
    ctx.pipeline().remove(this);
  }

  /** The connection has stayed silent. */
  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof IdleStateEvent) {
      ctx.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close();
  }
}
