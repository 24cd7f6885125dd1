package milena.backup.restore;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.stream.Stream;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogDirectory;
import milena.log.disk.LogFiles;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.format.ImageCodec;

/**
 * Locks and updates the directory of a backup, which is laid out like a log directory. The next
 * backup is written to a subdirectory, and replaces the previous one only when it is complete:
 *
 * <pre>
 *   backup.partial    is being written; the previous backup is untouched
 *   backup.complete   counts; the previous backup is being deleted
 *   backup.moving     counts; its files are being moved up
 * </pre>
 *
 * The next command that opens the directory finishes an interrupted replacement.
 */
public final class BackupDirectory implements Closeable {
  /** The file with the metadata. */
  public static final String IMAGE = "cluster.image";

  /** The file with the id of the backup's key; empty or missing in a plain backup. */
  public static final String KEY_ID = "key.id";

  /** The entry of {@link HiddenConfig#BACKUP} with the name of the backup's key. */
  public static final String KEY_NAME = "key.name";

  private static final String PARTIAL = "backup.partial";
  private static final String COMPLETE = "backup.complete";
  private static final String MOVING = "backup.moving";

  private final LogDirectory logs;

  private BackupDirectory(LogDirectory logs) {
    this.logs = logs;
  }

  /** Whether a backup was started there. An unreadable directory counts, so that opening fails. */
  public static boolean isAt(Path path) {
    return Files.isDirectory(path)
        && !Stream.of(IMAGE, PARTIAL, COMPLETE, MOVING)
            .map(path::resolve)
            .allMatch(Files::notExists);
  }

  /**
   * @throws LogDirectory.InUseException if another command has opened it
   */
  public static BackupDirectory open(Path path) throws IOException {
    BackupDirectory backup = new BackupDirectory(LogDirectory.open(path));
    try {
      backup.finishReplacement();
      return backup;
    } catch (IOException e) {
      backup.close();
      throw e;
    }
  }

  /** The metadata of the backup in this directory. */
  public static ClusterImage image(Path path) throws IOException {
    try {
      return ImageCodec.decode(Files.readAllBytes(path.resolve(IMAGE)));
    } catch (IllegalArgumentException e) {
      throw new IOException(path.resolve(IMAGE) + " is damaged: " + e.getMessage(), e);
    }
  }

  /** The current backup. Only a complete one has the clean-shutdown marker. */
  public LogDirectory logs() {
    return logs;
  }

  /** The metadata of the current backup; empty before the first. */
  public Optional<ClusterImage> image() throws IOException {
    return Files.exists(at(IMAGE)) ? Optional.of(image(logs.path())) : Optional.empty();
  }

  /** The id of the key that the current backup was made with; empty if it is plain. */
  public Optional<String> keyId() throws IOException {
    return Files.exists(at(KEY_ID))
        ? Optional.of(Files.readString(at(KEY_ID), US_ASCII).strip()).filter(id -> !id.isEmpty())
        : Optional.empty();
  }

  /** Opens the directory for the next backup, with what an interrupted one has left there. */
  public LogDirectory openNext() throws IOException {
    return LogDirectory.open(at(PARTIAL));
  }

  /** Deletes an unfinished next backup. */
  public void discardNext() throws IOException {
    logs.erase(at(PARTIAL));
  }

  /** Makes the next backup, which must be closed and on disk, the current one. */
  public void replaceWithNext() throws IOException {
    rename(PARTIAL, COMPLETE);
    finishReplacement();
  }

  private void finishReplacement() throws IOException {
    if (Files.exists(at(COMPLETE))) {
      logs.takeCleanShutdownMark(); // earlier releases must not restore a mix of both
      for (LogDirectory.PartitionDirectory old : logs.partitions()) {
        logs.erase(old.path());
      }
      DurableFiles.forceDirectory(logs.path());
      rename(COMPLETE, MOVING);
    }
    if (Files.exists(at(MOVING))) {
      for (String name : LogFiles.namesIn(at(MOVING))) {
        if (!name.equals(".lock")) {
          DurableFiles.moveIfExists(at(MOVING).resolve(name), at(name));
        }
      }
      logs.markCleanShutdown(-1);
      logs.erase(at(MOVING));
    }
  }

  private void rename(String from, String to) throws IOException {
    Files.move(at(from), at(to), StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.forceDirectory(logs.path());
  }

  private Path at(String name) {
    return logs.path().resolve(name);
  }

  @Override
  public void close() throws IOException {
    logs.close();
  }
}
