package milena.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import milena.log.disk.DurableFiles;
import milena.log.disk.JournalMark;
import milena.log.disk.LogFiles;
import milena.log.segment.LeaderEpochs;
import milena.log.segment.Segment;

/**
 * Represents a flush that {@link PartitionLog#startFlush} has started. Any thread may run it.
 *
 * @param segments each retained once
 * @param newEpochs epochs written but not fsynced; null if there are none
 * @param newFiles whether there are new files since the last flush
 * @param isFirst whether the log has records, but its directory may not be on disk yet
 * @param truncations number of truncations before the flush
 * @param newMark the version of the tier mark to write; null for none
 * @param endOffset all earlier offsets are on disk after {@link #force}
 * @param active the segment that ends there, with this many bytes
 * @param journalMark that segment's mark; null for none
 */
public record LogFlush(
    Path directory,
    List<Segment> segments,
    SegmentList list,
    LeaderEpochs newEpochs,
    TierMark mark,
    TierMark.Version newMark,
    boolean newFiles,
    boolean isFirst,
    long endOffset,
    Segment active,
    int activeBytes,
    JournalMark journalMark,
    int truncations) {

  /** Whether it covers a segment before the active one. */
  public boolean hasRolledSegment() {
    return segments.size() > 1;
  }

  /** Flushes the files to disk. Blocks; call it exactly once. */
  public void force() throws IOException {
    try {
      list.extend();
      for (Segment segment : segments) {
        segment.force();
      }
      if (newEpochs != null) {
        // A newer file may have replaced this one, which is fine.
        DurableFiles.forceFile(directory.resolve(LogFiles.LEADER_EPOCHS));
      }
      if (newEpochs != null || newFiles) {
        DurableFiles.forceDirectory(directory);
      }
      if (isFirst) {
        DurableFiles.forceFile(directory.resolve(LogFiles.PARTITION_METADATA));
        DurableFiles.forceDirectory(directory.toAbsolutePath().getParent());
      }
      if (newMark != null) {
        mark.store(newMark);
      }
    } finally {
      segments.forEach(segment -> segment.file().close());
    }
  }
}
