package milena.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import milena.log.compaction.CompactionProgress;
import milena.log.disk.CheckpointLines;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a log's {@link CompactionProgress} and its file, which only compacted logs have. Each
 * change is fsynced. The log's writer owns this object.
 */
final class CompactionCheckpoint {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionCheckpoint.class);

  private final Path file;
  private CompactionProgress current;

  CompactionCheckpoint(Path directory, boolean hasFile) throws IOException {
    file = directory.resolve(LogFiles.COMPACTION);
    current = hasFile ? read(file) : CompactionProgress.NONE;
  }

  /**
   * Takes the offset in Kafka's checkpoint, and returns where compaction continues. If that offset
   * is ahead of the file, then Kafka or an earlier release may have removed anything below it, or
   * the log is an older copy that is not compacted so far.
   */
  long reconcile(long cleanedUpTo, long logEnd) throws IOException {
    long end = Math.min(cleanedUpTo, logEnd);
    long known = current.compactedTo();
    if (end <= known) {
      return end;
    }
    CompactionProgress assumed = current.compacted(end, end).removed(end);
    if (current.hasBegun() || cleanedUpTo > logEnd) {
      store(assumed);
      return known;
    }
    current = assumed; // the next opening assumes the same, even on a full disk
    return end;
  }

  private static CompactionProgress read(Path file) throws IOException {
    try {
      String[] fields =
          CheckpointLines.entries(Files.readAllLines(file, StandardCharsets.ISO_8859_1)).get(0);
      return CompactionProgress.of(Stream.of(fields).mapToLong(Long::parseLong).toArray());
    } catch (IllegalArgumentException | IndexOutOfBoundsException invalid) {
      LOG.warn("Ignoring the invalid {}.", file);
      return CompactionProgress.NONE;
    }
  }

  CompactionProgress current() {
    return current;
  }

  void store(CompactionProgress next) throws IOException {
    if (!next.equals(current)) {
      String entry =
          LongStream.of(next.toLongs()).mapToObj(Long::toString).collect(Collectors.joining(" "));
      DurableFiles.replace(file, CheckpointLines.format(List.of(entry)), true);
      current = next;
    }
  }
}
