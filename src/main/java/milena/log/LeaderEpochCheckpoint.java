package milena.log;

import java.io.IOException;
import java.nio.file.Path;
import milena.log.disk.LogFiles;
import milena.log.segment.LeaderEpochs;

/**
 * Maintains an open log's leader epochs and their checkpoint file. The file is written with an
 * epoch's first batch, since an epoch without records may get lost. The log's writer owns this
 * object.
 */
final class LeaderEpochCheckpoint {
  private final Path file;
  private LeaderEpochs current;
  private LeaderEpochs written;
  private LeaderEpochs forced;

  /**
   * @param isForced false after a crash, when the file may be in the page cache only
   */
  LeaderEpochCheckpoint(
      Path directory, LeaderEpochs current, LeaderEpochs onDisk, boolean isForced) {
    this.file = directory.resolve(LogFiles.LEADER_EPOCHS);
    this.current = current;
    this.written = onDisk;
    this.forced = isForced ? onDisk : null;
  }

  LeaderEpochs current() {
    return current;
  }

  void note(LeaderEpochs epochs) {
    current = epochs;
  }

  /** Writes changes to the file without flushing them to disk. */
  void write() throws IOException {
    if (current != written) {
      current.write(file);
      written = current;
    }
  }

  /** The epochs that are written but not flushed to disk; null if there are none. */
  LeaderEpochs unforced() {
    return written == forced ? null : written;
  }

  /** The result of {@link #unforced} was flushed to disk. */
  void forced(LeaderEpochs epochs) {
    forced = epochs;
  }
}
