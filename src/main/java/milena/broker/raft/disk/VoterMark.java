package milena.broker.raft.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import milena.log.disk.ChecksummedLine;
import milena.log.disk.CopyDetector;
import milena.log.disk.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a voter notice at startup that it may lack entries which it has acknowledged. The mark
 * records the last applied entry, whether the voter runs, and the {@link CopyDetector}'s
 * fingerprint. The mark is inside the log's directory, which may be restored alone. Thread-safe.
 */
public final class VoterMark {
  private static final Logger LOG = LoggerFactory.getLogger(VoterMark.class);
  private static final String RUNNING = "running";
  private static final String STOPPED = "stopped";

  /** The state of a metadata log at startup. */
  public enum Found {
    /** Nothing shows that entries are missing. */
    ORIGINAL,
    /** A copy of a stopped voter's log, which was either moved or restored. */
    COPY,
    /** A copy of a running or crashed voter's log; nothing in the files tells which. */
    UNCLEAN_COPY,
    /** A log that lacks entries which the voter has applied. */
    SHORTENED
  }

  private final Path file;
  private final CopyDetector detector;
  private long recordedIndex = Long.MIN_VALUE;
  private boolean isStopped;
  private boolean isCopy;

  /**
   * @param group Ratis's directory
   */
  public VoterMark(Path group) {
    this.file = group.resolveSibling("voter");
    this.detector =
        new CopyDetector(List.of(file, file.getParent(), group, group.resolve("current")), false);
  }

  /**
   * @param lastIndex the last entry in the log or its snapshot
   */
  public synchronized Found find(long lastIndex) throws IOException {
    String[] fields = ChecksummedLine.read(file).orElse("").split(" ", 3);
    if (fields.length < 3) {
      return Found.ORIGINAL;
    }
    isCopy = detector.compare(fields[2]) != CopyDetector.Origin.ORIGINAL;
    if (lastIndex < Long.parseLong(fields[0])) {
      return Found.SHORTENED;
    }
    if (!isCopy) {
      return Found.ORIGINAL;
    }
    return fields[1].equals(RUNNING) ? Found.UNCLEAN_COPY : Found.COPY;
  }

  /** Replaces what {@link #find} has seen, so call it only when the voter has caught up. */
  public synchronized void running(long appliedIndex) {
    if (appliedIndex > recordedIndex && !isStopped) {
      write(appliedIndex, RUNNING);
    }
  }

  public synchronized void stopped() {
    if (recordedIndex != Long.MIN_VALUE) {
      write(recordedIndex, STOPPED);
    }
    isStopped = true;
  }

  private void write(long index, String state) {
    recordedIndex = index;
    try {
      if (isCopy || Files.notExists(file)) {
        // Deleting a copy and copying again gives the same inodes on ext4, but not this later one.
        DurableFiles.replace(file, new byte[0], false);
        isCopy = false;
      }
      ChecksummedLine.write(file, index + " " + state + " " + detector.fingerprint());
    } catch (IOException e) {
      LOG.debug("Can't write {}; the voter continues without it", file, e);
    }
  }
}
