package milena.node.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import milena.broker.partition.ReplicaDirectory;
import milena.common.FileErrors;
import milena.common.Problem;
import milena.common.Problem.Kind;
import milena.common.Problems;
import milena.log.disk.DiskSpace;
import milena.log.journal.JournalReplay;

/**
 * Reports a node's disks that are nearly full, full, or have failed, and journals that it could not
 * replay. This class is thread-safe.
 */
public record DiskWatch(Problems problems) {
  /** Reports a log directory's last measurement, and so doesn't block. */
  public void checkSpace(ReplicaDirectory directory) {
    String key = "full " + directory;
    if (directory.isOnline() && directory.space().isFull()) {
      String text =
          "The disk of node %d is full, so it rejects records for the partitions in %s. Lower the"
              + " retention, delete records or topics, reassign partitions, or enlarge the disk."
              + " Compaction may lack the room to free space. Writes resume without a restart.";
      problems.report(
          key,
          new Problem(
              Kind.DISK_FAILED, problems.nodeId(), text.formatted(problems.nodeId(), directory)));
    } else {
      problems.end(key, "The disk of %s is no longer full.".formatted(directory));
    }
    directory.space().usage().ifPresent(usage -> space(directory.path(), usage));
  }

  /** Measures a directory that holds no replicas. Blocks. */
  public void checkSpace(Path directory) {
    new DiskSpace(directory).currentUsage().ifPresent(usage -> space(directory, usage));
  }

  /** Blocks. */
  public void checkKeptJournal(Path directory) {
    String key = "journal " + directory;
    if (Files.exists(directory.resolve(JournalReplay.KEPT_FILE))) {
      String text =
          "Node %d did not restore some records from the journal in %s, because it or their segments are damaged or were changed after a crash. Its log names them. Check those partitions, and then delete milena.journal.*.unused*."
              .formatted(problems.nodeId(), directory);
      problems.report(key, new Problem(Kind.DATA_AT_RISK, problems.nodeId(), text));
    } else {
      problems.end(key, null);
    }
  }

  void space(Path directory, DiskSpace.Usage usage) {
    long freeBytes = usage.freeBytes();
    String key = "space " + directory;
    long lowBytes = usage.lowBytes();
    if (freeBytes < lowBytes) {
      String text =
          "The disk of node %d is nearly full: %s has less than %d MiB left. Free space, shorten retention or move partitions: a broker rejects records for a full disk."
              .formatted(problems.nodeId(), directory, (lowBytes >> 20) + 1);
      problems.report(key, new Problem(Kind.DISK_LOW, problems.nodeId(), text));
    } else if (freeBytes
        > lowBytes + lowBytes / 2) { // hysteresis, so that the warning doesn't flap
      problems.end(key, "The disk of %s has free space again.".formatted(directory));
    }
  }

  /** A log directory is offline until the node restarts. */
  public void failed(ReplicaDirectory directory) {
    directory
        .failure()
        .ifPresent(
            cause ->
                failed(
                    directory.path(), "Log directory %s is offline".formatted(directory), cause));
  }

  /**
   * @param effect what the node can't do any more
   */
  public void failed(Path directory, String effect, IOException cause) {
    // The exception's only clue is its message, which is in the system's language.
    boolean isFull =
        new DiskSpace(directory)
            .currentUsage()
            .filter(usage -> usage.freeBytes() < usage.lowBytes())
            .isPresent();
    String text =
        (isFull
                ? "The disk of node %d is full. %s: %s. Free space there, and restart the node."
                : "A disk of node %d has failed. %s: %s. Repair it, and restart the node.")
            .formatted(problems.nodeId(), effect, FileErrors.reason(cause));
    problems.report("disk " + directory, new Problem(Kind.DISK_FAILED, problems.nodeId(), text));
  }

  /** Reports a failure of the metadata log, if an I/O error caused it. */
  public void metadataLogFailed(Path directory, Throwable failure) {
    Throwable root = failure;
    while (root != null && root.getCause() != null) {
      root = root.getCause();
    }
    if (root instanceof IOException cause) {
      failed(directory, "The metadata log in %s can't be written".formatted(directory), cause);
    }
  }
}
