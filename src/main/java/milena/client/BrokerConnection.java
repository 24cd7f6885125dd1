package milena.client;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import milena.broker.fetcher.FetcherConnection;
import milena.broker.partition.ResponseMemory;
import milena.kafka.authentication.InterBrokerSecurity;
import milena.kafka.authentication.SecurityValues;
import milena.kafka.server.wire.FrameReceiveAllocator;
import milena.metadata.BrokerImage.Endpoint;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/** Sends one request at a time to a broker. After a failure, the owner opens a new connection. */
final class BrokerConnection implements FetcherConnection {
  /** The first version with the follower's broker epoch and directory; every Milena serves it. */
  private static final short FETCH_VERSION = 17;

  private final ChannelFuture connecting;
  private final String clientId;
  private final int timeoutMs;
  private int correlationId;

  /** Null if the broker needs no authentication. */
  private final ConnectionLogin login;

  /** The request that awaits its response, or null; used on the event loop. */
  private Call<?> pending;

  /** Whether the broker has responded to a request after authentication; used on the event loop. */
  private boolean wasAnswered;

  /**
   * @param security null for a connection without TLS and SASL
   * @param blocking runs the steps of authentications and of TLS handshakes
   */
  BrokerConnection(
      Bootstrap bootstrap,
      Endpoint endpoint,
      String clientId,
      int timeoutMs,
      InterBrokerSecurity security,
      Executor blocking) {
    this.clientId = clientId;
    this.timeoutMs = timeoutMs;
    this.login =
        security == null || !security.usesSasl()
            ? null
            : new ConnectionLogin(
                security, endpoint.host(), blocking, this::sendOfLogin, System::nanoTime);
    Optional<SSLEngine> engine =
        security == null ? Optional.empty() : security.engine(endpoint.host(), endpoint.port());
    this.connecting =
        bootstrap
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    ResponseReader reader = new ResponseReader();
                    boolean encrypted = engine.isPresent();
                    channel
                        .config()
                        .setRecvByteBufAllocator(
                            new FrameReceiveAllocator(encrypted ? () -> null : reader::room));
                    engine.ifPresent(
                        tls -> channel.pipeline().addLast(new SslHandler(tls, blocking)));
                    channel.pipeline().addLast(new Responses(reader, encrypted));
                  }
                })
            .connect(endpoint.host(), endpoint.port());
  }

  @Override
  public CompletionStage<Answer> fetch(FetchRequestData request) {
    return send(
        request,
        new Call<>(
            ApiKeys.FETCH,
            FETCH_VERSION,
            (response, memory) ->
                new Answer(new FetchResponseData(response, FETCH_VERSION), memory)));
  }

  /** Sends a request whose response holds no records. */
  CompletionStage<ApiMessage> send(ApiMessage request, short version) {
    return send(request, callWithoutRecords(request, version));
  }

  private static Call<ApiMessage> callWithoutRecords(ApiMessage request, short version) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    return new Call<>(
        api,
        version,
        (bytes, memory) -> {
          ApiMessage response = api.messageType.newResponse();
          response.read(bytes, version);
          memory.release();
          return response;
        });
  }

  private CompletionStage<ApiMessage> sendOfLogin(ApiMessage request, short version) {
    Call<ApiMessage> call = callWithoutRecords(request, version);
    write(serialize(request, call, 0), call);
    return call;
  }

  /** Runs the action when the connection ends before the broker has served any request. */
  void ifNeverAnswered(Runnable action) {
    connecting
        .channel()
        .closeFuture()
        .addListener(
            closed -> {
              if (!wasAnswered) {
                action.run();
              }
            });
  }

  /** Whether it can carry another request: it is open, or still connecting. */
  boolean isUsable() {
    return !connecting.isDone() || connecting.channel().isActive();
  }

  private <R> CompletionStage<R> send(ApiMessage request, Call<R> call) {
    ByteBuffer body = serialize(request, call, ++correlationId);
    connecting.addListener(
        connected -> {
          if (!connecting.isSuccess()) {
            call.completeExceptionally(connecting.cause());
          } else if (login == null) {
            write(body, call);
          } else {
            login
                .ready()
                .whenComplete(
                    (ready, failure) -> {
                      if (failure == null) {
                        write(body, call);
                      } else {
                        fail(call, Errors.maybeUnwrapException(failure));
                      }
                    });
          }
        });
    return call;
  }

  private ByteBuffer serialize(ApiMessage request, Call<?> call, int id) {
    RequestHeader header = new RequestHeader(call.api, call.version, clientId, id);
    return RequestUtils.serialize(header.data(), header.headerVersion(), request, call.version);
  }

  private void write(ByteBuffer body, Call<?> call) {
    Channel channel = connecting.channel();
    if (!channel.eventLoop().inEventLoop()) {
      channel.eventLoop().execute(() -> write(body, call)); // after a step of the login
      return;
    }
    pending = call;
    ByteBuf framed = channel.alloc().directBuffer(Integer.BYTES + body.remaining());
    channel
        .writeAndFlush(framed.writeInt(body.remaining()).writeBytes(body))
        .addListener(
            written -> {
              if (!written.isSuccess()) {
                fail(call, written.cause());
              }
            });
    var deadline =
        channel
            .eventLoop()
            .schedule(
                () -> fail(call, new IOException("No response in " + timeoutMs + " ms")),
                timeoutMs,
                TimeUnit.MILLISECONDS);
    call.whenComplete((response, failure) -> deadline.cancel(false));
  }

  private void fail(Call<?> call, Throwable cause) {
    if (call.completeExceptionally(cause)) {
      close();
    }
  }

  @Override
  public void close() {
    connecting.channel().close();
  }

  /** A request of any API that awaits its response. */
  private static final class Call<R> extends CompletableFuture<R> {
    private final ApiKeys api;
    private final short version;
    private final BiFunction<Readable, ResponseMemory, R> parser;

    Call(ApiKeys api, short version, BiFunction<Readable, ResponseMemory, R> parser) {
      this.api = api;
      this.version = version;
      this.parser = parser;
    }

    void answered(ResponseReader.Frame frame) {
      ResponseHeader.parse(frame.bytes(), api.responseHeaderVersion(version));
      complete(parser.apply(new ByteBufferAccessor(frame.bytes()), frame.memory()));
    }
  }

  private final class Responses extends ChannelInboundHandlerAdapter {
    private final ResponseReader reader;
    private final boolean encrypted;

    /**
     * @param encrypted whether the bytes come decrypted, and not straight into the reader's room
     */
    Responses(ResponseReader reader, boolean encrypted) {
      this.reader = reader;
      this.encrypted = encrypted;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object received) throws IOException {
      ByteBuf bytes = (ByteBuf) received;
      try {
        if (!encrypted) {
          answer(context);
        }
        while (encrypted && bytes.isReadable()) {
          reader.copy(bytes);
          answer(context);
        }
      } finally {
        bytes.release();
      }
    }

    private void answer(ChannelHandlerContext context) throws IOException {
      ResponseReader.Frame frame = reader.next();
      if (frame == null) {
        return;
      }
      Call<?> call = pending;
      pending = null;
      if (call == null) {
        context.close();
        return;
      }
      wasAnswered |= call.api != ApiKeys.SASL_HANDSHAKE && call.api != ApiKeys.SASL_AUTHENTICATE;
      try {
        call.answered(frame);
      } catch (RuntimeException e) {
        call.completeExceptionally(e);
        context.close();
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      failPending(new IOException("The connection was closed"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      failPending(encrypted ? new SSLException(SecurityValues.reason(cause), cause) : cause);
      context.close();
    }

    private void failPending(Throwable cause) {
      if (pending != null) {
        pending.completeExceptionally(cause);
      }
    }
  }
}
