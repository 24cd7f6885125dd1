package milena.kafka.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.nio.channels.NotYetConnectedException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Closes new connections whose event loop waits for a hung disk. A client would otherwise wait for
 * its timeout, and then choose the same broker again.
 */
@ChannelHandler.Sharable
final class BlockedLoops extends ChannelInboundHandlerAdapter {
  private static final long PATIENCE_MS = 100;

  /** Without a hung disk, a late event loop is only busy. */
  volatile boolean hasHungDisk;

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object accepted) {
    watch((Channel) accepted, ctx.executor());
    ctx.fireChannelRead(accepted);
  }

  private void watch(Channel connection, ScheduledExecutorService timers) {
    Runnable check =
        () -> {
          if (connection.isRegistered() || !connection.isOpen()) {
            return;
          }
          if (hasHungDisk) {
            shutDown(connection);
          } else {
            watch(connection, timers);
          }
        };
    timers.schedule(check, PATIENCE_MS, TimeUnit.MILLISECONDS);
  }

  /** Tells the client that the connection is over, without its event loop. That needs epoll. */
  static void shutDown(Channel connection) {
    if (connection instanceof UnixChannel unix && unix.fd() instanceof Socket socket) {
      try {
        socket.shutdown();
      } catch (IOException | NotYetConnectedException e) {
        // It is closed already.
      }
    }
  }
}
