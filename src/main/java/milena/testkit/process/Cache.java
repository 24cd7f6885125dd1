package milena.testkit.process;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;

/**
 * What the kit keeps between runs of tests, a folder for each bundle: in {@code milena/test} of the
 * user's cache, or among the temporary files for a user without a home.
 */
final class Cache {
  /** A new folder replaces the one that wasn't used for longest. */
  private static final int FOLDERS_MAX = 4;

  private Cache() {}

  /** Fills a new folder. */
  interface Filling {
    void fill(Path empty) throws IOException;
  }

  /**
   * Returns the folder of this name. A missing one is filled first, and appears whole or not at
   * all.
   */
  static Path folder(String name, Filling filling) throws IOException {
    Path root = root();
    Path folder = root.resolve(name);
    if (!Files.isDirectory(folder)) {
      Path fresh = Files.createTempDirectory(root, name + "-");
      try {
        filling.fill(fresh);
        // Fails if another JVM was quicker.
        if (!fresh.toFile().renameTo(folder.toFile()) && !Files.isDirectory(folder)) {
          throw new IOException("Can't create " + folder);
        }
      } finally {
        Folders.delete(fresh);
      }
      dropOldest(root, name);
    }
    folder.toFile().setLastModified(System.currentTimeMillis());
    return folder;
  }

  private static void dropOldest(Path root, String spared) {
    try {
      Arrays.stream(root.toFile().listFiles((any, name) -> !name.startsWith(spared)))
          .sorted(Comparator.comparingLong(File::lastModified).reversed())
          .skip(FOLDERS_MAX - 1)
          .forEach(old -> Folders.delete(old.toPath()));
    } catch (UncheckedIOException anotherJvmDoes) {
      // The next new folder tries again.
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
    // Any user could have made a folder of this name, and put other programs into it.
    Path own = Files.createTempDirectory("milena-cache");
    UserPrincipal user = Files.getOwner(own);
    Path shared = own.resolveSibling("milena-cache-" + user.getName());
    if (Files.exists(shared, LinkOption.NOFOLLOW_LINKS)
        || !own.toFile().renameTo(shared.toFile())) {
      Files.delete(own);
    }
    if (!Files.getOwner(shared, LinkOption.NOFOLLOW_LINKS).equals(user)) {
      throw new IOException(shared + " is another user's; name a folder in XDG_CACHE_HOME");
    }
    return shared;
  }
}
