package milena.kafka.interbroker;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import java.io.EOFException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import milena.common.config.QuorumConfig.Address;
import milena.kafka.authentication.InterBrokerSecurity;
import milena.kafka.server.NodeConnections;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * Opens connections to the port at which another node accepts nodes; see {@link NodeConnections}.
 * Thread-safe. Its stages fail with an {@link AuthenticationException} or an {@code SSLException}
 * when one side doesn't trust the other.
 *
 * @param security null without TLS and SASL
 * @param blocking resolves names, computes keys and asks authentication services
 */
public record NodeDialer(
    EventLoop loop, InterBrokerSecurity security, Trust trust, Executor blocking) {
  private static final AttributeKey<SSLSession> SESSION =
      AttributeKey.valueOf(NodeDialer.class, "session");
  private static final int CONNECT_TIMEOUT_MS = 5_000;
  private static final int RESPONSE_TIMEOUT_MS = 10_000;
  private static final int RESPONSE_BYTES_MAX = 512 << 10;

  /** Authenticates a peer by its certificate alone. */
  public interface Trust {
    /**
     * Why the peer is no node; empty if it is one.
     *
     * @param session the TLS session, or null
     */
    Optional<String> rejection(SSLSession session, Address address);
  }

  /**
   * A secure channel that is ready for the bytes of Akka's remoting.
   *
   * @param check gets the node's {@code id@host:port}, and throws if it is not the wanted one
   */
  public CompletionStage<Channel> connect(Address address, Consumer<String> check) {
    return openToNode(address)
        .thenCompose(
            channel ->
                greet(channel, address, NodeConnections.GREETING)
                    .thenApply(name -> checked(channel, name, check)));
  }

  private static Channel checked(Channel channel, String name, Consumer<String> check) {
    try {
      check.accept(name);
      return channel;
    } catch (RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Sends one request of {@link NodeConnections} over a connection of its own. */
  public CompletionStage<String> ask(Address address, int request) {
    return openToNode(address)
        .thenCompose(
            channel ->
                greet(channel, address, request).whenComplete((text, failure) -> channel.close()));
  }

  /** Without an authentication, only its certificate shows that the peer is a node. */
  private CompletionStage<Channel> openToNode(Address address) {
    return security != null && security.usesSasl()
        ? open(address)
        : open(address).thenApply(channel -> requireNode(channel, address));
  }

  private Channel requireNode(Channel channel, Address address) {
    Optional<String> rejection = trust.rejection(channel.attr(SESSION).get(), address);
    if (rejection.isPresent()) {
      channel.close();
      throw new AuthenticationException(rejection.get());
    }
    return channel;
  }

  /** Connects, and completes the handshake of TLS. */
  private CompletionStage<Channel> open(Address address) {
    return CompletableFuture.supplyAsync(
            () -> new InetSocketAddress(address.host(), address.port()), blocking)
        .thenCompose(
            resolved -> {
              if (resolved.isUnresolved()) {
                return CompletableFuture.failedFuture(new UnknownHostException(address.host()));
              }
              ChannelFuture connecting =
                  BrokerConnections.bootstrap(loop, CONNECT_TIMEOUT_MS)
                      .handler(new Responses())
                      .connect(resolved);
              return stage(connecting)
                  .thenComposeAsync(done -> encrypt(connecting.channel(), address), loop);
            });
  }

  private CompletionStage<Channel> encrypt(Channel channel, Address address) {
    Optional<SSLEngine> engine =
        security == null ? Optional.empty() : security.engine(address.host(), address.port());
    if (engine.isEmpty()) {
      return CompletableFuture.completedFuture(channel);
    }
    SslHandler tls = new SslHandler(engine.get(), blocking);
    channel.pipeline().addFirst(tls);
    return stage(tls.handshakeFuture())
        .thenApply(
            done -> {
              channel.attr(SESSION).set(tls.engine().getSession());
              return channel;
            });
  }

  private static CompletionStage<Void> stage(Future<?> future) {
    CompletableFuture<Void> stage = new CompletableFuture<>();
    future.addListener(
        done -> {
          if (done.isSuccess()) {
            stage.complete(null);
          } else {
            stage.completeExceptionally(done.cause());
          }
        });
    return stage;
  }

  /** Logs in if the listener wants it, and sends the request. A failure closes the channel. */
  private CompletionStage<String> greet(Channel channel, Address address, int greeting) {
    CompletionStage<Void> login = CompletableFuture.completedFuture(null);
    if (security != null && security.usesSasl()) {
      channel.writeAndFlush(Unpooled.copyInt(NodeConnections.LOGIN));
      login =
          new ConnectionLogin(
                  security,
                  address.host(),
                  blocking,
                  (request, version) -> send(channel, request, version),
                  System::nanoTime)
              .ready();
    }
    return login
        .thenCompose(done -> ask(channel, Unpooled.copyInt(greeting)))
        .thenApply(
            response -> {
              String text = StandardCharsets.UTF_8.decode(response).toString();
              if (text.startsWith(NodeConnections.REJECTED)) {
                throw new AuthenticationException(
                    text.substring(NodeConnections.REJECTED.length()));
              }
              return text;
            })
        .whenComplete(
            (name, failure) -> {
              if (failure != null) {
                channel.close();
              }
            });
  }

  private CompletionStage<ApiMessage> send(Channel channel, ApiMessage request, short version) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    RequestHeader header = new RequestHeader(api, version, "node", 0);
    ByteBuffer body =
        RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
    return ask(channel, Unpooled.buffer().writeInt(body.remaining()).writeBytes(body))
        .thenApply(response -> AbstractResponse.parseResponse(response, header).data());
  }

  private CompletionStage<ByteBuffer> ask(Channel channel, ByteBuf request) {
    return CompletableFuture.completedFuture(channel)
        .thenComposeAsync(
            open -> {
              Responses responses = channel.pipeline().get(Responses.class);
              if (responses == null || !channel.isActive()) {
                return CompletableFuture.failedFuture(new EOFException("it closed the connection"));
              }
              responses.next = new CompletableFuture<>();
              channel.writeAndFlush(request);
              return responses.next.orTimeout(RESPONSE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
            },
            loop);
  }

  /**
   * Reads the responses before remoting begins. Later it passes on only the end of the connection.
   */
  private static final class Responses extends LengthFieldBasedFrameDecoder {
    private CompletableFuture<ByteBuffer> next = new CompletableFuture<>();

    Responses() {
      super(RESPONSE_BYTES_MAX, 0, Integer.BYTES, 0, Integer.BYTES);
    }

    @Override
    protected Object decode(ChannelHandlerContext ctx, ByteBuf in) throws Exception {
      if (super.decode(ctx, in) instanceof ByteBuf frame) {
        byte[] bytes = ByteBufUtil.getBytes(frame);
        frame.release();
        next.complete(ByteBuffer.wrap(bytes));
      }
      return null;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
      next.completeExceptionally(new EOFException("it closed the connection"));
      super.channelInactive(ctx);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      next.completeExceptionally(
          cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause);
      if (ctx.pipeline().last() == this) {
        ctx.close();
      } else {
        ctx.fireExceptionCaught(cause);
      }
    }
  }
}
