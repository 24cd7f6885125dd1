package milena.node.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import milena.log.disk.ChecksummedLine;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataHistory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the end of a node's {@link MetadataHistory} in each of its directories, so that the node
 * can reveal a rollback even after a restart.
 */
public final class HistoryMark {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryMark.class);
  private static final String FILE = "milena.history";

  private HistoryMark() {}

  /** The newest history that these directories record. */
  public static Optional<MetadataHistory> read(List<Path> directories) {
    return directories.stream()
        .flatMap(directory -> ChecksummedLine.read(directory.resolve(FILE)).stream())
        .map(MetadataHistory::parse)
        .max(
            Comparator.comparingInt(MetadataHistory::rollbackEpoch)
                .thenComparingLong(MetadataHistory::sequence));
  }

  public static void write(List<Path> directories, ClusterImage image) {
    String line = MetadataHistory.of(image).format();
    for (Path directory : directories) {
      try {
        ChecksummedLine.write(directory.resolve(FILE), line);
      } catch (IOException e) {
        LOG.debug("Can't write {} in {}; the disk checks report a failure", FILE, directory, e);
      }
    }
  }
}
