package milena.http;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory that the bodies of all connections use together. A request counts until its
 * response is written, and a response until it is sent. At the limit, only small bodies pass.
 */
final class BodyLimits extends ChannelDuplexHandler {
  static final long TOTAL_BYTES_MAX = Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 8);
  static final int SMALL_BYTES = 16 << 10;

  private static final String OVERLOADED =
      "Too many large requests are in progress. Retry shortly.";

  private final AtomicLong totalBytes;
  private final HttpProfile profile;
  private int requestBytes;
  private boolean isClosing;

  /**
   * @param totalBytes shared by the connections of a server
   */
  BodyLimits(AtomicLong totalBytes, HttpProfile profile) {
    this.totalBytes = totalBytes;
    this.profile = profile;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (message instanceof HttpContent chunk) {
      // The rest of an oversized body is discarded, so it needs no memory.
      int bytes =
          Math.min(chunk.content().readableBytes(), HttpServer.MAX_BODY_BYTES - requestBytes);
      requestBytes += bytes;
      totalBytes.addAndGet(bytes);
      if (!isClosing && isRejected(requestBytes)) {
        isClosing = true;
        ctx.writeAndFlush(error(503, OVERLOADED));
        ctx.close();
      }
    }
    if (isClosing) {
      ReferenceCountUtil.release(message);
    } else {
      ctx.fireChannelRead(message);
    }
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (message instanceof HttpResponse) {
      releaseRequest();
    }
    if (!(message instanceof FullHttpResponse response)) {
      ctx.write(message, promise);
      return;
    }
    int bytes = response.content().readableBytes();
    // Netty's 413 has no body, and the registry's clients need one. Elsewhere it stays empty,
    // because Java 17's client hangs on a body in response to "Expect: 100-continue".
    if (response.status().code() == 413 && profile != HttpProfile.MONITORING) {
      response.release();
      ctx.write(error(413, "The request's body is larger than 1 MiB."), promise);
    } else if (isRejected(bytes)) {
      response.release();
      ctx.write(error(503, OVERLOADED), promise);
    } else {
      totalBytes.addAndGet(bytes);
      ctx.write(response, promise.unvoid()).addListener(sent -> totalBytes.addAndGet(-bytes));
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    releaseRequest();
  }

  private boolean isRejected(int bytes) {
    return bytes > SMALL_BYTES && totalBytes.get() > TOTAL_BYTES_MAX;
  }

  private void releaseRequest() {
    totalBytes.addAndGet(-requestBytes);
    requestBytes = 0;
  }

  private HttpResponse error(int status, String message) {
    HttpReply response = profile.errors().apply(status, message);
    return HttpConnection.response(response, ((HttpReply.Whole) response.body()).bytes());
  }
}
