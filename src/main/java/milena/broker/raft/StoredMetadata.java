package milena.broker.raft;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import milena.log.disk.LogFiles;
import milena.metadata.ClusterImage;
import milena.metadata.format.ImageCodec;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.SizeInBytes;

/**
 * Reads a controller's metadata from its files, also while it runs. The last entries may not be
 * committed yet.
 */
public final class StoredMetadata {
  private static final SizeInBytes ANY_SIZE = SizeInBytes.valueOf("64MB");

  private ClusterImage image = ClusterImage.EMPTY;

  private StoredMetadata() {}

  /**
   * @param metadataDirectory the log directory with the metadata log
   * @throws IOException when there are none, or they can't be read
   */
  public static ClusterImage read(Path metadataDirectory) throws IOException {
    Path group = RaftSettings.groupDirectory(metadataDirectory);
    StoredMetadata metadata = new StoredMetadata();
    metadata.readSnapshot(group.resolve("sm"));
    metadata.readLog(group.resolve("current"));
    return metadata.image;
  }

  private void readSnapshot(Path directory) throws IOException {
    for (String name : LogFiles.namesIn(directory)) {
      if (SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(name).matches()) {
        ClusterImage found = ImageCodec.decode(Files.readAllBytes(directory.resolve(name)));
        image = found.lastSequence() > image.lastSequence() ? found : image;
      }
    }
  }

  private void readLog(Path directory) throws IOException {
    List<LogSegmentPath> segments =
        LogFiles.namesIn(directory).stream()
            .map(directory::resolve)
            .map(LogSegmentPath::matchLogSegment)
            .filter(Objects::nonNull)
            .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
            .toList();
    for (LogSegmentPath segment : segments) {
      File file = segment.getPath().toFile();
      LogSegment.readSegmentFile(
          file,
          segment.getStartEnd(),
          ANY_SIZE,
          CorruptionPolicy.WARN_AND_RETURN,
          null,
          this::apply);
    }
  }

  private void apply(LogEntryProto logged) {
    if (logged.hasStateMachineLogEntry()) {
      LogEntry.after(image, logged).ifPresent(entry -> image = image.applyAll(entry.events()));
    }
  }
}
