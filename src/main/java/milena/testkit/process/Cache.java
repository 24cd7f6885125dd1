package milena.testkit.process;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Keeps one directory per bundle between test runs: in {@code milena/test} of the user's cache
 * directory, or in the temporary directory if the user has no home.
 */
final class Cache {
  /** A new directory replaces the one that wasn't used for longest. */
  private static final int DIRECTORIES_MAX = 4;

  /** The name prefix of entries that are being written or deleted. */
  private static final String UNFINISHED = "unfinished-";

  /** After this time, what is unfinished belongs to a JVM that was killed. */
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

  private Cache() {}

  /** Fills a new directory. */
  interface Filling {
    void fill(Path empty) throws IOException;
  }

  /**
   * Returns the directory of this name. A missing one is filled first, and appears whole or not at
   * all.
   */
  static Path directory(String name, Filling filling) throws IOException {
    Path root = root();
    Path directory = root.resolve(name);
    if (!Files.isDirectory(directory)) {
      Path fresh = Files.createDirectory(unfinishedBeside(directory));
      try {
        filling.fill(fresh);
        // Fails if another JVM was quicker.
        if (!fresh.toFile().renameTo(directory.toFile()) && !Files.isDirectory(directory)) {
          throw new IOException("Can't create " + directory);
        }
      } finally {
        Folders.delete(fresh);
      }
    }
    directory.toFile().setLastModified(System.currentTimeMillis());
    try {
      dropOldest(root);
      dropAbandoned(root);
    } catch (UncheckedIOException anotherJvmDoes) {
      // The next run tries again.
    }
    return directory;
  }

  /** A new name for work on a directory of the cache. A later run deletes what is left there. */
  static Path unfinishedBeside(Path directory) {
    return directory.resolveSibling(
        UNFINISHED + Long.toHexString(ThreadLocalRandom.current().nextLong()));
  }

  private static void dropOldest(Path root) {
    File[] directories = root.toFile().listFiles((any, name) -> !name.startsWith(UNFINISHED));
    Arrays.sort(directories, Comparator.comparingLong(File::lastModified).reversed());
    for (int i = DIRECTORIES_MAX; i < directories.length; i++) {
      // A directory that is half deleted must not keep its name.
      Path dropped = unfinishedBeside(directories[i].toPath());
      if (directories[i].renameTo(dropped.toFile())) {
        Folders.delete(dropped);
      }
    }
  }

  private static void dropAbandoned(Path root) {
    long beforeMs = System.currentTimeMillis() - ABANDONED_AFTER.toMillis();
    for (File each : root.toFile().listFiles((any, name) -> name.startsWith(UNFINISHED))) {
      if (each.lastModified() < beforeMs) {
        Folders.delete(each.toPath());
      }
    }
  }

  private static Path root() throws IOException {
    Path usual =
        Path.of(
            Objects.requireNonNullElse(
                System.getenv("XDG_CACHE_HOME"), System.getProperty("user.home") + "/.cache"),
            "milena",
            "test");
    if (usual.isAbsolute() && (usual.toFile().mkdirs() || Files.isWritable(usual))) {
      return usual;
    }
    // Any user could have made a directory of this name, and put other programs into it.
    Path own = Files.createTempDirectory("milena-cache");
    UserPrincipal user = Files.getOwner(own);
    // On Windows, the name has a backslash after the domain.
    Path shared = own.resolveSibling("milena-cache-" + user.getName().replace('\\', '-'));
    if (Files.exists(shared, LinkOption.NOFOLLOW_LINKS)
        || !own.toFile().renameTo(shared.toFile())) {
      Files.delete(own);
    }
    if (!Files.getOwner(shared, LinkOption.NOFOLLOW_LINKS).equals(user)) {
      throw new IOException(
          shared + " belongs to another user; set XDG_CACHE_HOME to a directory of your own");
    }
    return shared;
  }
}
