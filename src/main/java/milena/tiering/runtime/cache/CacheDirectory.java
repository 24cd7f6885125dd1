package milena.tiering.runtime.cache;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages the directory of the chunk files, in the first online log directory. All calls block. */
final class CacheDirectory {
  static final String NAME = "tier-cache";

  private static final Logger LOG = LoggerFactory.getLogger(CacheDirectory.class);

  private final Supplier<List<Path>> directories;
  private boolean isEmptied;

  /**
   * @param directories the log directories that are online
   */
  CacheDirectory(Supplier<List<Path>> directories) {
    this.directories = directories;
  }

  /** Deletes the files of an earlier run. Only the first call has an effect. */
  synchronized void empty() {
    if (isEmptied) {
      return;
    }
    isEmptied = true;
    for (Path directory : directories.get()) {
      if (Files.isDirectory(directory.resolve(NAME))) {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory.resolve(NAME))) {
          all.forEach(CacheDirectory::delete);
        } catch (IOException e) {
          LOG.warn("Could not empty {}: {}.", directory.resolve(NAME), e.toString());
        }
      }
    }
  }

  /** A name for a new file, in a directory that exists. */
  Path newFile() throws IOException {
    empty();
    Path directory =
        directories.get().stream()
            .findFirst()
            .orElseThrow(() -> new IOException("no log directory is online"))
            .resolve(NAME);
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
    }
    // Not a counter, since a late download of the node's last run may still use the directory.
    return directory.resolve(UUID.randomUUID() + ".piece");
  }

  static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.debug("Could not delete {}; the next start tries again.", file, e);
    }
  }
}
