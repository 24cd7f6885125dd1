package milena.broker.tier.cache;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The folder with the pieces' files, in the first log directory that works. All calls block. */
final class CacheFolder {
  static final String NAME = "tier-cache";

  private static final Logger LOG = LoggerFactory.getLogger(CacheFolder.class);

  private final Supplier<List<Path>> directories;
  private boolean isEmptied;

  /**
   * @param directories the log directories that are online
   */
  CacheFolder(Supplier<List<Path>> directories) {
    this.directories = directories;
  }

  /** Deletes what an earlier run has left; only the first call does. */
  synchronized void empty() {
    if (isEmptied) {
      return;
    }
    isEmptied = true;
    for (Path directory : directories.get()) {
      if (Files.isDirectory(directory.resolve(NAME))) {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory.resolve(NAME))) {
          all.forEach(CacheFolder::delete);
        } catch (IOException e) {
          LOG.warn("Could not empty {}: {}.", directory.resolve(NAME), e.toString());
        }
      }
    }
  }

  /** A name for a new file, in a folder that exists. */
  Path newFile() throws IOException {
    empty();
    Path folder =
        directories.get().stream()
            .findFirst()
            .orElseThrow(() -> new IOException("no log directory is online"))
            .resolve(NAME);
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(folder);
    }
    // Not a counter, since a late load of the node's last run may still use the folder.
    return folder.resolve(UUID.randomUUID() + ".piece");
  }

  static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.debug("Could not delete {}; the next start tries again.", file, e);
    }
  }
}
