package milena.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogFiles;

/**
 * Maintains the marker file of a tiered log that may end before its remote data. Such a log was
 * created for a partition that has had a leader before, or was elected although it has lost
 * records. It must not lead until its end was compared with remote storage. The file holds that
 * end: a log that has since fetched records needs no such check.
 */
public final class UncheckedEnd {
  private UncheckedEnd() {}

  public static void mark(Path directory, long logEnd) throws IOException {
    DurableFiles.replace(directory.resolve(LogFiles.TIER_UNCHECKED), contentOf(logEnd), true);
  }

  public static boolean isMarked(PartitionLog log) throws IOException {
    return Files.exists(fileOf(log))
        && Arrays.equals(Files.readAllBytes(fileOf(log)), contentOf(log.logEndOffset()));
  }

  /** Needs no fsync: if the file returns, the check is repeated. */
  public static void clear(PartitionLog log) throws IOException {
    Files.deleteIfExists(fileOf(log));
  }

  private static Path fileOf(PartitionLog log) {
    return log.directory().resolve(LogFiles.TIER_UNCHECKED);
  }

  private static byte[] contentOf(long logEnd) {
    return (logEnd + "\n").getBytes(StandardCharsets.US_ASCII);
  }
}
