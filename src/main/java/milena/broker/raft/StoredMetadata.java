package milena.broker.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import milena.broker.raft.disk.RaftSegment;
import milena.broker.raft.disk.SnapshotFile;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.format.ImageCodec;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Reads a controller's metadata from its files, also while it runs or if they are damaged. The last
 * entries may not be committed.
 */
public final class StoredMetadata {
  private ClusterImage image = ClusterImage.EMPTY;
  private long lastIndex = -1;
  private long lostEntries;

  private StoredMetadata() {}

  /** Whether the log directory has any snapshot or segment of the metadata log. */
  public static boolean exists(Path metadataDirectory) throws IOException {
    Path group = RaftSettings.groupDirectory(metadataDirectory);
    return !SnapshotFile.list(group).isEmpty() || !RaftSegment.list(group).isEmpty();
  }

  /**
   * @param metadataDirectory the log directory with the metadata log
   * @throws IOException when there are none, or they can't be read
   */
  public static ClusterImage read(Path metadataDirectory) throws IOException {
    StoredMetadata stored = salvage(metadataDirectory.resolve(RaftSettings.DIRECTORY).toRealPath());
    if (stored.lostEntries > 0) {
      throw new IOException("the metadata log in " + metadataDirectory + " is damaged");
    }
    return stored.image;
  }

  /**
   * Reads the newest intact snapshot, and all readable entries after it.
   *
   * @param log a directory with the layout of {@link RaftSettings#DIRECTORY}
   */
  public static StoredMetadata salvage(Path log) throws IOException {
    Path group = log.resolve(RatisMetadataLog.GROUP.getUuid().toString());
    StoredMetadata stored = new StoredMetadata();
    long writtenIndex = -1;
    for (Path snapshot : SnapshotFile.list(group)) {
      writtenIndex = Math.max(writtenIndex, SnapshotFile.indexOf(snapshot));
      byte[] bytes = Files.readAllBytes(snapshot);
      if (ImageCodec.isIntact(bytes)) {
        stored.image = ImageCodec.decode(bytes);
        stored.lastIndex = SnapshotFile.indexOf(snapshot);
        break;
      }
    }
    for (RaftSegment segment : RaftSegment.list(group)) {
      writtenIndex = Math.max(writtenIndex, segment.lastIndex());
      segment.read().entries().forEach(stored::apply);
    }
    stored.lostEntries += Math.max(0, writtenIndex - stored.lastIndex);
    return stored;
  }

  public ClusterImage image() {
    return image;
  }

  /** The number of entries that are known to have been written, but can't be read. */
  public long lostEntries() {
    return lostEntries;
  }

  private void apply(LogEntryProto logged) {
    if (logged.getIndex() <= lastIndex) {
      return;
    }
    lostEntries += logged.getIndex() - lastIndex - 1;
    lastIndex = logged.getIndex();
    if (!logged.hasStateMachineLogEntry()) {
      return;
    }
    if (lostEntries == 0) {
      LogEntry.after(image, logged).ifPresent(entry -> image = image.applyAll(entry.events()));
      return;
    }
    LogEntry entry = LogEntry.decode(logged);
    if (entry.term() == logged.getTerm() && entry.firstSequence() > image.lastSequence()) {
      entry.events().forEach(this::applyAfterGap);
      image = image.withLastSequence(entry.firstSequence() + entry.events().size() - 1);
    }
  }

  private void applyAfterGap(MetadataEvent event) {
    try {
      image = image.apply(event);
    } catch (IllegalStateException dependsOnLostEvent) {
      // Recovery takes topics and replicas from the partition directories instead.
    }
  }
}
