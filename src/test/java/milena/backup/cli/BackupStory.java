package milena.backup.cli;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import milena.backup.restore.BackupDirectory;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogFiles;
import milena.metadata.ClusterImage;
import milena.metadata.format.ImageCodec;
import milena.power.Disk;

/** While a backup replaces the previous one, one of the two is whole. */
public final class BackupStory {
  private static final String SEGMENT = LogFiles.name(0, LogFiles.LOG);
  private static final byte[] OLD_IMAGE = ImageCodec.encode(ClusterImage.EMPTY);
  private static final String KEY_ID = "0123456789abcdef";
  private static final long NOW_MS = 1_800_000_000_000L;

  private BackupStory() {}

  /** The new backup keeps the partition kept-0, and sets gone-0 aside. */
  public static void run(Disk disk, Random random) throws IOException {
    Path root = disk.root().resolve("backup");
    try (BackupDirectory backup = BackupDirectory.open(root)) {
      for (String partition : new String[] {"kept-0", "gone-0"}) {
        Files.writeString(Files.createDirectory(root.resolve(partition)).resolve(SEGMENT), "data");
      }
      Files.write(root.resolve(BackupDirectory.IMAGE), OLD_IMAGE);
      Files.writeString(root.resolve(BackupDirectory.KEY_ID), KEY_ID);
      backup.logs().markCleanShutdown(-1);
      disk.settle();
      disk.promise("a repeated backup", at -> requireWhole(at.resolve("backup")));
      try (LogDirectory next = backup.openNext()) {
        SharedSegments.share(root.resolve("kept-0"), next.path().resolve("kept-0"), true);
        DurableFiles.replace(
            next.path().resolve(BackupDirectory.IMAGE),
            "new".getBytes(StandardCharsets.UTF_8),
            true);
      }
      DroppedTopics.setAside(backup, Set.of("gone"), NOW_MS);
      backup.replaceWithNext();
      disk.promise("the time after it", at -> requireNew(at.resolve("backup")));
    }
  }

  private static void requireWhole(Path root) throws IOException {
    if (Files.exists(root.resolve("backup.moving"))) {
      // File systems rename between directories atomically, and the model disk doesn't.
      assertTrue("the old backup is in the way", Files.notExists(root.resolve("gone-0")));
      return;
    }
    try (BackupDirectory backup = BackupDirectory.open(root)) {
      assertTrue("it can't be restored", backup.logs().wasStoppedCleanly());
    }
    if (Arrays.equals(OLD_IMAGE, Files.readAllBytes(root.resolve(BackupDirectory.IMAGE)))) {
      requireData(root.resolve("kept-0"));
      requireData(root.resolve("gone-0"));
    } else {
      requireNew(root);
    }
  }

  private static void requireNew(Path root) throws IOException {
    assertEquals("new", Files.readString(root.resolve(BackupDirectory.IMAGE)));
    requireData(root.resolve("kept-0"));
    Path dropped = root.resolve("backup.dropped-" + NOW_MS);
    requireData(dropped.resolve("gone-0"));
    assertArrayEquals(OLD_IMAGE, Files.readAllBytes(dropped.resolve(BackupDirectory.IMAGE)));
    assertEquals(KEY_ID, Files.readString(dropped.resolve(BackupDirectory.KEY_ID)));
  }

  private static void requireData(Path partition) throws IOException {
    assertEquals("data", Files.readString(partition.resolve(SEGMENT)));
  }
}
