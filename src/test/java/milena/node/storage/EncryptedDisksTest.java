package milena.node.storage;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assume.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import milena.log.disk.DiskEncryption;
import milena.node.CannotStart;
import milena.node.MilenaNode;
import milena.testing.Slow;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

@Category(Slow.class)
public class EncryptedDisksTest extends JUnitSuite {
  @Rule public final TemporaryFolder mountPoint = new TemporaryFolder();

  @Test
  public void aNodeWritesNothingWhereAVolumeWasNotOpened() {
    Path data = mountPoint.getRoot().toPath().resolve("data");
    DiskEncryption disk = DiskEncryption.of(data);
    assumeTrue("this machine's own disk is encrypted", disk != DiskEncryption.YES);
    MilenaNode.Builder node =
        MilenaNode.builder().dataDir(data).config("milena.require-encrypted-disks", "true");

    CannotStart rejection = Assert.assertThrows(CannotStart.class, node::start);

    assertEquals(
        "The disk of %s is %s, and milena.require-encrypted-disks is set: open and mount its encrypted volume first."
            .formatted(data, disk),
        rejection.getMessage());
    assertFalse(Files.exists(data));
  }
}
