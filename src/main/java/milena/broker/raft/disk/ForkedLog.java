package milena.broker.raft.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets aside a metadata log with committed entries that the quorum has lost. Raft never truncates
 * such entries, so the voter can rejoin only with an empty log.
 */
public final class ForkedLog {
  private static final Logger LOG = LoggerFactory.getLogger(ForkedLog.class);
  private static final String MARK = "forked";
  private static final String SUFFIX = "-forked";

  private ForkedLog() {}

  /** Marks an open log. If a power loss removes the mark, the controller detects the fork again. */
  public static void mark(Path directory) throws IOException {
    Files.writeString(directory.resolve(MARK), "");
  }

  public static boolean isMarked(Path directory) {
    return Files.exists(directory.resolve(MARK));
  }

  /** Renames the log if it is marked. Call it before the log is opened. */
  public static void setAside(Path directory, long nowMs) throws IOException {
    if (Files.deleteIfExists(directory.resolve(MARK))) {
      Path aside = directory.resolveSibling(directory.getFileName() + "." + nowMs + SUFFIX);
      DurableFiles.move(directory, aside);
      LOG.warn(
          "This controller's metadata log has changes that the quorum has lost. It was moved to {}.",
          aside);
    }
  }

  /** The log that was set aside last. */
  public static Optional<Path> newest(Path metadataDirectory) throws IOException {
    return LogFiles.namesIn(metadataDirectory).stream()
        .filter(name -> name.endsWith(SUFFIX))
        .max(Comparator.naturalOrder())
        .map(metadataDirectory::resolve);
  }
}
