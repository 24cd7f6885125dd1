package milena.broker.raft.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogFiles;

/**
 * Fsyncs Ratis's directories. Ratis fsyncs only file contents, so a power failure could lose a
 * whole new segment with acknowledged entries. Thread-safe.
 */
public final class RatisDirectorySync {
  /** Changes within this time may leave a directory with the same time of modification. */
  private static final long TICK_MS = 2_000;

  /** A directory's state at its last fsync, and when that state was last seen. */
  private record Forced(FileTime modified, List<String> names, long seenMs) {}

  private final List<Path> directories;
  private final Map<Path, Forced> forced = new HashMap<>();

  /**
   * @param group Ratis's directory
   */
  public RatisDirectorySync(Path group) {
    this.directories = List.of(group.resolve("current"), group, group.getParent());
  }

  /**
   * Fsyncs the directories that have changed. Call it before a write is acknowledged. Where nothing
   * has changed lately it opens no file, so it works while clients hold all descriptors.
   */
  public synchronized void force() throws IOException {
    for (Path directory : directories) {
      long nowMs = System.currentTimeMillis();
      FileTime modified = Files.getLastModifiedTime(directory);
      Forced last = forced.get(directory);
      boolean looksSame = last != null && last.modified().equals(modified);
      if (!looksSame || last.seenMs() < modified.toMillis() + TICK_MS) {
        List<String> names = LogFiles.namesIn(directory);
        if (!looksSame || !names.equals(last.names())) {
          DurableFiles.forceDirectory(directory);
        }
        forced.put(directory, new Forced(modified, names, nowMs));
      }
    }
  }
}
