package milena.kafka.server;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import milena.kafka.api.data.FetchResult;
import milena.kafka.server.wire.FileCountingEstimator;
import milena.kafka.server.wire.ResponseEncoder;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.Test;

/** Tests what happens to requests, buffers and files when a connection closes or idles. */
public class ConnectionCleanupTest extends ConnectionFixture {
  @Test
  public void retainedBytesOutliveTheResponse() {
    heartbeat(1);
    heartbeats.contexts.get(0).body().retain();
    heartbeats.respond(0, new HeartbeatResponseData());
    heartbeatsResponded();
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
    assertEquals(0, lists.requested.size());
    heartbeats.respond(0, new HeartbeatResponseData());
    assertEquals(1, heartbeats.requested.size());
    lists.respond(0, new ListGroupsResponseData());
    assertEquals(2, heartbeats.requested.size());
  }

  @Test
  public void dropsReadOnlyRequestsOfADisconnectedClient() {
    lists.endsWithClient = true;
    list(1);
    list(2);
    heartbeat(3);
    channel.close();
    assertTrue(lists.requested.peek().isCancelled());
    assertEquals(1, lists.requested.size());
    assertEquals(1, heartbeats.requested.size());
  }

  @Test
  public void dropsUnfinishedRequestsSomeTimeAfterTheirClientIsGone() {
    heartbeat(1);
    channel.pipeline().close(); // the channel's own close() would cancel what is scheduled
    channel.runPendingTasks();
    pass(channel, 25_000);
    assertFalse(heartbeats.requested.peek().isCancelled());
    pass(channel, 5_000);
    assertTrue(heartbeats.requested.peek().isCancelled());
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
    heartbeats.requested.peek().complete(new HeartbeatResponseData());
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
    heartbeats.respond(0, responseOf(slice));
    assertEquals(1, slice.closed);
  }

  @Test
  public void closesTheFilesOfAResponseThatWaitedAsTheConnectionClosed() {
    heartbeat(1);
    heartbeat(2);
    Slice slice = new Slice();
    heartbeats.respond(1, responseOf(slice));
    channel.close();
    assertEquals(1, slice.closed);
  }

  @Test
  public void closesTheConnectionWithoutMemoryForAResponse() {
    heartbeat(1);
    channel.config().setAllocator(new Exhausted());
    Slice slice = new Slice();
    heartbeats.respond(0, responseOf(slice));
    assertFalse(channel.isOpen());
    assertEquals(1, slice.closed);
  }

  @Test
  public void aResponseOfManyShortRangesKeepsFewOfThemInMemory() throws IOException {
    Path path = Files.createTempFile("records", null);
    Files.write(path, new byte[ResponseEncoder.COPIED_BYTES_MAX]);
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.DELETE_ON_CLOSE)) {
      FetchResult response = new FetchResult();
      List<Slice> slices = new ArrayList<>();
      for (int i = 1; i <= 800; i++) {
        slices.add(new Slice(file, 64 * i));
        response.responses().addAll(responseOf(slices.get(i - 1)).responses());
      }
      int memory =
          ResponseEncoder.write(
              channel, channel.alloc(), ApiKeys.FETCH, (short) 17, 1, response, Long.MAX_VALUE);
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
}
