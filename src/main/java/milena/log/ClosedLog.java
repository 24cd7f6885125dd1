package milena.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import milena.common.OffsetAndEpoch;
import milena.log.disk.LogFiles;
import milena.log.segment.BatchHeaders;
import milena.log.segment.LeaderEpochs;

/** Inspects the directory of a log that is not open, without changing it. */
public final class ClosedLog {
  /** The order in which one log has all committed records of another. */
  private static final Comparator<OffsetAndEpoch> PROGRESS =
      Comparator.comparingInt(OffsetAndEpoch::leaderEpoch)
          .thenComparingLong(OffsetAndEpoch::offset);

  private ClosedLog() {}

  public static boolean hasRecords(Path directory) throws IOException {
    return lastSegment(directory).isPresent();
  }

  /** The newest leader epoch in the log's checkpoint; -1 if there is none. */
  public static int latestEpoch(Path directory) throws IOException {
    Path file = directory.resolve(LogFiles.LEADER_EPOCHS);
    LeaderEpochs epochs = Files.exists(file) ? LeaderEpochs.read(file) : null;
    return epochs == null ? -1 : epochs.latest();
  }

  /** Compares two copies of a partition by their last batches; the later one is greater. */
  public static int compare(Path one, Path other) throws IOException {
    return PROGRESS.compare(end(one), end(other));
  }

  private static OffsetAndEpoch end(Path directory) throws IOException {
    OffsetAndEpoch end = new OffsetAndEpoch(0, -1);
    Optional<Path> last = lastSegment(directory);
    if (last.isPresent()) {
      try (FileChannel file = FileChannel.open(last.get())) {
        BatchHeaders headers =
            new BatchHeaders(file, 0, (int) Math.min(Integer.MAX_VALUE, file.size()));
        while (headers.next()) {
          end =
              new OffsetAndEpoch(
                  headers.header().nextOffset(), headers.header().partitionLeaderEpoch());
        }
      }
    }
    return end;
  }

  /** The last segment that isn't empty. */
  private static Optional<Path> lastSegment(Path directory) throws IOException {
    for (String name :
        LogFiles.namesIn(directory).stream().sorted(Comparator.reverseOrder()).toList()) {
      if (LogFiles.offsetOf(name, LogFiles.LOG) >= 0 && Files.size(directory.resolve(name)) > 0) {
        return Optional.of(directory.resolve(name));
      }
    }
    return Optional.empty();
  }
}
