package milena.backup.restore;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** What a backup that is killed at each stage leaves for a restore. */
public class BackupDirectoryTest extends JUnitSuite {
  private static final Map<String, String> NEW =
      Map.of("cluster.image", "new", "a-0/log", "new", "b-0/log", "new");

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  @Test
  public void anUnfinishedBackupChangesNothing() throws IOException {
    Map<String, String> files =
        Map.of("cluster.image", "old", "a-0/log", "old", "backup.partial/a-0/log", "new");
    assertEquals(files, opened(files, true));
  }

  @Test
  public void aCompleteBackupReplacesAHalfDeletedOne() throws IOException {
    Map<String, String> files = new TreeMap<>(Map.of("cluster.image", "old", "gone-0/log", "old"));
    NEW.forEach((name, text) -> files.put("backup.complete/" + name, text));
    assertEquals(NEW, opened(files, false));
  }

  @Test
  public void aHalfMovedBackupIsMovedWhole() throws IOException {
    Map<String, String> files =
        Map.of(
            "cluster.image", "old",
            "a-0/log", "new",
            "backup.moving/b-0/log", "new",
            "backup.moving/cluster.image", "new");
    assertEquals(NEW, opened(files, false));
  }

  private Map<String, String> opened(Map<String, String> files, boolean isMarked)
      throws IOException {
    Path root = folder.getRoot().toPath();
    for (Map.Entry<String, String> file : files.entrySet()) {
      Files.createDirectories(root.resolve(file.getKey()).getParent());
      Files.writeString(root.resolve(file.getKey()), file.getValue());
    }
    if (isMarked) {
      Files.createFile(root.resolve(".kafka_cleanshutdown"));
    }
    try (BackupDirectory backup = BackupDirectory.open(root);
        Stream<Path> all = Files.walk(root)) {
      assertTrue("it can be restored", backup.logs().wasStoppedCleanly());
      Map<String, String> found = new TreeMap<>();
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        found.put(root.relativize(file).toString(), Files.readString(file));
      }
      found.keySet().removeIf(name -> name.startsWith("."));
      return found;
    }
  }
}
