package milena.common;

import static org.junit.Assert.assertEquals;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class VarintsTest extends JUnitSuite {
  @Test
  public void numbersOfEveryLengthHaveKafkasBytes() {
    for (int bit = 0; bit < Long.SIZE; bit++) {
      long edge = 1L << bit;
      for (long value : new long[] {edge - 1, edge, -edge, -edge - 1}) {
        ByteBuffer kafkas = ByteBuffer.allocate(10);
        if (value == (int) value) {
          new ByteBufferAccessor(kafkas).writeVarint((int) value);
          assertEquals(value, Varints.readInt(kafkas.duplicate().flip()));
        } else {
          new ByteBufferAccessor(kafkas).writeVarlong(value);
        }
        ByteBuffer ours = ByteBuffer.allocate(10);
        Varints.write(value, ours);
        assertEquals(kafkas.flip(), ours.flip());
        assertEquals(kafkas.remaining(), Varints.sizeOf(value));
        assertEquals(value, Varints.readLong(kafkas));
      }
    }
  }

  @Test
  public void aNumberWithoutEndIsRejected() {
    byte[] eleven = {-1, -1, -1, -1, -1, -1, -1, -1, -1, -1, 0};
    Assert.assertThrows(
        IllegalArgumentException.class, () -> Varints.readLong(ByteBuffer.wrap(eleven)));
    Assert.assertThrows(
        IllegalArgumentException.class, () -> Varints.readInt(ByteBuffer.wrap(eleven, 5, 6)));
  }
}
