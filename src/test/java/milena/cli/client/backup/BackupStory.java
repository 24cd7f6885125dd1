package milena.cli.client.backup;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogFiles;
import milena.node.restore.BackupDirectory;
import milena.power.Disk;

/** While a backup replaces the previous one, one of the two is whole. */
public final class BackupStory {
  private static final String SEGMENT = LogFiles.name(0, LogFiles.LOG);

  private BackupStory() {}

  /** The new backup keeps the partition kept-0, and drops gone-0. */
  public static void run(Disk disk, Random random) throws IOException {
    Path root = disk.root().resolve("backup");
    try (BackupDirectory backup = BackupDirectory.open(root)) {
      for (String partition : new String[] {"kept-0", "gone-0"}) {
        Files.writeString(Files.createDirectory(root.resolve(partition)).resolve(SEGMENT), "data");
      }
      Files.writeString(root.resolve(BackupDirectory.IMAGE), "old");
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
    if (Files.readString(root.resolve(BackupDirectory.IMAGE)).equals("old")) {
      requireData(root.resolve("kept-0"));
      requireData(root.resolve("gone-0"));
    } else {
      requireNew(root);
    }
  }

  private static void requireNew(Path root) throws IOException {
    assertEquals("new", Files.readString(root.resolve(BackupDirectory.IMAGE)));
    requireData(root.resolve("kept-0"));
  }

  private static void requireData(Path partition) throws IOException {
    assertEquals("data", Files.readString(partition.resolve(SEGMENT)));
  }
}
