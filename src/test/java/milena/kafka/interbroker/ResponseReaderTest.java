package milena.kafka.interbroker;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotNull;
import static org.junit.Assert.assertNotSame;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertSame;
import static org.junit.Assert.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Random;
import milena.testing.SeedRule;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ResponseReaderTest extends JUnitSuite {
  @Rule public final SeedRule seeds = new SeedRule();

  private final ResponseReader reader = new ResponseReader();

  @Test
  public void readsResponsesOfAnySizeHoweverTheyAreCut() throws IOException {
    Random random = seeds.random();
    for (int size : new int[] {0, 1, 3, 65_531, 65_532, 65_533, 65_536, 1_000_000}) {
      byte[] response = new byte[size];
      random.nextBytes(response);
      ResponseReader.Frame frame = feed(framed(response), 1 + random.nextInt(size + 1));
      byte[] read = new byte[frame.bytes().remaining()];
      frame.bytes().get(read);
      assertArrayEquals(response, read);
      assertTrue(frame.bytes().isDirect()); // written to a log without another copy
      if (random.nextBoolean()) {
        frame.memory().release();
      }
    }
  }

  @Test
  public void reusesMemoryOnlyAfterItsRelease() throws IOException {
    ResponseReader.Frame first = feed(framed(new byte[] {1}), 1);
    ResponseReader.Frame second = feed(framed(new byte[] {2}), 5);
    assertEquals(1, first.bytes().get(0));
    assertEquals(2, second.bytes().get(0));
    first.memory().release();
    ResponseReader.Frame third = feed(framed(new byte[] {3}), 5);
    assertEquals(3, first.bytes().get(0)); // the same memory
    assertEquals(2, second.bytes().get(0));
    assertEquals(3, third.bytes().get(0));
  }

  @Test
  public void rejectsInvalidLengths() {
    Assert.assertThrows(IOException.class, () -> feed(Unpooled.buffer().writeInt(-1), 4));
  }

  @Test
  public void rejectsBytesBeyondTheResponse() {
    ByteBuf two = Unpooled.wrappedBuffer(framed(new byte[] {1}), framed(new byte[] {2}));
    Assert.assertThrows(IOException.class, () -> feed(two, 10));
  }

  @Test
  public void aLengthAloneAllocatesNothing() throws IOException {
    ByteBuf room = reader.room();
    room.writeInt(1 << 30);
    assertNull(reader.next());
    assertSame(room, reader.room());
    room.writeZero(room.writableBytes());
    assertNull(reader.next());
    assertNotSame(room, reader.room());
    assertEquals(2 * room.capacity(), reader.room().capacity());
  }

  /** Gives the bytes to the reader, so many at a time, and expects one answer at their end. */
  private ResponseReader.Frame feed(ByteBuf bytes, int atATime) throws IOException {
    ResponseReader.Frame frame = null;
    while (bytes.isReadable()) {
      assertNull(frame);
      ByteBuf room = reader.room();
      int count = Math.min(Math.min(room.writableBytes(), atATime), bytes.readableBytes());
      room.writeBytes(bytes, count);
      frame = reader.next();
    }
    assertNotNull(frame);
    return frame;
  }

  private static ByteBuf framed(byte[] response) {
    return Unpooled.wrappedBuffer(
        ByteBuffer.allocate(Integer.BYTES).putInt(response.length).flip(),
        ByteBuffer.wrap(response));
  }
}
