package milena.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import milena.common.PortErrors;
import milena.kafka.server.EventLoops;

/**
 * Serves HTTP on one port with one thread. Silent connections are closed after a minute.
 * Thread-safe.
 */
public final class HttpServer implements AutoCloseable {
  /** The largest body of a request; larger ones get the status 413. */
  public static final int MAX_BODY_BYTES = 1 << 20;

  /** Enough for the names of groups, which may be long. */
  private static final int MAX_LINE_BYTES = 32 << 10;

  private static final int TIMEOUT_S = 60;

  private final Routes routes = new Routes();
  private final EventLoopGroup group = EventLoops.group(1, "milena-http");
  private final OpenConnections connections = new OpenConnections();
  private final Channel socket;

  private HttpServer(InetSocketAddress address, HostNames names, Proxies proxies)
      throws IOException {
    ChannelFuture bound = bootstrap(names, proxies).bind(address).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      throw new IOException(
          "can't bind %s:%d: %s"
              .formatted(
                  address.getHostString(),
                  address.getPort(),
                  PortErrors.reason(address, bound.cause())),
          bound.cause());
    }
    socket = bound.channel();
  }

  /**
   * Binds the port. Until a handler is registered for a path, requests for it get the status 404.
   *
   * @param address port 0 takes any free port
   * @throws IOException when it can't be bound
   */
  public static HttpServer bind(InetSocketAddress address, HostNames names, Proxies proxies)
      throws IOException {
    return new HttpServer(address, names, proxies);
  }

  /**
   * Serves this path and all below it. A handler of a longer path comes first, and a later handler
   * of the same path replaces the earlier.
   */
  public void serve(String path, HttpHandler handler) {
    routes.put(path, handler);
  }

  /** Where the server is bound. */
  public InetSocketAddress address() {
    return (InetSocketAddress) socket.localAddress();
  }

  /** Closes the port and all connections. Does nothing the second time. */
  @Override
  public void close() {
    if (group.isShuttingDown()) {
      return;
    }
    socket.close().awaitUninterruptibly();
    group.next().submit(connections::close).awaitUninterruptibly();
    group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
  }

  private ServerBootstrap bootstrap(HostNames names, Proxies proxies) {
    return new ServerBootstrap()
        .group(group)
        .channel(EventLoops.serverChannel())
        .option(ChannelOption.SO_REUSEADDR, true)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                channel
                    .pipeline()
                    .addLast(new IdleStateHandler(0, 0, TIMEOUT_S))
                    .addLast(
                        new HttpServerCodec(
                            new HttpDecoderConfig().setMaxInitialLineLength(MAX_LINE_BYTES)))
                    .addLast(new HttpServerKeepAliveHandler())
                    .addLast(new HttpObjectAggregator(MAX_BODY_BYTES))
                    .addLast(new FlowControlHandler()) // keeps what has arrived meanwhile
                    .addLast(new ChunkedWriteHandler())
                    .addLast(new HttpConnection(routes, names, proxies, connections));
              }
            });
  }
}
