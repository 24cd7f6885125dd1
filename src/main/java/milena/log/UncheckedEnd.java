package milena.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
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

  /** Whether a log that is about to be opened has no segment file, not even an empty one. */
  public static boolean lacksSegments(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return true;
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.noneMatch(file -> file.toString().endsWith(LogFiles.LOG));
    }
  }

  public static void mark(PartitionLog log) throws IOException {
    DurableFiles.replace(fileOf(log), contentOf(log), true);
  }

  public static boolean isMarked(PartitionLog log) throws IOException {
    return Files.exists(fileOf(log))
        && Arrays.equals(Files.readAllBytes(fileOf(log)), contentOf(log));
  }

  /** Needs no fsync: if the file returns, the check is repeated. */
  public static void clear(PartitionLog log) throws IOException {
    Files.deleteIfExists(fileOf(log));
  }

  private static Path fileOf(PartitionLog log) {
    return log.directory().resolve(LogFiles.TIER_UNCHECKED);
  }

  private static byte[] contentOf(PartitionLog log) {
    return (log.logEndOffset() + "\n").getBytes(StandardCharsets.US_ASCII);
  }
}
