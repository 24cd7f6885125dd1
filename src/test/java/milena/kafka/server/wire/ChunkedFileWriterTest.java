package milena.kafka.server.wire;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import milena.log.LogSlice;
import milena.testing.SeedRule;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class ChunkedFileWriterTest extends JUnitSuite {
  private static final int BYTES = 3 * ChunkedFileWriter.PIECE_BYTES + 100;

  @Rule public final TemporaryFolder files = new TemporaryFolder();
  @Rule public final SeedRule seeds = new SeedRule();

  private final SlowClient client = new SlowClient();
  private final EmbeddedChannel channel = new EmbeddedChannel(client);

  @Before
  public void connect() {
    channel.config().setMessageSizeEstimator(FileCountingEstimator.INSTANCE);
    channel.pipeline().addLast(new ChunkedFileWriter(true));
  }

  private Slice slice(byte[] content) throws IOException {
    Path file = files.newFile().toPath();
    Files.write(file, content);
    return new Slice(FileChannel.open(file));
  }

  private void send(Slice slice) {
    channel.write(Unpooled.copiedBuffer(new byte[] {1}), channel.voidPromise());
    channel.write(new SliceRegion(slice), channel.voidPromise());
    channel.write(Unpooled.copiedBuffer(new byte[] {2}), channel.voidPromise());
    channel.flush();
  }

  @Test
  public void aSlowClientCostsOnePieceOfMemory() throws IOException {
    Random random = seeds.random();
    byte[] content = new byte[BYTES];
    random.nextBytes(content);
    Slice slice = slice(content);
    send(slice);
    assertFalse("later requests wait", channel.isWritable());
    while (!slice.isClosed) {
      assertTrue(client.unreadBytes() <= 1 + ChunkedFileWriter.PIECE_BYTES);
      client.read();
      channel.runPendingTasks();
    }
    assertTrue(channel.isWritable());
    client.read();
    byte[] received = new byte[BYTES + 2];
    client.received.readBytes(received);
    assertEquals(1, received[0]);
    assertArrayEquals(content, Arrays.copyOfRange(received, 1, BYTES + 1));
    assertEquals(2, received[BYTES + 1]);
  }

  @Test
  public void letsTheLoopServeOthersBetweenTwoPieces() throws IOException {
    channel.freezeTime();
    send(slice(new byte[BYTES]));
    for (int piece = 2; piece <= 3; piece++) {
      client.read();
      assertEquals(0, client.unreadBytes());
      channel.runPendingTasks();
      assertEquals(ChunkedFileWriter.PIECE_BYTES, client.unreadBytes());
    }
  }

  @Test
  public void sendsMoreAtOnceOnABusyLoop() throws IOException {
    channel.freezeTime();
    send(slice(new byte[BYTES]));
    client.read();
    channel.advanceTimeBy(4, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
    client.read();
    assertEquals(ChunkedFileWriter.PIECE_BYTES, client.unreadBytes());
    channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
    client.read();
    assertEquals("its turn is over", 0, client.unreadBytes());
  }

  @Test
  public void closesTheConnectionWhenTheFileIsTooShort() throws IOException {
    Slice slice = slice(new byte[1]);
    send(slice);
    assertFalse(channel.isOpen());
    assertEquals("nothing follows the gap", 1, client.unreadBytes());
    assertTrue(slice.isClosed);
    Assert.assertThrows(EOFException.class, channel::checkException);
  }

  @Test
  public void closesTheFileWhenTheClientGoes() throws IOException {
    Slice slice = slice(new byte[BYTES]);
    send(slice);
    assertFalse(slice.isClosed);
    channel.close();
    assertTrue(slice.isClosed);
  }

  @Test
  public void keepsTheFileOpenWhileTheKernelSendsAPiece() throws IOException {
    EmbeddedChannel plain = new EmbeddedChannel(new ChunkedFileWriter(false));
    plain.freezeTime();
    Slice slice = slice(new byte[4 * BYTES]);
    plain.writeAndFlush(new SliceRegion(slice), plain.voidPromise());
    plain.close();
    long sentBytes = 0;
    for (SliceRegion piece = plain.readOutbound(); piece != null; piece = plain.readOutbound()) {
      assertFalse(slice.isClosed);
      assertEquals(sentBytes, piece.position());
      sentBytes += piece.count();
      piece.release();
    }
    assertTrue(slice.isClosed);
  }

  /** Takes bytes only when it is told to. */
  private static final class SlowClient extends ChannelOutboundHandlerAdapter {
    private final ArrayDeque<ByteBuf> unread = new ArrayDeque<>();
    private final ArrayDeque<ChannelPromise> promises = new ArrayDeque<>();
    final ByteBuf received = Unpooled.buffer();

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      unread.add((ByteBuf) message);
      promises.add(promise);
    }

    int unreadBytes() {
      return unread.stream().mapToInt(ByteBuf::readableBytes).sum();
    }

    void read() {
      for (int left = unread.size(); left > 0; left--) {
        ByteBuf bytes = unread.poll();
        received.writeBytes(bytes);
        bytes.release();
        promises.poll().trySuccess();
      }
    }
  }

  private static final class Slice implements LogSlice {
    private final FileChannel file;
    boolean isClosed;

    Slice(FileChannel file) {
      this.file = file;
    }

    @Override
    public FileChannel channel() {
      return file;
    }

    @Override
    public long position() {
      return 0;
    }

    @Override
    public int sizeInBytes() {
      return BYTES;
    }

    @Override
    public long nextOffset() {
      return 0;
    }

    @Override
    public void load() {}

    @Override
    public void close() {
      isClosed = true;
    }
  }
}
