package milena.broker.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.log.DurableFiles;

/**
 * Forces the names of Ratis's files to disk. Ratis forces only their bytes, so a loss of power
 * could take a whole new segment, with entries that were acknowledged. Thread-safe.
 */
final class RatisNames {
  private final List<Path> directories;

  /** The time and the names of each directory when it was last forced. */
  private final Map<Path, List<Object>> forced = new HashMap<>();

  /**
   * @param group Ratis's directory
   */
  RatisNames(Path group) {
    this.directories = List.of(group.resolve("current"), group, group.getParent());
  }

  /** Forces the directories that have changed. Call it before anybody hears of a write. */
  synchronized void force() throws IOException {
    for (Path directory : directories) {
      try (Stream<Path> names = Files.list(directory)) {
        List<Object> now = List.of(Files.getLastModifiedTime(directory), names.toList());
        if (!now.equals(forced.get(directory))) {
          DurableFiles.forceDirectory(directory);
          forced.put(directory, now);
        }
      }
    }
  }
}
