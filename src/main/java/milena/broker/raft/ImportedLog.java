package milena.broker.raft;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import milena.common.OffsetAndEpoch;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogFiles;
import org.apache.kafka.common.utils.Utils;

/**
 * Marks a metadata log that was imported from Apache Kafka on one of several controllers. Each
 * controller imports its own log. The founder's log becomes the cluster's, and the others delete
 * theirs before they start. A file beside the log records the end of Kafka's log, and later the
 * founder's id.
 *
 * @param founder {@link #UNKNOWN} until the controllers have compared
 */
public record ImportedLog(Path directory, OffsetAndEpoch end, int founder) {
  public static final int UNKNOWN = -1;
  private static final String FILE = "imported";

  /** The imported log in a metadata directory, if there is one. */
  public static Optional<ImportedLog> find(Path metadataDirectory) throws IOException {
    Path directory = metadataDirectory.resolve(RaftSettings.DIRECTORY);
    try {
      String[] words = Files.readString(directory.resolve(FILE)).strip().split(" ");
      OffsetAndEpoch end = new OffsetAndEpoch(Long.parseLong(words[1]), Integer.parseInt(words[0]));
      return Optional.of(new ImportedLog(directory, end, Integer.parseInt(words[2])));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    }
  }

  /** Marks the log in a metadata directory as imported. */
  public static void mark(Path metadataDirectory, OffsetAndEpoch end) throws IOException {
    new ImportedLog(metadataDirectory.resolve(RaftSettings.DIRECTORY), end, UNKNOWN).write();
  }

  private void write() throws IOException {
    String text = "%d %d %d\n".formatted(end.leaderEpoch(), end.offset(), founder);
    DurableFiles.replace(directory.resolve(FILE), text.getBytes(StandardCharsets.UTF_8), true);
  }

  /** Drops the log unless this node is the founder. Call it before the log is opened. */
  public void settle(int chosen, int nodeId) throws IOException {
    if (chosen != nodeId) {
      for (String name : LogFiles.namesIn(directory)) {
        if (!name.equals(FILE)) {
          Utils.delete(directory.resolve(name).toFile());
        }
      }
    }
    new ImportedLog(directory, end, chosen).write();
  }
}
