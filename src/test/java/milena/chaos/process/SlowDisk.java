package milena.chaos.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Makes the fsyncs of one node's process slow, or hang. It needs Linux and a C compiler. */
public record SlowDisk(Path control) {
  public static final String METADATA = "__metadata.raft";
  public static final String ALL_FILES = "/";

  private static final Path LIBRARY = compile();

  /**
   * Returns null where the library can't be built. Test JVMs run side by side: each has its own.
   */
  private static Path compile() {
    Path source = NodeProcess.PROJECT.resolve("src/test/resources/chaos/slow-fsync.c");
    Path library =
        NodeProcess.PROJECT.resolve("target/slow-fsync-" + ProcessHandle.current().pid() + ".so");
    library.toFile().deleteOnExit();
    boolean isBuilt =
        Files.isDirectory(Path.of("/proc/self/fd"))
            && Shell.succeeds("gcc -shared -fPIC -o " + library + " " + source);
    return isBuilt ? library : null;
  }

  public static boolean isPossible() {
    return LIBRARY != null;
  }

  Map<String, String> environment() {
    return isPossible()
        ? Map.of("LD_PRELOAD", LIBRARY.toString(), "SLOW_FSYNC", control.toString())
        : Map.of();
  }

  public void hang(String pathPart) {
    delay(pathPart, Long.MAX_VALUE);
  }

  public void delay(String pathPart, long delayMs) {
    try {
      Files.writeString(control, delayMs + " " + pathPart);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void repair() {
    control.toFile().delete();
  }
}
