package milena.kafka.interbroker;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Stream;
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

/**
 * Sends requests to a broker in order, each after the response to the previous one. A failure
 * closes the connection and fails all its requests. Thread-safe.
 */
final class BrokerConnection implements FetcherConnection {
  /** The first version with the follower's broker epoch and directory; every Milena serves it. */
  private static final short FETCH_VERSION = 17;

  private final ChannelFuture connecting;
  private final String clientId;
  private final int timeoutMs;
  private final AtomicInteger correlationIds = new AtomicInteger();

  /** The unfinished calls, of which the first is in progress; used on the event loop. */
  private final Queue<Call<?>> calls = new ArrayDeque<>();

  /** Counts those calls for other threads, including the ones on their way to the event loop. */
  private final AtomicInteger load = new AtomicInteger();

  private volatile boolean isClosed;
  private volatile Runnable progress = () -> {};

  /** Null if the broker needs no authentication. */
  private final ConnectionLogin login;

  /** The request that awaits its response, or null; used on the event loop. */
  private Call<?> pending;

  /** Whether the broker has responded to a request after authentication; used on the event loop. */
  private boolean hadResponse;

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
                        tls -> channel.pipeline().addLast(new AbortableTls(tls, blocking)));
                    channel.pipeline().addLast(new Responses(reader, encrypted));
                  }
                })
            .connect(endpoint.host(), endpoint.port());
  }

  @Override
  public CompletionStage<Response> fetch(FetchRequestData request, Runnable onBytes) {
    progress = onBytes;
    return send(
        new Call<>(
            request,
            FETCH_VERSION,
            (response, memory) ->
                new Response(new FetchResponseData(response, FETCH_VERSION), memory)));
  }

  /** Sends a request whose response holds no records, unless it is cancelled before its turn. */
  CompletableFuture<ApiMessage> send(ApiMessage request, short version) {
    return send(callWithoutRecords(request, version));
  }

  private Call<ApiMessage> callWithoutRecords(ApiMessage request, short version) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    return new Call<>(
        request,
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
    write(call);
    return call;
  }

  /** Runs the action when the connection ends before the broker has served any request. */
  void ifNoResponse(Runnable action) {
    connecting
        .channel()
        .closeFuture()
        .addListener(
            closed -> {
              if (!hadResponse) {
                action.run();
              }
            });
  }

  /** Whether it can carry another request: it is open, or still connecting. */
  boolean isUsable() {
    return !isClosed && (!connecting.isDone() || connecting.channel().isActive());
  }

  int load() {
    return load.get();
  }

  private <R> Call<R> send(Call<R> call) {
    load.incrementAndGet();
    connecting.addListener(
        connected -> {
          if (!connecting.isSuccess()) {
            call.completeExceptionally(connecting.cause());
            return;
          }
          calls.add(call);
          if (calls.size() == 1) {
            sendNext();
          }
        });
    return call;
  }

  private void removeFirst() {
    calls.remove();
    load.decrementAndGet();
  }

  private void sendNext() {
    while (!calls.isEmpty() && calls.peek().isCancelled()) {
      removeFirst();
    }
    Call<?> call = calls.peek();
    if (call == null) {
      return;
    }
    if (login == null) {
      write(call);
      return;
    }
    login
        .ready()
        .whenComplete(
            (ready, failure) -> {
              if (failure == null) {
                write(call);
              } else {
                connecting
                    .channel()
                    .eventLoop()
                    .execute(() -> fail(Errors.maybeUnwrapException(failure)));
              }
            });
  }

  private void write(Call<?> call) {
    Channel channel = connecting.channel();
    if (!channel.eventLoop().inEventLoop()) {
      channel.eventLoop().execute(() -> write(call)); // after a step of the login
      return;
    }
    pending = call;
    ByteBuffer body = call.body;
    ByteBuf framed = channel.alloc().directBuffer(Integer.BYTES + body.remaining());
    channel
        .writeAndFlush(framed.writeInt(body.remaining()).writeBytes(body))
        .addListener(
            written -> {
              if (!written.isSuccess()) {
                fail(written.cause());
              }
            });
    var deadline =
        channel
            .eventLoop()
            .schedule(
                () -> fail(new IOException("No response in " + timeoutMs + " ms")),
                timeoutMs,
                TimeUnit.MILLISECONDS);
    call.whenComplete((response, failure) -> deadline.cancel(false));
  }

  private void fail(Throwable cause) {
    List<Call<?>> failed = Stream.concat(calls.stream(), Stream.ofNullable(pending)).toList();
    calls.clear();
    pending = null;
    close();
    failed.forEach(call -> call.completeExceptionally(cause));
  }

  @Override
  public void close() {
    isClosed = true;
    connecting.channel().close();
  }

  /** A request of any API that awaits its response. */
  private final class Call<R> extends CompletableFuture<R> {
    private final int correlationId = correlationIds.incrementAndGet();
    private final ApiKeys api;
    private final short version;
    private final ByteBuffer body;
    private final BiFunction<Readable, ResponseMemory, R> parser;

    Call(ApiMessage request, short version, BiFunction<Readable, ResponseMemory, R> parser) {
      this.api = ApiKeys.forId(request.apiKey());
      this.version = version;
      this.parser = parser;
      RequestHeader header = new RequestHeader(api, version, clientId, correlationId);
      this.body = RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
    }

    void onResponse(ResponseReader.Frame frame) throws IOException {
      int received =
          ResponseHeader.parse(frame.bytes(), api.responseHeaderVersion(version)).correlationId();
      if (received != correlationId) {
        throw new IOException(
            "The response has correlation id " + received + " instead of " + correlationId);
      }
      R response = parser.apply(new ByteBufferAccessor(frame.bytes()), frame.memory());
      pending = null;
      if (calls.peek() == this) { // otherwise, a step of the authentication
        hadResponse = true;
        removeFirst();
        sendNext();
      }
      complete(response);
    }
  }

  /**
   * Ends an unfinished handshake without an alert, which the broker would count as a failed
   * authentication.
   */
  private static final class AbortableTls extends SslHandler {
    AbortableTls(SSLEngine engine, Executor blocking) {
      super(engine, blocking);
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
      if (handshakeFuture().isDone()) {
        super.close(context, promise);
      } else {
        context.close(promise);
      }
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
        if (pending != null && pending.api == ApiKeys.FETCH) {
          progress.run(); // a login's bytes would end the time for which the leader may hold it
        }
        if (!encrypted) {
          onBytes();
        }
        while (encrypted && bytes.isReadable()) {
          reader.copy(bytes);
          onBytes();
        }
      } finally {
        bytes.release();
      }
    }

    private void onBytes() throws IOException {
      ResponseReader.Frame frame = reader.next();
      if (frame == null) {
        return;
      }
      try {
        if (pending == null) {
          throw new IOException("The broker sent a response without a request");
        }
        pending.onResponse(frame);
      } catch (IOException | RuntimeException e) {
        fail(e);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      fail(new IOException("The connection was closed"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      fail(encrypted ? new SSLException(SecurityValues.reason(cause), cause) : cause);
    }
  }
}
