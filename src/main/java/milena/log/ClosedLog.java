package milena.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import milena.common.OffsetAndEpoch;
import milena.log.disk.LogFiles;
import milena.log.segment.BatchHeaders;
import milena.log.segment.LeaderEpochs;
import milena.record.EncryptedBatch;
import milena.record.KeyId;
import milena.record.RecordBatch;
import milena.record.RecordCursor;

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
    return epochs(directory).latest();
  }

  private static LeaderEpochs epochs(Path directory) throws IOException {
    Path file = directory.resolve(LogFiles.LEADER_EPOCHS);
    LeaderEpochs epochs = Files.exists(file) ? LeaderEpochs.read(file) : null;
    return epochs == null ? LeaderEpochs.EMPTY : epochs;
  }

  /** Compares two copies of a partition by their last batches; the later one is greater. */
  public static int compare(Path one, Path other) throws IOException {
    return PROGRESS.compare(lastBatchEnd(one), lastBatchEnd(other));
  }

  /** The key of the newest records; empty if they are in plaintext, or if there are none. */
  public static Optional<KeyId> newestKey(Path directory) throws IOException {
    for (Path segment : newestFirst(directory)) {
      try (FileChannel file = FileChannel.open(segment)) {
        int size = (int) Math.min(Integer.MAX_VALUE, file.size());
        int last = size;
        int previous = size; // in case the last batch is torn
        for (BatchHeaders headers = new BatchHeaders(file, 0, size); headers.next(); ) {
          if (headers.header().hasData()) {
            previous = last;
            last = headers.position();
          }
        }
        for (int position : List.of(last, previous)) {
          BatchHeaders batch = new BatchHeaders(file, position, size);
          if (batch.next() && batch.isCrcValid()) {
            return Optional.of(batch.readWhole())
                .filter(RecordBatch::isEncrypted)
                .map(EncryptedBatch::keyId);
          }
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the first distinct parts of the records' keys, without encrypted or damaged batches.
   *
   * @param partOf must not keep the key's buffer
   */
  public static <T> Set<T> distinctKeyParts(
      Path directory, Function<ByteBuffer, Optional<T>> partOf, int max) throws IOException {
    Set<T> parts = new HashSet<>();
    List<Path> segments = newestFirst(directory);
    for (int i = segments.size() - 1; i >= 0; i--) {
      try (FileChannel file = FileChannel.open(segments.get(i));
          RecordCursor records = new RecordCursor()) {
        BatchHeaders batches =
            new BatchHeaders(file, 0, (int) Math.min(Integer.MAX_VALUE, file.size()));
        while (parts.size() < max && batches.next()) {
          RecordBatch header = batches.header();
          if (header.hasData() && !header.isEncrypted() && batches.isCrcValid()) {
            for (records.start(batches.readWhole()); records.next(); ) {
              if (records.hasKey() && parts.size() < max) {
                partOf.apply(records.key().slice()).ifPresent(parts::add);
              }
            }
          }
        }
      }
    }
    return parts;
  }

  /**
   * The offset after the last record, and its leader epoch. That record may be remote or deleted.
   */
  public static OffsetAndEpoch end(Path directory) throws IOException {
    long base =
        LogFiles.namesIn(directory).stream()
            .mapToLong(name -> LogFiles.offsetOf(name, LogFiles.LOG))
            .reduce(0, Math::max);
    if (base == 0 || hasRecords(directory)) {
      return lastBatchEnd(directory);
    }
    return new OffsetAndEpoch(base, epochs(directory).epochOf(base - 1));
  }

  private static OffsetAndEpoch lastBatchEnd(Path directory) throws IOException {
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
    for (Path segment : newestFirst(directory)) {
      if (Files.size(segment) > 0) {
        return Optional.of(segment);
      }
    }
    return Optional.empty();
  }

  private static List<Path> newestFirst(Path directory) throws IOException {
    return LogFiles.namesIn(directory).stream()
        .filter(name -> LogFiles.offsetOf(name, LogFiles.LOG) >= 0)
        .sorted(Comparator.reverseOrder())
        .map(directory::resolve)
        .toList();
  }
}
