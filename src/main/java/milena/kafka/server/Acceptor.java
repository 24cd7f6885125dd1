package milena.kafka.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import milena.kafka.server.limits.DescriptorReserve;

/**
 * Admits a listener's new connections within the limits. A connection without a slot waits for one,
 * and later ones wait in the listen queue.
 *
 * <p>Runs on the listener's event loop.
 */
final class Acceptor extends ChannelInboundHandlerAdapter {
  private static final long RETRY_MS = 1_000;
  private static final long REJECTION_MS = 1_000;
  private static final int EVICTED_AT_ONCE = 64;
  private static final long MIN_IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ServerContext server;
  private final String listenerName;
  private final DescriptorReserve reserve;
  private final ArrayDeque<Channel> waiting = new ArrayDeque<>();

  Acceptor(ServerContext server, String listenerName, DescriptorReserve reserve) {
    this.reserve = reserve;
    this.server = server;
    this.listenerName = listenerName;
    blocked(false);
  }

  private void blocked(boolean now) {
    server.blocked().blocked(listenerName, now, server.nowMs());
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object accepted) {
    Channel connection = (Channel) accepted;
    if (reserve.isUsedBy(connection)) {
      connection.unsafe().closeForcibly();
      freeDescriptors();
      return;
    }
    boolean othersWait = !waiting.isEmpty();
    waiting.add(connection);
    if (!othersWait) { // else a retry is due already
      admitWaiting(ctx);
    }
  }

  /** Leaked connections are idle. Without them, followers and other clients can connect again. */
  private void freeDescriptors() {
    server.failing().addDescriptorShortage();
    long nowNanos = server.nanos().getAsLong();
    server
        .connections()
        .closeLeastRecentlyUsed(
            EVICTED_AT_ONCE, each -> nowNanos - each.lastUsedNanos() > MIN_IDLE_NANOS);
  }

  private void admitWaiting(ChannelHandlerContext ctx) {
    while (!waiting.isEmpty() && admit(ctx, waiting.peek())) {
      waiting.poll();
    }
    blocked(!waiting.isEmpty());
    if (ctx.channel().isOpen()) {
      ctx.channel().config().setAutoRead(waiting.isEmpty());
    }
  }

  private boolean admit(ChannelHandlerContext ctx, Channel connection) {
    long waitMs = server.rates().waitMs(listenerName, server.nowMs());
    if (waitMs > 0) {
      ctx.executor()
          .schedule(() -> admitWaiting(ctx), Math.min(waitMs, RETRY_MS), TimeUnit.MILLISECONDS);
      return false;
    }
    InetAddress address = ((InetSocketAddress) connection.remoteAddress()).getAddress();
    Runnable retry =
        () -> {
          if (ctx.channel().isOpen()) {
            ctx.executor().execute(() -> admitWaiting(ctx));
          }
        };
    switch (server.limits().enter(listenerName, address, retry)) {
      case NO_SLOT -> {
        if (ctx.channel().config().isAutoRead()) {
          server
              .clientLog()
              .info("New connections to {} wait: max.connections is reached", listenerName);
        }
        return false;
      }
      case TOO_MANY_OF_ADDRESS -> {
        server.rejected(address, "max.connections.per.ip is reached");
        connection.unsafe().closeForcibly();
      }
      case ADMITTED -> {
        if (!server.rates().accept(listenerName, address, server.nowMs())) {
          reject(ctx, connection, address);
          return true;
        }
        connection
            .closeFuture()
            .addListener(closed -> server.limits().leave(listenerName, address));
        ctx.fireChannelRead(connection);
        if (server.limits().exceeded() && !server.logins().endOne(listenerName)) {
          server.connections().closeLeastRecentlyUsed(1, listenerName);
        }
      }
    }
    return true;
  }

  /**
   * Closes a connection whose address has opened too many lately. It is held for a moment, so that
   * the client doesn't try again at once.
   */
  private void reject(ChannelHandlerContext ctx, Channel connection, InetAddress address) {
    server.rejected(address, "it exceeds connection_creation_rate");
    ctx.executor()
        .schedule(
            () -> {
              connection.unsafe().closeForcibly();
              server.limits().leave(listenerName, address);
            },
            REJECTION_MS,
            TimeUnit.MILLISECONDS);
  }

  /** Usually the process is out of file descriptors. New connections wait. */
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    server.clientLog().info("New connections to {} wait: {}", listenerName, cause.getMessage());
    blocked(true);
    ctx.channel().config().setAutoRead(false);
    ctx.executor().schedule(() -> admitWaiting(ctx), RETRY_MS, TimeUnit.MILLISECONDS);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    waiting.forEach(connection -> connection.unsafe().closeForcibly());
    waiting.clear();
    blocked(false);
  }
}
