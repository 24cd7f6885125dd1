package milena.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import milena.log.disk.CheckpointLines;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogFiles;
import milena.log.segment.LeaderEpochs;

/**
 * Maintains the marker file of a log that starts below its first local segment, in remote storage.
 * Without it, recovery takes the start from the {@link SegmentList} or the checkpoint.
 *
 * <p>The file holds what can't be rebuilt from the local segments: a log start offset from which
 * remote storage had all records, and the leader epochs from there. It is a checkpoint whose first
 * entry is that log start, followed by the topic's tier epoch if that is known; each other entry is
 * a leader epoch and its first offset.
 *
 * <p>The log's writer owns this object. A flush writes the file on another thread, so that no
 * writer waits for the disk; a lock keeps it from bringing back a file that the writer has removed.
 */
public final class TierMark {
  /**
   * A version of the file.
   *
   * @param localStart the segments below it may be deleted once it is written; -1 for none
   */
  record Version(long logStart, long localStart, LeaderEpochs epochs) {}

  private final Path directory;

  /** The version that the next flush writes; null for none. */
  private volatile Version wanted;

  /** The version in the file; null if there is no file. */
  private volatile Version written;

  /** How often the topic's tiering has been turned off; -1 if that is unknown. */
  private volatile int tierEpoch = -1;

  private TierMark(Path directory, Version written) {
    this.directory = directory;
    this.written = written;
  }

  static TierMark none(Path directory) {
    return new TierMark(directory, null);
  }

  /** Reads the file. A damaged one still counts: a log start that is too low deletes nothing. */
  static TierMark read(Path directory) throws IOException {
    byte[] bytes = Files.readAllBytes(directory.resolve(LogFiles.TIER_MARK));
    try {
      List<String[]> entries =
          CheckpointLines.entries(new String(bytes, StandardCharsets.UTF_8).lines().toList());
      long logStart = Math.max(0, Long.parseLong(entries.get(0)[0]));
      LeaderEpochs epochs = LeaderEpochs.of(entries.subList(1, entries.size()));
      TierMark mark = new TierMark(directory, new Version(logStart, -1, epochs));
      mark.tierEpoch = entries.get(0).length > 1 ? Integer.parseInt(entries.get(0)[1]) : -1;
      return mark;
    } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
      return new TierMark(directory, new Version(0, -1, LeaderEpochs.EMPTY));
    }
  }

  /** Durably writes the marker file for a closed log. */
  public static void write(Path directory, long logStart, LeaderEpochs epochs) throws IOException {
    write(directory, logStart, -1, epochs);
  }

  private static void write(Path directory, long logStart, int tierEpoch, LeaderEpochs epochs)
      throws IOException {
    List<String> entries = new ArrayList<>();
    entries.add(logStart + (tierEpoch < 0 ? "" : " " + tierEpoch));
    entries.addAll(epochs.startingAt(logStart).lines());
    Path file = directory.resolve(LogFiles.TIER_MARK);
    DurableFiles.replace(file, CheckpointLines.format(entries), true);
  }

  /** Returns whether the epoch before was known and lower. Later versions carry the new one. */
  boolean enterTierEpoch(int epoch) {
    boolean isLater = tierEpoch >= 0 && epoch > tierEpoch;
    if (isLater) {
      cancel(); // a pending version must not get the new epoch
    }
    tierEpoch = epoch;
    return isLater;
  }

  boolean exists() {
    return written != null;
  }

  /** Returns the log start offset in the file; 0 without a file. */
  long logStart() {
    Version now = written;
    return now == null ? 0 : now.logStart();
  }

  LeaderEpochs epochs() {
    Version now = written;
    return now == null ? LeaderEpochs.EMPTY : now.epochs();
  }

  /** Schedules this version for the next flush. */
  void want(Version version) {
    wanted = version;
  }

  /** The local start that was last wanted; -1 for none. */
  long wantedLocalStart() {
    return wanted == null ? -1 : wanted.localStart();
  }

  /** Whether the segments below this offset may be deleted. */
  boolean allows(long localStart) {
    return wantedLocalStart() == localStart && wanted == written;
  }

  /** Returns the version that a new flush passes to {@link #store}; null for none. */
  Version unwritten() {
    return wanted == written ? null : wanted;
  }

  /**
   * Fsyncs the producer snapshot at the local start and writes the file, unless the version is no
   * longer wanted. Any thread.
   */
  synchronized void store(Version version) throws IOException {
    if (version == wanted) {
      DurableFiles.forceFile(
          LogFiles.path(directory, version.localStart(), LogFiles.PRODUCER_SNAPSHOT));
      write(directory, version.logStart(), tierEpoch, version.epochs());
      written = version;
    }
  }

  /**
   * The log is truncated or closed: no running flush may write, and no segment may be deleted yet.
   */
  synchronized void cancel() {
    wanted = null;
  }

  /** Removes the file permanently, if there is one. */
  void remove() throws IOException {
    cancel();
    if (written != null) {
      Files.deleteIfExists(directory.resolve(LogFiles.TIER_MARK));
      DurableFiles.forceDirectory(directory);
      written = null;
    }
  }
}
