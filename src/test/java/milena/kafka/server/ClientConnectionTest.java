package milena.kafka.server;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotNull;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.ConnectionClosing;
import milena.kafka.api.RequestContext;
import milena.kafka.api.ServedFeatures;
import milena.kafka.api.data.FetchResult;
import milena.kafka.api.data.RecordsSlice;
import milena.kafka.server.wire.FileCountingEstimator;
import milena.kafka.server.wire.FrameReader;
import milena.kafka.server.wire.ResponseEncoder;
import milena.log.LogSlice;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ClientConnectionTest extends JUnitSuite {
  private static final int FRAME_BYTES_MAX = 1000;
  private static final int REQUESTS_MAX = 5;
  private static final long IDLE_MS = 1000;

  private final AtomicLong nowNanos = new AtomicLong();

  /** Overlapping (heartbeats here) and not (list groups), answered when the test says so. */
  private final Asked<HeartbeatRequestData> heartbeats = new Asked<>(true);

  private final Asked<ListGroupsRequestData> lists = new Asked<>(false);
  private final Asked<FindCoordinatorRequestData> finds = new Asked<>(true);
  private final ServerContext server =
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
  private final EmbeddedChannel channel = connect();

  @After
  public void everyByteIsGivenBack() {
    server.connections().end(every -> true);
    channels.forEach(EmbeddedChannel::runPendingTasks);
    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    assertEquals(0, server.budget().takenBytes());
  }

  @Test
  public void answersKeepTheOrderOfRequests() {
    heartbeat(1);
    heartbeat(2);
    heartbeat(3);
    heartbeats.answer(2, new HeartbeatResponseData());
    heartbeats.answer(1, new HeartbeatResponseData());
    assertNull(channel.readOutbound());
    heartbeats.answer(0, new HeartbeatResponseData());
    assertEquals(List.of(1, 2, 3), heartbeatsAnswered());
  }

  @Test
  public void batchesResponses() {
    int[] flushes = new int[1];
    channel
        .pipeline()
        .addFirst(
            new ChannelOutboundHandlerAdapter() {
              @Override
              public void flush(ChannelHandlerContext context) {
                flushes[0]++;
                context.flush();
              }
            });
    heartbeat(1);
    heartbeat(2);
    heartbeats.asked.forEach(answer -> answer.complete(new HeartbeatResponseData()));
    assertEquals(0, flushes[0]);
    channel.runPendingTasks();
    assertEquals(List.of(1, 2), heartbeatsAnswered());
    assertEquals(1, flushes[0]);
  }

  @Test
  public void aRequestMayHoldTheNextBackThoughTheirApiOverlaps() {
    heartbeats.answersFirst = true;
    heartbeat(1);
    heartbeats.answersFirst = false;
    heartbeat(2);
    heartbeat(3);
    assertEquals(1, heartbeats.asked.size());
    heartbeats.answer(0, new HeartbeatResponseData());
    assertEquals(3, heartbeats.asked.size());
  }

  @Test
  public void aRequestThatMayNotOverlapWaitsForAllEarlierOnes() {
    heartbeat(1);
    list(2);
    heartbeat(3);
    assertEquals(1, heartbeats.asked.size());
    assertEquals(0, lists.asked.size());
    heartbeats.answer(0, new HeartbeatResponseData());
    assertEquals(1, lists.asked.size());
    assertEquals(1, heartbeats.asked.size());
    lists.answer(0, new ListGroupsResponseData());
    assertEquals(2, heartbeats.asked.size());
  }

  @Test
  public void aFrameMayComeInPieces() {
    ByteBuf frame = Frames.request(ApiKeys.HEARTBEAT, 4, 9, new HeartbeatRequestData());
    while (frame.isReadable()) {
      channel.writeInbound(frame.readBytes(1));
    }
    frame.release();
    heartbeats.answer(0, new HeartbeatResponseData());
    assertEquals(List.of(9), heartbeatsAnswered());
  }

  @Test
  public void pausesReadingAtTheLimitOfRequests() {
    for (int i = 0; i < REQUESTS_MAX; i++) {
      assertTrue(channel.config().isAutoRead());
      heartbeat(i);
    }
    assertFalse(channel.config().isAutoRead());
    heartbeats.answer(0, new HeartbeatResponseData());
    assertTrue(channel.config().isAutoRead());
  }

  @Test
  public void pausesReadingWhenTheBudgetIsExhausted() {
    EmbeddedChannel other = connect();
    for (int i = 0; server.budget().takenBytes() < 500; i++) {
      ByteBuf large =
          Frames.request(
              ApiKeys.HEARTBEAT, 4, i, new HeartbeatRequestData().setGroupId("g".repeat(200)));
      channel.writeInbound(large);
    }
    assertFalse(channel.config().isAutoRead());
    other.writeInbound(Frames.request(ApiKeys.LIST_GROUPS, 4, 1, new ListGroupsRequestData()));
    assertFalse(other.config().isAutoRead());
    while (!heartbeats.asked.isEmpty()) {
      heartbeats.answer(0, new HeartbeatResponseData());
      heartbeats.asked.remove();
    }
    channel.runPendingTasks();
    other.runPendingTasks();
    assertTrue(channel.config().isAutoRead());
    assertTrue(other.config().isAutoRead());
    other.finishAndReleaseAll();
  }

  @Test
  public void completesAPartialRequestBeyondTheBudget() {
    ByteBuf frame = Frames.request(ApiKeys.HEARTBEAT, 4, 9, new HeartbeatRequestData());
    server.budget().take(500);
    channel.writeInbound(frame.readBytes(10));
    assertTrue(channel.config().isAutoRead());
    channel.writeInbound(frame.readBytes(frame.readableBytes()));
    assertFalse(channel.config().isAutoRead());
    frame.release();
    server.budget().give(500);
    channel.runPendingTasks();
    assertTrue(channel.config().isAutoRead());
  }

  @Test
  public void completesOnePartialRequestAtATimeWithoutBudget() {
    EmbeddedChannel other = connect();
    ByteBuf first = Frames.request(ApiKeys.HEARTBEAT, 4, 1, new HeartbeatRequestData());
    ByteBuf second = Frames.request(ApiKeys.HEARTBEAT, 4, 2, new HeartbeatRequestData());
    server.budget().take(500);
    channel.writeInbound(first.readBytes(10));
    other.writeInbound(second.readBytes(10));
    assertTrue(channel.config().isAutoRead());
    assertFalse("One at a time", other.config().isAutoRead());
    channel.writeInbound(first.readBytes(first.readableBytes()));
    other.runPendingTasks();
    assertTrue(other.config().isAutoRead());
    other.finishAndReleaseAll();
    EmbeddedChannel third = connect();
    second.readerIndex(0);
    third.writeInbound(second.readBytes(10));
    assertTrue("Nor does one that has gone stand in the way", third.config().isAutoRead());
    third.finishAndReleaseAll();
    first.release();
    second.release();
    server.budget().give(500);
  }

  @Test
  public void aClientThatDoesNotReadIsNotServed() {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    channel.runPendingTasks();
    heartbeat(1);
    assertEquals(0, heartbeats.asked.size());
    assertFalse(channel.config().isAutoRead());
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
    channel.runPendingTasks();
    assertEquals(1, heartbeats.asked.size());
    assertTrue(channel.config().isAutoRead());
  }

  @Test
  public void aFrameThatIsTooLargeClosesTheConnection() {
    channel.writeInbound(Unpooled.buffer().writeInt(FRAME_BYTES_MAX + 1));
    assertFalse(channel.isOpen());
  }

  @Test
  public void aNegativeLengthClosesTheConnection() {
    channel.writeInbound(Unpooled.buffer().writeInt(-1));
    assertFalse(channel.isOpen());
  }

  @Test
  public void malformedBytesCloseTheConnection() {
    channel.writeInbound(Frames.frame(new byte[] {0, 12, 0, 4, 0, 0, 0, 1, 99, 99, 3, 1}));
    assertFalse(channel.isOpen());
  }

  @Test
  public void logsTheProtocolOfAClientOnTheWrongPort() {
    assertTrue(faultOf(0x16, 3, 1, 2).startsWith("it speaks TLS"));
    assertTrue(faultOf('G', 'E', 'T', ' ').startsWith("it speaks HTTP"));
    assertEquals(
        "its request has 1001 bytes, but socket.request.max.bytes is 1000", faultOf(0, 0, 3, 0xe9));
  }

  private String faultOf(int... bytes) {
    ByteBuf sent = Unpooled.buffer();
    for (int each : bytes) {
      sent.writeByte(each);
    }
    FrameReader reader =
        new FrameReader(sent.alloc(), FRAME_BYTES_MAX, server.budget(), server.nanos());
    return Assert.assertThrows(
            FrameReader.BadFrameLength.class, () -> reader.read(sent, (buffer, index, size) -> {}))
        .getMessage();
  }

  @Test
  public void connectionsWaitWhileNoneCanBeAccepted() {
    EmbeddedChannel listener = new EmbeddedChannel(new Acceptor(server, "PLAINTEXT"));
    listener.pipeline().fireExceptionCaught(new IOException("Too many open files"));
    assertFalse(listener.config().isAutoRead());
    listener.advanceTimeBy(1, TimeUnit.SECONDS);
    listener.runScheduledPendingTasks();
    assertTrue(listener.config().isAutoRead());
  }

  @Test
  public void anEmptyFrameClosesTheConnection() {
    channel.writeInbound(Frames.frame(new byte[0]));
    assertFalse(channel.isOpen());
  }

  @Test
  public void anApiThatIsNotServedClosesTheConnection() {
    channel.writeInbound(Frames.frame(new byte[] {0x7f, 12, 0, 4, 0, 0, 0, 1, 0, 0, 3, 1}));
    assertFalse(channel.isOpen());
  }

  @Test
  public void answersEarlierRequestsBeforeClosingForMalformedBytes() {
    heartbeat(1);
    channel.writeInbound(Frames.frame(new byte[3]));
    heartbeat(2);
    assertTrue(channel.isOpen());
    heartbeats.answer(0, new HeartbeatResponseData());
    assertEquals(List.of(1), heartbeatsAnswered());
    assertFalse(channel.isOpen());
    assertEquals(1, heartbeats.asked.size());
  }

  @Test
  public void anUnknownVersionOfApiVersionsIsAnsweredInVersionZero() {
    byte[] frame = {0, 18, 0, 99, 0, 0, 0, 5, 0, 1, 'x', 0, 42, 42, 42};
    channel.writeInbound(Frames.frame(frame));
    ByteBuf out = channel.readOutbound();
    var answer = Frames.answer(out, ApiKeys.API_VERSIONS, 0, new ApiVersionsResponseData());
    out.release();
    assertEquals(5, answer.correlationId());
    assertEquals(Errors.UNSUPPORTED_VERSION.code(), answer.message().errorCode());
    assertEquals(4, answer.message().apiKeys().size());
    assertTrue(channel.isOpen());
  }

  @Test
  public void apiVersionsListsAllHandlersAndFeatures() {
    channel.writeInbound(
        Frames.request(
            ApiKeys.API_VERSIONS,
            4,
            6,
            new ApiVersionsRequestData()
                .setClientSoftwareName("a-client")
                .setClientSoftwareVersion("1.0")));
    ByteBuf out = channel.readOutbound();
    var answer = Frames.answer(out, ApiKeys.API_VERSIONS, 4, new ApiVersionsResponseData());
    out.release();
    assertEquals(Errors.NONE.code(), answer.message().errorCode());
    assertEquals(4, answer.message().apiKeys().find(ApiKeys.HEARTBEAT.id).maxVersion());
    assertEquals(5, answer.message().apiKeys().find(ApiKeys.API_VERSIONS.id).maxVersion());
    assertEquals(7, answer.message().finalizedFeaturesEpoch());
    assertEquals(
        30, answer.message().finalizedFeatures().find("metadata.version").maxVersionLevel());
  }

  @Test
  public void aFailureBecomesTheApisErrorResponse() {
    heartbeat(1);
    heartbeats.fail(0, new NotControllerException("elsewhere"));
    ByteBuf out = channel.readOutbound();
    var answer = Frames.answer(out, ApiKeys.HEARTBEAT, 4, new HeartbeatResponseData());
    out.release();
    assertEquals(Errors.NOT_CONTROLLER.code(), answer.message().errorCode());
  }

  /** Its reason is for the log: clients learn nothing of classes, paths or values. */
  @Test
  public void aHandlerThatThrowsIsAnErrorResponseToo() {
    finds.throwing = new IllegalStateException("a bug");
    channel.writeInbound(
        Frames.request(ApiKeys.FIND_COORDINATOR, 3, 1, new FindCoordinatorRequestData()));
    ByteBuf out = channel.readOutbound();
    var answer = Frames.answer(out, ApiKeys.FIND_COORDINATOR, 3, new FindCoordinatorResponseData());
    out.release();
    Errors error = Errors.UNKNOWN_SERVER_ERROR;
    assertEquals(error.code(), answer.message().errorCode());
    assertEquals(error.message(), answer.message().errorMessage());
  }

  @Test
  public void aHandlerMayCloseTheConnection() {
    heartbeat(1);
    heartbeats.fail(0, new ConnectionClosing("that was that"));
    assertFalse(channel.isOpen());
  }

  @Test
  public void aRequestWithoutAResponseSendsNothing() {
    heartbeat(1);
    heartbeats.answer(0, null);
    assertNull(channel.readOutbound());
    heartbeat(2);
    heartbeats.answer(1, new HeartbeatResponseData());
    assertEquals(List.of(2), heartbeatsAnswered());
  }

  @Test
  public void retainedBytesOutliveTheResponse() {
    heartbeat(1);
    heartbeats.contexts.get(0).body().retain();
    heartbeats.answer(0, new HeartbeatResponseData());
    heartbeatsAnswered();
    assertTrue(server.budget().takenBytes() > 0);
    heartbeats.contexts.get(0).body().release();
    assertEquals(0, server.budget().takenBytes());
  }

  @Test
  public void servesRequestsInOrderAfterTheirClientIsGone() {
    heartbeat(1);
    list(2);
    heartbeat(3);
    channel.close();
    assertEquals(0, lists.asked.size());
    heartbeats.answer(0, new HeartbeatResponseData());
    assertEquals(1, heartbeats.asked.size());
    lists.answer(0, new ListGroupsResponseData());
    assertEquals(2, heartbeats.asked.size());
  }

  @Test
  public void dropsRequestsThatWouldOnlyAnswerAGoneClient() {
    lists.endsWithClient = true;
    list(1);
    list(2);
    heartbeat(3);
    channel.close();
    assertTrue(lists.asked.peek().isCancelled());
    assertEquals(1, lists.asked.size());
    assertEquals(1, heartbeats.asked.size());
  }

  @Test
  public void dropsUnfinishedRequestsSomeTimeAfterTheirClientIsGone() {
    heartbeat(1);
    channel.pipeline().close(); // the channel's own close() would cancel what is scheduled
    channel.runPendingTasks();
    pass(channel, 25_000);
    assertFalse(heartbeats.asked.peek().isCancelled());
    pass(channel, 5_000);
    assertTrue(heartbeats.asked.peek().isCancelled());
  }

  @Test
  public void aClientThatReadsSlowlyIsNotIdle() {
    int[] writable = new int[1];
    EmbeddedChannel slow =
        connect(
            new EmbeddedChannel(false, false) {
              @Override
              protected void doWrite(ChannelOutboundBuffer unsent) {
                unsent.removeBytes(writable[0]);
              }
            });
    slow.writeInbound(Frames.request(ApiKeys.HEARTBEAT, 4, 1, new HeartbeatRequestData()));
    heartbeats.asked.peek().complete(new HeartbeatResponseData());
    slow.runPendingTasks();
    writable[0] = 1;
    for (int i = 0; i < 3; i++) {
      slow.flush();
      pass(slow, IDLE_MS);
      assertTrue(slow.isOpen());
    }
    pass(slow, IDLE_MS);
    assertFalse(slow.isOpen());
  }

  private void pass(EmbeddedChannel on, long ms) {
    nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
    on.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
    on.runScheduledPendingTasks();
  }

  @Test
  public void closesTheFilesOfAResponseThatComesAsTheConnectionCloses() {
    heartbeats.cannotCancel = true;
    heartbeat(1);
    channel.close();
    Slice slice = new Slice();
    heartbeats.answer(0, answerOf(slice));
    assertEquals(1, slice.closed);
  }

  @Test
  public void closesTheFilesOfAResponseThatWaitedAsTheConnectionClosed() {
    heartbeat(1);
    heartbeat(2);
    Slice slice = new Slice();
    heartbeats.answer(1, answerOf(slice));
    channel.close();
    assertEquals(1, slice.closed);
  }

  @Test
  public void closesTheConnectionWithoutMemoryForAResponse() {
    heartbeat(1);
    channel.config().setAllocator(new Exhausted());
    Slice slice = new Slice();
    heartbeats.answer(0, answerOf(slice));
    assertFalse(channel.isOpen());
    assertEquals(1, slice.closed);
  }

  @Test
  public void aResponseOfManyShortRangesKeepsFewOfThemInMemory() throws IOException {
    Path path = Files.createTempFile("records", null);
    Files.write(path, new byte[ResponseEncoder.COPIED_BYTES_MAX]);
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.DELETE_ON_CLOSE)) {
      FetchResult answer = new FetchResult();
      List<Slice> slices = new ArrayList<>();
      for (int i = 1; i <= 800; i++) {
        slices.add(new Slice(file, 64 * i));
        answer.responses().addAll(answerOf(slices.get(i - 1)).responses());
      }
      int memory =
          ResponseEncoder.write(
              channel, channel.alloc(), ApiKeys.FETCH, (short) 17, 1, answer, Long.MAX_VALUE);
      assertTrue(memory + " bytes", memory < ResponseEncoder.COPIES_BYTES_MAX);

      channel.flush();
      long sent = 0;
      for (Object part : channel.outboundMessages()) {
        sent += FileCountingEstimator.INSTANCE.newHandle().size(part);
      }
      assertEquals(Integer.BYTES + ((ByteBuf) channel.outboundMessages().peek()).getInt(0), sent);
      channel.releaseOutbound();
      assertTrue(slices.stream().allMatch(slice -> slice.closed == 1));
    }
  }

  static FetchResult answerOf(LogSlice slice) {
    FetchResult answer = new FetchResult();
    answer
        .responses()
        .add(
            new FetchableTopicResponse()
                .setPartitions(List.of(new PartitionData().setRecords(new RecordsSlice(slice)))));
    return answer;
  }

  private EmbeddedChannel connect() {
    return connect(new EmbeddedChannel(false, false));
  }

  private EmbeddedChannel connect(EmbeddedChannel made) {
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

  private void heartbeat(int correlationId) {
    channel.writeInbound(
        Frames.request(ApiKeys.HEARTBEAT, 4, correlationId, new HeartbeatRequestData()));
  }

  private void list(int correlationId) {
    channel.writeInbound(
        Frames.request(ApiKeys.LIST_GROUPS, 4, correlationId, new ListGroupsRequestData()));
  }

  private List<Integer> heartbeatsAnswered() {
    return heartbeatsAnswered(channel);
  }

  private static List<Integer> heartbeatsAnswered(EmbeddedChannel on) {
    List<Integer> ids = new ArrayList<>();
    ByteBuf out;
    while ((out = on.readOutbound()) != null) {
      if (out.isReadable()) {
        ids.add(
            Frames.answer(out, ApiKeys.HEARTBEAT, 4, new HeartbeatResponseData()).correlationId());
      }
      out.release();
    }
    return ids;
  }

  /** Keeps what it is asked until the test answers. */
  private final class Asked<Q extends ApiMessage> implements ApiHandler<Q> {
    final ArrayDeque<CompletableFuture<ApiMessage>> asked = new ArrayDeque<>();
    final List<RequestContext> contexts = new ArrayList<>();
    boolean answersFirst;
    private final boolean overlaps;
    RuntimeException throwing;
    boolean cannotCancel;
    boolean endsWithClient;

    Asked(boolean overlaps) {
      this.overlaps = overlaps;
    }

    void answer(int index, ApiMessage response) {
      List.copyOf(asked).get(index).complete(response);
      channel.runPendingTasks();
    }

    void fail(int index, Throwable failure) {
      List.copyOf(asked).get(index).completeExceptionally(failure);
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
      CompletableFuture<ApiMessage> answer =
          cannotCancel ? new Uncancellable() : new CompletableFuture<>();
      asked.add(answer);
      contexts.add(context);
      if (answersFirst) {
        context.body().answerFirst();
      }
      return answer;
    }
  }

  /** As when its answer has come on another thread, and is about to be told. */
  private static final class Uncancellable extends CompletableFuture<ApiMessage> {
    @Override
    public boolean cancel(boolean mayInterrupt) {
      return false;
    }
  }

  private static final class Exhausted extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newHeapBuffer(int initial, int max) {
      return Unpooled.buffer(initial, max);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initial, int max) {
      throw new OutOfMemoryError("in a test");
    }

    @Override
    public boolean isDirectBufferPooled() {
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
