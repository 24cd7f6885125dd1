package milena.kafka.server;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotNull;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.RequestContext;
import milena.kafka.api.ServedFeatures;
import milena.kafka.api.data.FetchResult;
import milena.kafka.api.data.RecordsSlice;
import milena.log.LogSlice;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.After;
import org.scalatestplus.junit.JUnitSuite;

/** Provides embedded connections whose handlers respond when the test says so. */
abstract class ConnectionFixture extends JUnitSuite {
  static final int FRAME_BYTES_MAX = 1000;
  static final int REQUESTS_MAX = 5;
  static final long IDLE_MS = 1000;

  final AtomicLong nowNanos = new AtomicLong();

  /** Overlapping (heartbeats here) and not (list groups), answered when the test says so. */
  final Requested<HeartbeatRequestData> heartbeats = new Requested<>(true);

  final Requested<ListGroupsRequestData> lists = new Requested<>(false);
  final Requested<FindCoordinatorRequestData> finds = new Requested<>(true);
  final ServerContext server =
      ServerContext.of(
          new ServerConfigs(List.of())
              .requests(FRAME_BYTES_MAX, 500, REQUESTS_MAX)
              .idleMs(IDLE_MS)
              .build(),
          new ApiRegistry(
                  Map.of(
                      ApiKeys.HEARTBEAT,
                      heartbeats,
                      ApiKeys.LIST_GROUPS,
                      lists,
                      ApiKeys.FIND_COORDINATOR,
                      finds))
              .withApiVersions(() -> ServedFeatures.of(ClusterImage.EMPTY.withLastSequence(7))),
          nowNanos::get);
  private final List<EmbeddedChannel> channels = new ArrayList<>();
  final EmbeddedChannel channel = connect();

  @After
  public void everyByteIsGivenBack() {
    server.connections().end(every -> true);
    channels.forEach(EmbeddedChannel::runPendingTasks);
    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    assertEquals(0, server.budget().takenBytes());
  }

  static FetchResult responseOf(LogSlice slice) {
    FetchResult response = new FetchResult();
    response
        .responses()
        .add(
            new FetchableTopicResponse()
                .setPartitions(List.of(new PartitionData().setRecords(new RecordsSlice(slice)))));
    return response;
  }

  EmbeddedChannel connect() {
    return connect(new EmbeddedChannel(false, false));
  }

  EmbeddedChannel connect(EmbeddedChannel made) {
    try {
      made.register();
      made.freezeTime();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
    ClientConnection.on(made, "PLAINTEXT", server);
    made.pipeline().fireChannelActive();
    channels.add(made);
    return made;
  }

  void heartbeat(int correlationId) {
    channel.writeInbound(
        Frames.request(ApiKeys.HEARTBEAT, 4, correlationId, new HeartbeatRequestData()));
  }

  void list(int correlationId) {
    channel.writeInbound(
        Frames.request(ApiKeys.LIST_GROUPS, 4, correlationId, new ListGroupsRequestData()));
  }

  List<Integer> heartbeatsResponded() {
    return heartbeatsResponded(channel);
  }

  static List<Integer> heartbeatsResponded(EmbeddedChannel on) {
    List<Integer> ids = new ArrayList<>();
    ByteBuf out;
    while ((out = on.readOutbound()) != null) {
      if (out.isReadable()) {
        ids.add(
            Frames.respond(out, ApiKeys.HEARTBEAT, 4, new HeartbeatResponseData()).correlationId());
      }
      out.release();
    }
    return ids;
  }

  /** Keeps what it is asked until the test answers. */
  final class Requested<Q extends ApiMessage> implements ApiHandler<Q> {
    final ArrayDeque<CompletableFuture<ApiMessage>> requested = new ArrayDeque<>();
    final List<RequestContext> contexts = new ArrayList<>();
    boolean responsesFirst;
    private final boolean overlaps;
    RuntimeException throwing;
    boolean cannotCancel;
    boolean endsWithClient;

    Requested(boolean overlaps) {
      this.overlaps = overlaps;
    }

    void respond(int index, ApiMessage response) {
      List.copyOf(requested).get(index).complete(response);
      channel.runPendingTasks();
    }

    void fail(int index, Throwable failure) {
      List.copyOf(requested).get(index).completeExceptionally(failure);
      channel.runPendingTasks();
    }

    @Override
    public boolean overlaps() {
      return overlaps;
    }

    @Override
    public boolean endsWithClient() {
      return endsWithClient;
    }

    @Override
    public CompletionStage<? extends ApiMessage> handle(RequestContext context, Q request) {
      if (throwing != null) {
        throw throwing;
      }
      CompletableFuture<ApiMessage> response =
          cannotCancel ? new Uncancellable() : new CompletableFuture<>();
      requested.add(response);
      contexts.add(context);
      if (responsesFirst) {
        context.body().respondToFirst();
      }
      return response;
    }
  }

  /** As when its answer has come on another thread, and is about to be told. */
  private static final class Uncancellable extends CompletableFuture<ApiMessage> {
    @Override
    public boolean cancel(boolean mayInterrupt) {
      return false;
    }
  }

  static final class Slice implements LogSlice {
    private final FileChannel file;
    private final int bytes;
    int closed;

    Slice() {
      this(null, 1);
    }

    Slice(FileChannel file, int bytes) {
      this.file = file;
      this.bytes = bytes;
    }

    @Override
    public FileChannel channel() {
      assertNotNull("Nobody is to read it", file);
      return file;
    }

    @Override
    public long position() {
      return 0;
    }

    @Override
    public int sizeInBytes() {
      return bytes;
    }

    @Override
    public long nextOffset() {
      return 1;
    }

    @Override
    public void load() {}

    @Override
    public void close() {
      closed++;
    }
  }
}
