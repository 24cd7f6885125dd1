package milena.kafka.server;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import milena.common.PortErrors;
import milena.kafka.authentication.SecureListener;
import milena.kafka.server.limits.DescriptorReserve;
import milena.kafka.server.wire.FileCountingEstimator;

/** Holds the listening sockets of a server, by listener name. Thread-safe. */
final class Listeners {
  private static final WriteBufferWaterMark UNSENT = new WriteBufferWaterMark(128 << 10, 512 << 10);

  private final ServerContext server;
  private final EventLoopGroup acceptors;
  private final EventLoopGroup group;
  private final BlockedLoops blockedLoops;
  private final Map<String, Channel> sockets = new LinkedHashMap<>();
  private final Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
  private final Map<String, NodeConnections> nodes = new LinkedHashMap<>();
  private final List<Socket> reservations = new ArrayList<>();
  private boolean accepting;

  Listeners(
      ServerContext server,
      EventLoopGroup acceptors,
      EventLoopGroup group,
      BlockedLoops blockedLoops) {
    this.server = server;
    this.acceptors = acceptors;
    this.group = group;
    this.blockedLoops = blockedLoops;
  }

  /**
   * Binds a listener, which accepts connections once {@link #accept} was called.
   *
   * @throws IOException naming the listener that can't be bound
   */
  synchronized void bind(ServerConfig.Listener listener) throws IOException {
    if (listener.security() != null) {
      server.secured().add(listener.name(), listener.security());
    }
    nodes.put(listener.name(), listener.nodes());
    try {
      bind(
          listener.name(),
          listener.host().isEmpty()
              ? new InetSocketAddress(listener.port())
              : new InetSocketAddress(listener.host(), listener.port()));
    } catch (IOException e) {
      server.secured().remove(listener.name());
      throw e;
    }
  }

  private void bind(String name, InetSocketAddress address) throws IOException {
    ChannelFuture bound = bootstrap(name).bind(address).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(
          "Listener %s can't bind %s:%d: %s"
              .formatted(
                  name,
                  address.getHostString(),
                  address.getPort(),
                  PortErrors.reason(address, bound.cause())),
          bound.cause());
    }
    sockets.put(name, bound.channel());
    addresses.put(name, (InetSocketAddress) bound.channel().localAddress());
  }

  /** Accepts connections, including those in the listen queues. */
  synchronized void accept() {
    accepting = true;
    sockets.values().forEach(socket -> socket.config().setAutoRead(true));
  }

  /** Where each listener is bound. */
  synchronized Map<String, InetSocketAddress> addresses() {
    return new LinkedHashMap<>(addresses);
  }

  /** Closes one listener for good. */
  synchronized void close(String name) {
    addresses.remove(name);
    server.secured().remove(name);
    close(sockets.remove(name));
  }

  /** Refuses connections until {@link #resume}, but keeps the ports. */
  synchronized void pause() {
    sockets.values().forEach(Listeners::close);
    sockets.clear();
    addresses.values().forEach(this::reserve);
  }

  /** Binds a socket that doesn't listen: connections are refused, and no process takes the port. */
  private void reserve(InetSocketAddress address) {
    try {
      Socket reservation = new Socket();
      reservations.add(reservation);
      reservation.setReuseAddress(true);
      reservation.bind(address);
    } catch (IOException e) {
      // The port stays free. If another process takes it, resume() fails.
    }
  }

  /**
   * Listens again after {@link #pause}.
   *
   * @throws IOException when another process has taken a port meanwhile
   */
  synchronized void resume() throws IOException {
    release();
    for (Map.Entry<String, InetSocketAddress> listener : addresses().entrySet()) {
      if (!sockets.containsKey(listener.getKey())) {
        bind(listener.getKey(), listener.getValue());
      }
    }
  }

  /** Closes all for good. */
  synchronized void close() {
    sockets.values().forEach(Listeners::close);
    sockets.clear();
    addresses.clear();
    release();
  }

  private void release() {
    for (Socket reservation : reservations) {
      try {
        reservation.close();
      } catch (IOException e) {
        // The socket was never connected, so there is nothing to lose.
      }
    }
    reservations.clear();
  }

  private static void close(Channel socket) {
    socket.close().awaitUninterruptibly();
  }

  private ServerBootstrap bootstrap(String listenerName) {
    ServerConfig config = server.config();
    SecureListener security = server.secured().find(listenerName);
    NodeConnections ofNodes = nodes.get(listenerName);
    DescriptorReserve reserve =
        ofNodes != null || listenerName.equals(config.limits().protectedListener())
            ? DescriptorReserve.forNodes()
            : DescriptorReserve.forClients();
    Acceptor acceptor = new Acceptor(server, listenerName, reserve);
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(acceptors, group)
            .channel(EventLoops.serverChannel())
            .option(ChannelOption.AUTO_READ, accepting)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.SO_BACKLOG, config.sockets().backlog())
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel socket) {
                    socket.pipeline().addLast(acceptor, blockedLoops);
                  }
                })
            .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT)
            .childOption(ChannelOption.MESSAGE_SIZE_ESTIMATOR, FileCountingEstimator.INSTANCE)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    if (ofNodes != null) {
                      NodeSwitch.on(channel, listenerName, security, ofNodes, server);
                    } else if (security == null) {
                      ClientConnection.on(channel, listenerName, server);
                    } else {
                      LoginHandler.on(channel, listenerName, security, server);
                    }
                  }
                });
    if (config.sockets().sendBufferBytes() > 0) {
      bootstrap.childOption(ChannelOption.SO_SNDBUF, config.sockets().sendBufferBytes());
    }
    if (config.sockets().receiveBufferBytes() > 0) {
      bootstrap.option(ChannelOption.SO_RCVBUF, config.sockets().receiveBufferBytes());
      bootstrap.childOption(ChannelOption.SO_RCVBUF, config.sockets().receiveBufferBytes());
    }
    return bootstrap;
  }
}
