package milena.broker.raft.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import milena.log.disk.DurableFiles;

/**
 * Keeps a copy of the last snapshot that a leader has sent. Ratis doesn't fsync such a snapshot,
 * and yet deletes the older ones and the log for it. The next start puts the copy in its place.
 */
public final class ReceivedSnapshot {
  private static final String PREFIX = "received.";
  private static final String SNAPSHOT = "snapshot\\.\\d+_\\d+";

  private ReceivedSnapshot() {}

  /**
   * Copies the snapshot that Ratis is about to install.
   *
   * @param group Ratis's directory
   */
  public static void keep(Path group) throws IOException {
    List<Path> older = find(group, 1, PREFIX + SNAPSHOT);
    for (Path file : find(group.resolve("tmp"), 2, SNAPSHOT)) {
      // Only a complete snapshot has a digest.
      if (Files.exists(file.resolveSibling(file.getFileName() + ".md5"))) {
        Path copy = group.resolve(PREFIX + file.getFileName());
        DurableFiles.replace(copy, Files.readAllBytes(file), true);
        older = older.stream().filter(other -> !other.equals(copy)).toList();
      }
    }
    for (Path copy : older) {
      Files.delete(copy);
    }
  }

  /** Moves the copy among the snapshots. Call it before Ratis reads them. */
  public static void restore(Path group) throws IOException {
    for (Path copy : find(group, 1, PREFIX + SNAPSHOT)) {
      String name = copy.getFileName().toString().substring(PREFIX.length());
      Path snapshots = Files.createDirectories(group.resolve("sm"));
      SnapshotFile.write(snapshots.resolve(name), Files.readAllBytes(copy));
      Files.delete(copy);
    }
  }

  private static List<Path> find(Path directory, int depth, String name) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(directory, depth)) {
      return files.filter(file -> file.getFileName().toString().matches(name)).toList();
    }
  }
}
