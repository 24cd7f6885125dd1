package milena.broker.raft.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import milena.log.disk.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a voter's files before Ratis opens them, if that loses no acknowledged entry. It
 * truncates a half-written last entry, and sets aside damaged snapshots and segments whose contents
 * are also in other files.
 */
public final class StartupRepair {
  private static final Logger LOG = LoggerFactory.getLogger(StartupRepair.class);

  private StartupRepair() {}

  /**
   * @param group Ratis's directory, which may not exist yet
   * @throws DamagedMetadataException when entries are lost
   */
  public static void run(Path group) throws IOException {
    List<Path> snapshots = SnapshotFile.list(group);
    List<Path> unused = new ArrayList<>();
    long snapshotIndex = -1;
    for (Path snapshot : snapshots) {
      if (SnapshotFile.verify(snapshot)) {
        snapshotIndex = Math.max(snapshotIndex, SnapshotFile.indexOf(snapshot));
      } else {
        unused.add(snapshot);
      }
    }
    long lastIndex = checkSegments(RaftSegment.list(group), snapshotIndex, unused);
    if (!snapshots.isEmpty() && SnapshotFile.indexOf(snapshots.get(0)) > lastIndex) {
      throw new DamagedMetadataException("the snapshot " + snapshots.get(0) + " can't be read");
    }
    for (Path file : unused) {
      Path aside = file.resolveSibling("unused." + file.getFileName());
      DurableFiles.move(file, aside);
      LOG.warn("Set {} aside because of damage. Other files have all of its metadata.", aside);
    }
  }

  /** Returns the index of the last entry in the snapshot and the segments. */
  private static long checkSegments(
      List<RaftSegment> segments, long snapshotIndex, List<Path> unused) throws IOException {
    long lastIndex = snapshotIndex;
    int firstKept = 0; // Ratis allows no gap, so all segments before a damaged one go with it
    for (int i = 0; i < segments.size(); i++) {
      RaftSegment segment = segments.get(i);
      RaftSegment.Contents contents = segment.read();
      long readableIndex = segment.firstIndex() + contents.leading() - 1;
      if (segment.firstIndex() > lastIndex + 1) {
        throw new DamagedMetadataException(
            "no readable snapshot or segment has the entries before " + segment.path());
      }
      if (contents.hasEntriesAfterDamage() || readableIndex < segment.lastIndex()) {
        requireCovered(segment, contents, snapshotIndex);
        firstKept = i + 1;
        continue;
      }
      if (i > 0
          && segments.get(i - 1).lastIndex() + 1 < segment.firstIndex()
          && lastIndex == snapshotIndex) {
        firstKept = i;
      }
      if (segment.isOpen()) {
        truncateTornTail(segment.path(), contents.damagedAt());
      }
      lastIndex = Math.max(lastIndex, readableIndex);
    }
    segments.subList(0, firstKept).forEach(segment -> unused.add(segment.path()));
    return lastIndex;
  }

  private static void requireCovered(
      RaftSegment segment, RaftSegment.Contents contents, long snapshotIndex) throws IOException {
    // After the last change, Ratis may have logged an entry that only records its commit.
    if (segment.lastIndex() > snapshotIndex
        || contents.entries().stream()
            .anyMatch(
                entry -> entry.getIndex() > snapshotIndex + (entry.hasMetadataEntry() ? 1 : 0))) {
      throw new DamagedMetadataException(
          "entry %d in %s can't be read"
              .formatted(segment.firstIndex() + contents.leading(), segment.path()));
    }
  }

  private static void truncateTornTail(Path segment, int damagedAt) throws IOException {
    if (damagedAt > 0) { // Ratis handles a torn header
      try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
        LOG.warn(
            "Truncated {} bytes of an incomplete entry at the end of {}",
            channel.size() - damagedAt,
            segment);
        channel.truncate(damagedAt);
      }
    }
    // Ratis assumes that existing entries are fsynced, but a crash may have prevented that.
    DurableFiles.forceFile(segment);
  }
}
