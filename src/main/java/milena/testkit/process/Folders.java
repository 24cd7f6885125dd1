package milena.testkit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** Deletes the test kit's directories. */
public final class Folders {
  private Folders() {}

  /** Deletes a directory with all in it, if it is there. Follows no link. */
  public static void delete(Path directory) {
    if (Files.notExists(directory)) {
      return;
    }
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        deleteEntry(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Windows deletes no read-only file, such as a class-data archive. */
  private static void deleteEntry(Path path) throws IOException {
    try {
      Files.delete(path);
    } catch (AccessDeniedException e) {
      if (Files.isSymbolicLink(path) || !path.toFile().setWritable(true)) {
        throw e;
      }
      Files.delete(path);
    }
  }
}
