package milena.log;

import java.io.IOException;
import java.nio.file.Path;
import milena.log.disk.LogFiles;
import milena.log.segment.LeaderEpochs;
import milena.log.segment.LeaderEpochs.Start;

/**
 * Maintains an open log's leader epochs and their checkpoint file. The log's writer owns this
 * object.
 */
final class LeaderEpochCheckpoint {
  private final Path file;
  private LeaderEpochs current;

  /** The same, and then an epoch without records in which this replica has led, if there is one. */
  private LeaderEpochs begun;

  private LeaderEpochs written;
  private LeaderEpochs forced;

  /**
   * @param isForced false after a crash, when the file may be in the page cache only
   */
  LeaderEpochCheckpoint(
      Path directory, LeaderEpochs current, LeaderEpochs onDisk, long logEnd, boolean isForced) {
    this.file = directory.resolve(LogFiles.LEADER_EPOCHS);
    this.current = current;
    boolean endsWithEmptyEpoch =
        onDisk.latest() > current.latest()
            && onDisk.starts().contains(new Start(onDisk.latest(), logEnd));
    this.begun = endsWithEmptyEpoch ? current.with(onDisk.latest(), logEnd) : current;
    this.written = onDisk;
    this.forced = isForced ? onDisk : null;
  }

  LeaderEpochs current() {
    return current;
  }

  void note(LeaderEpochs epochs) {
    current = epochs;
    begun = epochs;
  }

  /**
   * Leaves an epoch without records to the file and to {@link #lastBegun}, until the log changes.
   */
  void hideEmptyEpoch(long logEnd) {
    current = current.truncatedTo(logEnd);
  }

  int lastBegun() {
    return begun.latest();
  }

  /** Writes changes to the file without flushing them to disk. */
  void write() throws IOException {
    if (begun != written) {
      begun.write(file);
      written = begun;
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
