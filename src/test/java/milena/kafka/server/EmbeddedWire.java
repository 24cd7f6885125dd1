package milena.kafka.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** A client's connection to a port, without a network. It drops what the server answers. */
final class EmbeddedWire {
  final EmbeddedChannel server = new EmbeddedChannel();

  /** Encrypts what the client sends; null without TLS. */
  private final EmbeddedChannel tls;

  private EmbeddedWire(EmbeddedChannel tls) {
    this.tls = tls;
  }

  static EmbeddedWire plain() {
    return new EmbeddedWire(null);
  }

  static EmbeddedWire encrypted(SSLContext context) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(true);
    return new EmbeddedWire(
        new EmbeddedChannel(
            new SslHandler(engine),
            new ChannelInboundHandlerAdapter() {
              @Override
              public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                ctx.close(); // the server has refused what it got
              }
            }));
  }

  boolean isOpen() {
    return server.isOpen() && (tls == null || tls.isOpen());
  }

  void send(ByteBuf bytes) {
    send(bytes, UnaryOperator.identity());
  }

  /**
   * @param underWay changes the bytes on their way
   */
  void send(ByteBuf bytes, UnaryOperator<ByteBuf> underWay) {
    if (tls == null) {
      server.writeInbound(underWay.apply(bytes));
    } else {
      tls.writeOutbound(bytes);
      for (ByteBuf sent; (sent = tls.readOutbound()) != null; ) {
        pass(underWay.apply(sent), server);
      }
    }
    exchange();
  }

  /** Runs both ends until neither has anything to say. */
  void exchange() {
    boolean moved = true;
    while (moved) {
      server.runPendingTasks();
      moved = false;
      for (ByteBuf response; (response = server.readOutbound()) != null; ) {
        moved |= pass(response, tls);
      }
      if (tls != null) {
        tls.runPendingTasks();
        ReferenceCountUtil.release(tls.readInbound());
        for (ByteBuf sent; (sent = tls.readOutbound()) != null; ) {
          moved |= pass(sent, server);
        }
      }
    }
  }

  /** Hands bytes to the other end, unless that has closed. */
  private static boolean pass(ByteBuf bytes, EmbeddedChannel to) {
    if (to == null || !to.isOpen()) {
      bytes.release();
      return false;
    }
    to.writeInbound(bytes);
    return true;
  }

  void finish() {
    server.finishAndReleaseAll();
    if (tls != null) {
      tls.finishAndReleaseAll();
    }
  }
}
