package milena.simulation.disk;

import static org.junit.Assert.assertEquals;

import java.nio.ByteBuffer;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class MemoryFileTest extends JUnitSuite {
  /** A journal replay does this, and no real disk loses such bytes in a power loss. */
  @Test
  public void fsyncedBytesStayDurableIfTheyAreOverwrittenWithTheSameBytes() {
    MemoryFile file = new MemoryFile(1);
    file.write(ByteBuffer.wrap(new byte[] {1, 2}), 0, 2);
    file.fsync();

    file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), 0, 3);
    assertEquals(2, file.flushedSize());

    file.write(ByteBuffer.wrap(new byte[] {9}), 1, 1);
    assertEquals(1, file.flushedSize());
  }
}
