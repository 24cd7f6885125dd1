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
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import milena.common.PortErrors;
import milena.kafka.server.EventLoops;

/** Serves HTTP on one port. Silent connections are closed after a minute. Thread-safe. */
public final class HttpServer implements AutoCloseable {
  /** The largest body of a request; larger ones get the status 413. */
  public static final int MAX_BODY_BYTES = 1 << 20;

  /** Enough for the names of groups, which may be long. */
  private static final int MAX_LINE_BYTES = 32 << 10;

  private static final int TIMEOUT_S = 60;

  private final Routes routes = new Routes();
  private final AtomicLong bodyBytes = new AtomicLong();
  private final HostNames names;
  private final Proxies proxies;
  private final HttpProfile profile;
  private final EventLoopGroup group;
  private final OpenConnections connections;
  private final Channel socket;

  /** Adds TLS to a connection; null if the port has no TLS. */
  private volatile Consumer<Channel> optionalTls;

  private HttpServer(
      InetSocketAddress address, HostNames names, Proxies proxies, HttpProfile profile)
      throws IOException {
    this.names = names;
    this.proxies = proxies;
    this.profile = profile;
    this.group = EventLoops.group(profile.threads(), profile.threadName());
    this.connections = new OpenConnections(profile.connectionsMax());
    ChannelFuture bound = bootstrap().bind(address).awaitUninterruptibly();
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
  public static HttpServer bind(
      InetSocketAddress address, HostNames names, Proxies proxies, HttpProfile profile)
      throws IOException {
    return new HttpServer(address, names, proxies, profile);
  }

  /**
   * Serves this path and all below it. A handler of a longer path comes first, and a later handler
   * of the same path replaces the earlier.
   */
  public void serve(String path, HttpHandler handler) {
    routes.put(path, handler);
  }

  /**
   * Serves HTTPS beside HTTP, on new connections.
   *
   * @param addTls adds TLS to a connection; null to serve only HTTP again
   */
  public void offerTls(Consumer<Channel> addTls) {
    optionalTls = addTls;
  }

  /** Lists every path that a handler serves, so that a test can leave none out. */
  public List<String> paths() {
    return routes.paths();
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
    connections.close();
    group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
  }

  private ServerBootstrap bootstrap() {
    return new ServerBootstrap()
        .group(group)
        .channel(EventLoops.serverChannel())
        .option(ChannelOption.SO_REUSEADDR, true)
        .childOption(ChannelOption.TCP_NODELAY, true)
        .childHandler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                accept(channel);
              }
            });
  }

  private void accept(Channel channel) {
    if (!profile.isServing().getAsBoolean()) {
      channel.close();
      return;
    }
    connections.opened(channel);
    channel.pipeline().addLast(new IdleStateHandler(0, 0, TIMEOUT_S));
    Consumer<Channel> addTls = optionalTls;
    if (addTls == null) {
      addHttp(channel);
    } else {
      channel.pipeline().addLast(new TlsDetector(addTls, this::addHttp));
    }
  }

  private void addHttp(Channel channel) {
    channel
        .pipeline()
        .addLast(
            new HttpServerCodec(
                new HttpDecoderConfig()
                    .setMaxInitialLineLength(MAX_LINE_BYTES)
                    .setMaxHeaderSize(profile.headerBytesMax())))
        .addLast(new HttpServerKeepAliveHandler())
        .addLast(new BodyLimits(bodyBytes, profile))
        .addLast(new HttpObjectAggregator(MAX_BODY_BYTES))
        .addLast(new FlowControlHandler()) // keeps what has arrived meanwhile
        .addLast(new ChunkedWriteHandler())
        .addLast(new HttpConnection(routes, names, proxies, profile, connections));
  }
}
