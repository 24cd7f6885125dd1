package milena.log.disk;

import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import milena.simulation.disk.MemoryDisk;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class BootMarkTest extends JUnitSuite {
  /** The controller would treat the broker's intact replicas as restored from a backup. */
  @Test
  public void aRecreatedMarkDoesNotLookLikeACopyAfterACrashOrAPowerLoss() throws IOException {
    boolean isInterrupted = true;
    for (int writes = 0; isInterrupted; writes++) {
      MemoryDisk disk = new MemoryDisk();
      Path directory = Files.createDirectory(disk.getPath("data"));
      BootMark.replace(directory);
      BootMark.remove(directory);
      disk.sync();

      disk.freezeAfter(writes);
      try {
        BootMark.replace(directory);
        isInterrupted = false;
      } catch (IOException crash) {
        assertTrue(disk.isFrozen());
      }
      assertNotEquals("crash at write " + writes, BootMark.Found.COPY, BootMark.find(directory));

      disk.unfreeze();
      try (FileChannel entries = FileChannel.open(directory)) {
        entries.force(true); // the file names reach the disk, but not the contents
      }
      disk.losePower(MemoryDisk.LOSE_ALL_UNFLUSHED);
      assertNotEquals(
          "power loss at write " + writes, BootMark.Found.COPY, BootMark.find(directory));
    }
  }
}
