package milena.kafka.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import milena.kafka.authentication.SecureListener;
import milena.kafka.authentication.SecurityValues;
import milena.kafka.server.LoginCounters.End;
import milena.kafka.server.limits.Logins;
import milena.kafka.server.wire.FrameReader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Identifies the client of a new connection by TLS, SASL or a plugin, then hands the connection
 * over to a {@link ClientConnection}. Until then only small requests are read.
 *
 * <p>Runs on the connection's event loop.
 */
final class LoginHandler extends ByteToMessageDecoder {
  static final long LOGIN_MS = 30_000;

  /**
   * Bytes of a partial request that don't count in {@link Logins}, so that most authentications
   * have room even when others have filled it. The connection itself takes more.
   */
  private static final int UNCOUNTED_BYTES = 2 << 10;

  private final ServerContext server;
  private final SecureListener listener;
  private final ClientIdentity client;
  private final ClientConnection connection;

  private ChannelHandlerContext context;

  /** Null without SASL. */
  private SaslDialogue sasl;

  /** Closes the connection of a client that doesn't authenticate. */
  private Future<?> deadline;

  /** Whether nothing is decoded, since a request or the end of the authentication is awaited. */
  private boolean isPaused;

  private boolean isOver;
  private int heldBytes;

  /** Authenticates the client of this channel. */
  static void on(
      Channel channel, String listenerName, SecureListener listener, ServerContext server) {
    ClientIdentity client = new ClientIdentity(server, listenerName, channel);

    ChannelPipeline pipeline = channel.pipeline();
    listener
        .engine(client.requester().address().getHostAddress(), client.clientPort())
        .ifPresent(engine -> ListenerTls.on(pipeline, engine, server.logins().handshakes()));
    pipeline.addLast(new LoginHandler(listener, client));
  }

  private LoginHandler(SecureListener listener, ClientIdentity client) {
    this.server = client.server();
    this.listener = listener;
    this.client = client;
    this.connection = new ClientConnection(client, listener.tls() != null);
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    server.logins().add(ctx.channel(), client.listenerName());
    Channel parent = ctx.channel().parent();
    if (parent != null && !parent.isOpen()) {
      ctx.close(); // the listener has closed meanwhile
      return;
    }
    deadline =
        ctx.executor()
            .schedule(
                () -> fail("it didn't authenticate within %d s".formatted(LOGIN_MS / 1000)),
                LOGIN_MS,
                TimeUnit.MILLISECONDS);
    if (sasl == null && listener.tls() == null) {
      identifyWithoutLogin();
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
    if (listener.usesSasl()) {
      sasl = new SaslDialogue(this, listener, client, ctx);
    }
  }

  // TLS.

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake && !isOver) {
      if (!handshake.isSuccess()) {
        failHandshake(handshake.cause());
      } else if (sasl == null) {
        identifyWithoutLogin();
      }
    }
  }

  private void failHandshake(Throwable cause) {
    if (isDisconnect(cause) || cause instanceof SSLException && isDisconnect(cause.getCause())) {
      isOver = true; // other nodes and load balancers only probe the port
      context.close();
    } else if (cause instanceof NotSslRecordException) {
      fail("it doesn't speak TLS, but this listener is " + listener.protocol());
    } else if (cause instanceof SslHandshakeTimeoutException) {
      fail("it didn't complete the TLS handshake");
    } else {
      client.countLogin(End.REFUSED);
      fail("the TLS handshake failed: " + SecurityValues.reason(cause));
    }
  }

  private static boolean isDisconnect(Throwable cause) {
    return cause instanceof IOException && !(cause instanceof SSLException);
  }

  private void identifyWithoutLogin() {
    pause();
    CompletableFuture.completedFuture(SaslAttempt.session(context.channel()))
        .thenApplyAsync(
            session -> listener.principal(session, client.requester().address()),
            server.logins().logins())
        .whenCompleteAsync(
            (principal, failure) -> {
              if (failure == null) {
                admit(principal, null);
              } else {
                fail("it can't be identified: " + SecurityValues.reason(failure));
              }
            },
            context.executor());
  }

  // SASL.

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (!isOver && !isPaused && in.readableBytes() >= Integer.BYTES) {
      int length = in.getInt(in.readerIndex());
      if (length < 0 || length > listener.requestMaxBytes()) {
        fail(
            FrameReader.otherProtocol(length, listener.protocol())
                .orElseGet(() -> "it sent %d bytes before authenticating".formatted(length)));
      } else if (in.readableBytes() >= Integer.BYTES + length) {
        sasl.request(in.skipBytes(Integer.BYTES).readSlice(length));
      }
    }
    if (ctx.isRemoved()) {
      return; // the client has logged in, and its next requests follow
    }
    if (!isOver && !hold(in.readableBytes())) {
      fail("too many clients are authenticating");
    }
    if (isOver) {
      in.skipBytes(in.readableBytes());
      hold(0);
    }
  }

  /** Counts the memory of a partial request; false if there is none left. */
  private boolean hold(int bytes) {
    int counted = Math.max(0, bytes - UNCOUNTED_BYTES);
    int more = counted - heldBytes;
    heldBytes = counted;
    return more == 0 || server.logins().hold(more) || more < 0;
  }

  /** Reads no further. */
  void pause() {
    isPaused = true;
    context.channel().config().setAutoRead(false);
  }

  /** Reads on, beginning with what has arrived already. */
  void resume() {
    if (!isOver) {
      isPaused = false;
      context.channel().config().setAutoRead(true);
      try {
        channelRead(context, Unpooled.EMPTY_BUFFER);
      } catch (Exception e) {
        exceptionCaught(context, e);
      }
    }
  }

  // The end.

  boolean isOver() {
    return isOver;
  }

  /**
   * The client has authenticated.
   *
   * @param renewal null without SASL
   */
  void admit(KafkaPrincipal principal, SaslRenewal renewal) {
    if (isOver || !context.channel().isActive()) {
      return;
    }
    isOver = true;
    client.identified(principal, listener.protocol(), renewal);
    client.countLogin(End.LOGGED_IN);
    ChannelPipeline pipeline = context.pipeline();
    pipeline.addLast(connection);
    context.fireChannelActive();
    pipeline.remove(this); // passes on what has arrived already
  }

  /** Closes the connection. */
  void fail(String reason) {
    if (!isOver) {
      isOver = true;
      client.closed(reason);
      context.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    isOver = true;
    server.failed(client.id(), cause);
    ctx.close();
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext ctx) {
    isOver = true;
    if (deadline != null) {
      deadline.cancel(false);
    }
    server.logins().remove(ctx.channel());
    server.logins().hold(-heldBytes);
  }
}
