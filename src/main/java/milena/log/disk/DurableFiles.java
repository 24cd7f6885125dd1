package milena.log.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import milena.common.Platform;

/** Replaces small files atomically: readers find the old or the new content, even after a crash. */
public final class DurableFiles {
  private DurableFiles() {}

  /**
   * Writes a temporary file and renames it.
   *
   * @param sync whether to flush the new content to disk
   */
  public static void replace(Path file, byte[] content, boolean sync) throws IOException {
    replace(file, ByteBuffer.wrap(content), sync);
  }

  /** The same for the buffer's remaining bytes. */
  public static void replace(Path file, ByteBuffer content, boolean sync) throws IOException {
    Path next = temporary(file);
    try (FileChannel channel =
        FileChannel.open(
            next,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      while (content.hasRemaining()) {
        channel.write(content);
      }
      if (sync) {
        channel.force(true);
      }
    }
    move(next, file);
    if (sync) {
      forceDirectory(file.getParent());
    }
  }

  /** Where {@link #replace} writes first. If that file exists, it keeps its owner and mode. */
  public static Path temporary(Path file) {
    return file.resolveSibling(file.getFileName() + ".tmp");
  }

  /** Creates a directory and its missing parents, and flushes their names to disk. */
  static void createDirectories(Path directory) throws IOException {
    Path created = directory.toAbsolutePath();
    Path existing = created;
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    Files.createDirectories(directory);
    for (; !created.equals(existing); created = created.getParent()) {
      forceDirectory(created.getParent());
    }
  }

  /** Flushes a directory's entries to disk, where the operating system can. */
  public static void forceDirectory(Path directory) throws IOException {
    if (!Platform.current().canSyncDirectories()) {
      return;
    }
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Flushes the file to disk, unless it was deleted meanwhile. */
  public static void forceFile(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    } catch (NoSuchFileException gone) {
      // The segment was deleted.
    }
  }

  public static void moveIfExists(Path from, Path to) throws IOException {
    if (Files.exists(from)) {
      move(from, to);
    }
  }

  /** Renames a file or a directory atomically. A file of the new name is replaced. */
  public static void move(Path from, Path to) throws IOException {
    Platform.current().retryWhileInUse(() -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
  }
}
