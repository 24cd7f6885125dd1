package milena.log.disk;

import static milena.log.disk.DiskEncryption.NO;
import static milena.log.disk.DiskEncryption.UNKNOWN;
import static milena.log.disk.DiskEncryption.YES;
import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Over a folder that is laid out as Linux shows block devices. */
public class DiskEncryptionTest extends JUnitSuite {
  private static final String LUKS = "CRYPT-LUKS2-5e3f-milena";

  /** The device 259:300, whose minor number needs more than a byte. */
  private static final long NUMBER = 0x11032c;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void aDiskIsEncryptedOnlyIfAllItsBytesPassDmCrypt() throws IOException {
    Path plain = partition(device(null));
    Path luks = device(LUKS, plain);
    assertEquals(NO, of(plain));
    assertEquals(YES, of(luks));
    assertEquals(YES, of(device("CRYPT-PLAIN-swap", plain)));
    assertEquals("encrypted above a volume", YES, of(device(LUKS, device("LVM-a", plain))));
    assertEquals("a volume on it", YES, of(device("LVM-a", luks)));
    assertEquals("a volume that was extended", NO, of(device("LVM-a", luks, plain)));
    assertEquals("a part of an array", YES, of(partition(device(null, luks, device(LUKS)))));
    assertEquals("only checksums", NO, of(device("CRYPT-INTEGRITY-data", plain)));
  }

  @Test
  public void withoutABlockDeviceNobodyKnows() throws IOException {
    assertEquals(UNKNOWN, DiskEncryption.of(folder.getRoot().toPath(), 0x2a));
  }

  @Test
  public void aMissingDirectoryIsOnTheDiskOfItsParent() {
    Path root = folder.getRoot().toPath();
    assertEquals(DiskEncryption.of(root), DiskEncryption.of(root.resolve("not/yet")));
  }

  private DiskEncryption of(Path device) throws IOException {
    Path byNumber = folder.newFolder().toPath();
    Files.createSymbolicLink(byNumber.resolve("259:300"), device);
    return DiskEncryption.of(byNumber, NUMBER);
  }

  private Path device(String mapperUuid, Path... below) throws IOException {
    Path device = folder.newFolder().toPath();
    Path slaves = Files.createDirectory(device.resolve("slaves"));
    for (int i = 0; i < below.length; i++) {
      Files.createSymbolicLink(slaves.resolve("below" + i), below[i]);
    }
    if (mapperUuid != null) {
      Files.writeString(
          Files.createDirectory(device.resolve("dm")).resolve("uuid"), mapperUuid + "\n");
    }
    return device;
  }

  private static Path partition(Path disk) throws IOException {
    Path partition = Files.createDirectory(disk.resolve("p1"));
    Files.writeString(partition.resolve("partition"), "1\n");
    return partition;
  }
}
