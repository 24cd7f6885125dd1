package milena.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The files that this process has open. Only Linux tells; elsewhere there are none. */
public final class OpenFiles {
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
  public static final boolean ARE_KNOWN = Files.isDirectory(DESCRIPTORS);

  private OpenFiles() {}

  /** Those in the folder and below it, deleted ones too. */
  public static List<Path> under(Path directory) throws IOException {
    if (!ARE_KNOWN) {
      return List.of();
    }
    List<Path> open = new ArrayList<>();
    try (Stream<Path> all = Files.list(DESCRIPTORS)) {
      for (Path descriptor : all.toList()) {
        try {
          open.add(Files.readSymbolicLink(descriptor));
        } catch (IOException closedMeanwhile) {
          // It is not open, then.
        }
      }
    }
    open.removeIf(file -> !file.startsWith(directory));
    return open;
  }
}
