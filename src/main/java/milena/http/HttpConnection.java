package milena.http;

import static io.netty.handler.codec.http.HttpHeaderNames.CONTENT_LENGTH;
import static io.netty.handler.codec.http.HttpHeaderNames.HOST;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpChunkedInput;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.stream.ChunkedInput;
import io.netty.handler.timeout.IdleStateEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the requests of one HTTP connection, one at a time. */
final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger LOG = LoggerFactory.getLogger("milena.http");

  /** Shows that the server is there, so that neither side gives up a silent stream. */
  private static final String EVENT_COMMENT = ":\n\n";

  private static final int EVENT_COMMENT_S = 15;

  /**
   * A client that takes longer for a response is cut off, so that the response's memory is freed.
   */
  private static final int RESPONSE_S = 20;

  private final Routes routes;
  private final HostNames names;
  private final Proxies proxies;
  private final HttpProfile profile;
  private final OpenConnections connections;
  private boolean sendsEvents;

  /** Clients of HTTP/1.0 read until the connection ends. */
  private boolean takesChunks;

  HttpConnection(
      Routes routes,
      HostNames names,
      Proxies proxies,
      HttpProfile profile,
      OpenConnections connections) {
    this.names = names;
    this.proxies = proxies;
    this.profile = profile;
    this.routes = routes;
    this.connections = connections;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
    if (sendsEvents) {
      ctx.close(); // nothing can be sent between two events
      return;
    }
    connections.used(ctx.channel());
    ctx.channel().config().setAutoRead(false); // until this one is answered
    takesChunks = request.protocolVersion().isKeepAliveDefault();
    String line = request.method() + " " + request.uri();
    respond(ctx, request)
        .exceptionally(
            failure -> {
              LOG.warn("{} has failed", line, failure);
              return profile
                  .errors()
                  .apply(500, "The request has failed. The node's log says why.");
            })
        .whenCompleteAsync(
            (response, failure) -> {
              if (failure == null) {
                send(ctx, response);
              } else {
                ctx.close(); // a broken library can fail the error response too
              }
            },
            ctx.executor());
  }

  private CompletionStage<HttpReply> respond(ChannelHandlerContext ctx, FullHttpRequest request) {
    if (!request.decoderResult().isSuccess()) {
      return undecodable(request.decoderResult().cause());
    }
    HttpRequest whole;
    try {
      HttpMethod method = request.method();
      whole =
          HttpRequest.of(
              method.equals(HttpMethod.HEAD) ? "GET" : method.name(),
              request.uri(),
              request.headers(),
              ByteBufUtil.getBytes(request.content()),
              peer(ctx, request));
    } catch (IllegalArgumentException e) {
      return reject(400, "The path or the query is wrong: " + e.getMessage());
    }
    try {
      return routes
          .find(whole.path())
          .map(handler -> handler.respond(whole))
          .orElseGet(() -> reject(404, "There is nothing at " + whole.path() + "."));
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** The decoder reads nothing after a failure, so the response closes the connection. */
  private CompletionStage<HttpReply> undecodable(Throwable cause) {
    CompletionStage<HttpReply> response;
    if (cause instanceof TooLongHttpHeaderException) {
      int kibibytes = profile.headerBytesMax() >> 10;
      response = reject(431, "The request's headers are larger than " + kibibytes + " KiB.");
    } else if (cause instanceof TooLongHttpLineException) {
      response = reject(414, "The request's path and query are too long.");
    } else {
      response = reject(400, "This is not an HTTP request.");
    }
    return response.thenApply(each -> each.with("Connection", "close"));
  }

  private Peer peer(ChannelHandlerContext ctx, FullHttpRequest request) {
    InetAddress own = ((InetSocketAddress) ctx.channel().localAddress()).getAddress();
    InetAddress remote = ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress();
    return new Peer(
        proxies.client(remote, request.headers().getAll(Proxies.HEADER)),
        proxies.isProxy(remote),
        own.isLoopbackAddress(),
        names.foreign(request.headers().get(HOST)),
        Optional.ofNullable(ctx.pipeline().get(SslHandler.class))
            .map(tls -> tls.engine().getSession()));
  }

  private CompletionStage<HttpReply> reject(int status, String reason) {
    return CompletableFuture.completedFuture(profile.errors().apply(status, reason));
  }

  private void send(ChannelHandlerContext ctx, HttpReply response) {
    HttpReply.Body body = response.body();
    if (body instanceof HttpReply.Whole whole) {
      readOn(ctx, ctx.writeAndFlush(response(response, whole.bytes())));
    } else if (body instanceof HttpReply.Pieces pieces) {
      sendPieces(ctx, response, pieces.source());
    } else if (body instanceof HttpReply.Events events) {
      ctx.writeAndFlush(beginning(response));
      sendEvents(ctx, events.begin());
    }
  }

  static HttpResponse response(HttpReply response, ByteBuf body) {
    HttpResponse whole =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()), body);
    whole.headers().set(CONTENT_LENGTH, body.readableBytes());
    addHeaders(whole, response);
    return whole;
  }

  private void sendPieces(
      ChannelHandlerContext ctx, HttpReply response, ChunkedInput<ByteBuf> source) {
    HttpChunkedInput pieces = new HttpChunkedInput(source);
    if (ctx.channel().isActive()) {
      ctx.write(beginning(response));
      readOn(ctx, ctx.writeAndFlush(pieces));
    } else {
      closeUnsent(pieces);
    }
  }

  private static void closeUnsent(HttpChunkedInput pieces) {
    try {
      pieces.close();
    } catch (Exception e) {
      LOG.warn("Could not release a response after its client disconnected", e);
    }
  }

  /** Reads the next request when the response is sent. */
  private static void readOn(ChannelHandlerContext ctx, ChannelFuture response) {
    var deadline = ctx.executor().schedule(() -> ctx.close(), RESPONSE_S, TimeUnit.SECONDS);
    response
        .addListener(sent -> deadline.cancel(false))
        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
        .addListener(sent -> ctx.channel().config().setAutoRead(true));
  }

  /** The headers of a response whose length isn't known yet. */
  private HttpResponse beginning(HttpReply response) {
    HttpResponse head =
        new DefaultHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
    HttpUtil.setTransferEncodingChunked(head, takesChunks);
    addHeaders(head, response);
    return head;
  }

  private static void addHeaders(HttpResponse response, HttpReply reply) {
    response.headers().set("X-Content-Type-Options", "nosniff");
    reply.headers().forEach(response.headers()::set);
  }

  private void sendEvents(ChannelHandlerContext ctx, Function<EventStream, Runnable> begin) {
    sendsEvents = true;
    EventStream stream = text -> write(ctx, "data: " + text.replace("\n", "\ndata: ") + "\n\n");
    Runnable stop = begin.apply(stream);
    var comments =
        ctx.executor()
            .scheduleAtFixedRate(
                () -> write(ctx, EVENT_COMMENT),
                EVENT_COMMENT_S,
                EVENT_COMMENT_S,
                TimeUnit.SECONDS);
    ctx.channel()
        .closeFuture()
        .addListener(
            closed -> {
              comments.cancel(false);
              stop.run();
            });
    ctx.channel().config().setAutoRead(true); // notices when the client leaves
  }

  private static boolean write(ChannelHandlerContext ctx, String event) {
    if (!ctx.channel().isActive() || !ctx.channel().isWritable()) {
      return false;
    }
    ctx.writeAndFlush(
        new DefaultHttpContent(Unpooled.wrappedBuffer(event.getBytes(StandardCharsets.UTF_8))));
    return true;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof IdleStateEvent) {
      ctx.close();
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }

  /** The client has left, or sent what can't be read. */
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LOG.debug("Closing the connection of {}", ctx.channel().remoteAddress(), cause);
    ctx.close();
  }
}
