package milena.kafka.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import milena.kafka.authentication.SecureListener;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Distinguishes a node from a Kafka client by the next four bytes, then removes itself from the
 * pipeline. A connection passes up to three switches: at its first bytes, before SASL over TLS, and
 * after authentication. Each switch calls {@link NodeConnections#rejection} before it admits a
 * node.
 *
 * <p>Runs on the connection's event loop.
 */
final class NodeSwitch extends ByteToMessageDecoder {
  /** "AKKA", with which Akka's remoting begins. */
  private static final int REMOTING = 0x414B4B41;

  /** Set when a peer says that it is a node, and true when its authentication is over. */
  private static final AttributeKey<Boolean> IS_CHECKED =
      AttributeKey.valueOf(NodeSwitch.class, "judged");

  private final ServerContext server;
  private final NodeConnections nodes;
  private final Consumer<ChannelHandlerContext> serveClient;
  private Future<?> deadline;
  private boolean isRejected;

  private NodeSwitch(
      ServerContext server, NodeConnections nodes, Consumer<ChannelHandlerContext> serveClient) {
    this.server = server;
    this.nodes = nodes;
    this.serveClient = serveClient;
  }

  /**
   * Serves a node or a client on this channel. The authentication timeout starts with the first
   * bytes, since nodes watch each other through idle connections.
   *
   * @param security null if the listener is open to all
   */
  static void on(
      Channel channel,
      String listenerName,
      SecureListener security,
      NodeConnections nodes,
      ServerContext server) {
    channel
        .pipeline()
        .addLast(
            new NodeSwitch(
                server,
                nodes,
                first -> {
                  if (security == null) {
                    ClientConnection.on(channel, listenerName, server);
                    first.fireChannelActive();
                    return;
                  }
                  ChannelPipeline pipeline = channel.pipeline();
                  LoginHandler.on(channel, listenerName, security, server);
                  String login = pipeline.context(LoginHandler.class).name();
                  pipeline.addLast(
                      new NodeSwitch(server, nodes, ChannelHandlerContext::fireChannelActive));
                  first.fireChannelActive();
                  if (security.usesSasl()
                      && security.tls() != null
                      && pipeline.get(login) != null) {
                    pipeline.addBefore(
                        login, null, new NodeSwitch(server, nodes, beforeLogin -> {}));
                  }
                }));
  }

  /** The handlers behind this one hear of the connection when it turns out to be a client's. */
  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    ctx.channel().config().setAutoRead(true);
    long idleMs = server.config().sockets().maxIdleMs();
    if (idleMs > 0) {
      deadline = ctx.executor().schedule(() -> ctx.close(), idleMs, TimeUnit.MILLISECONDS);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (isRejected) {
      in.skipBytes(in.readableBytes());
    } else if (in.readableBytes() >= Integer.BYTES) {
      int first = in.getInt(in.readerIndex());
      if (first == NodeConnections.GREETING) {
        in.skipBytes(Integer.BYTES);
        serveNode(ctx, Optional.of(nodes::name));
      } else if (first == NodeConnections.DEGRADED_BROKERS) {
        in.skipBytes(Integer.BYTES);
        serveNode(ctx, Optional.of(nodes::degradedBrokers));
      } else if (first == NodeConnections.LOGIN
          && ctx.channel().attr(IS_CHECKED).setIfAbsent(false) == null) {
        in.skipBytes(Integer.BYTES);
        watchLogin(ctx.channel());
      } else if (first == REMOTING) {
        serveNode(ctx, Optional.empty());
      } else {
        serveClient.accept(ctx);
        ctx.pipeline().remove(this); // passes on what has arrived already
      }
    }
  }

  private void watchLogin(Channel channel) {
    InetAddress peer = peer(channel);
    channel
        .closeFuture()
        .addListener(
            closed -> {
              if (!channel.attr(IS_CHECKED).get()) {
                nodes.rejected(peer, "its authentication failed");
              }
            });
  }

  private static InetAddress peer(Channel channel) {
    return ((InetSocketAddress) channel.remoteAddress()).getAddress();
  }

  private void serveNode(ChannelHandlerContext ctx, Optional<Supplier<String>> response) {
    ChannelPipeline pipeline = ctx.pipeline();
    ClientConnection identified = pipeline.get(ClientConnection.class);
    KafkaPrincipal user =
        identified == null || identified.client().renewal() == null
            ? null
            : identified.client().requester().principal();
    NodeConnections.Peer peer =
        new NodeConnections.Peer(user, SaslAttempt.session(ctx.channel()), peer(ctx.channel()));
    Optional<String> rejection = nodes.rejection(peer);
    ctx.channel().attr(IS_CHECKED).set(true);
    if (response.isPresent()) {
      byte[] text =
          rejection
              .map(NodeConnections.REJECTED::concat)
              .orElseGet(response.get())
              .getBytes(StandardCharsets.UTF_8);
      ctx.writeAndFlush(ctx.alloc().buffer().writeInt(text.length).writeBytes(text));
    }
    if (rejection.isPresent()) {
      isRejected = true;
      nodes.rejected(peer.address(), rejection.get());
      server.rejected(peer.address(), rejection.get());
      ctx.close();
      return;
    }
    for (ChannelHandler each : pipeline.toMap().values()) {
      if (each instanceof LoginHandler
          || each instanceof ClientConnection
          || each instanceof NodeSwitch && each != this) {
        pipeline.remove(each);
      }
    }
    nodes.accept(ctx.channel(), peer);
    pipeline.remove(this);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (ctx.pipeline().last() != this) {
      ctx.fireExceptionCaught(cause);
      return;
    }
    server.failed(server.connectionId(ctx.channel()), cause);
    ctx.close();
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext ctx) {
    if (deadline != null) {
      deadline.cancel(false);
    }
  }
}
