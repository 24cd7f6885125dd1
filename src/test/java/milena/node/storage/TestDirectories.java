package milena.node.storage;

import java.nio.file.Path;
import java.util.List;

/** Opens a log directory on any file system. */
public final class TestDirectories {
  private TestDirectories() {}

  public static Directories open(int nodeId, Path path) {
    return Directories.open(nodeId, List.of(path), null);
  }
}
