package milena.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import milena.common.OffsetAndEpoch;
import milena.log.disk.DurableFiles;

/**
 * Maintains the marker file of a former leader that has acknowledged records with acks=1 above its
 * high watermark. The replica may restart before it learns whether its successor has them. The file
 * needs no fsync: after a crash, Kafka loses such records too.
 */
public final class AcknowledgedTail {
  private static final String FILE = "acknowledged-tail";

  private AcknowledgedTail() {}

  public static void mark(PartitionLog log, OffsetAndEpoch end) throws IOException {
    String text = end.offset() + " " + end.leaderEpoch() + "\n";
    DurableFiles.replace(fileOf(log), text.getBytes(StandardCharsets.US_ASCII), false);
  }

  /** The end of the marked records; -1 if there are none, or the log no longer has them. */
  public static long endIn(PartitionLog log) throws IOException {
    if (!Files.exists(fileOf(log))) {
      return -1;
    }
    String text = new String(Files.readAllBytes(fileOf(log)), StandardCharsets.US_ASCII);
    if (!text.matches("\\d{1,18} \\d{1,9}\n")) {
      return -1;
    }
    String[] fields = text.strip().split(" ");
    long end = Long.parseLong(fields[0]);
    boolean isThere =
        end <= log.logEndOffset()
            && log.view().epochOfOffset(end - 1) == Integer.parseInt(fields[1]);
    return isThere ? end : -1;
  }

  private static Path fileOf(PartitionLog log) {
    return log.directory().resolve(FILE);
  }
}
