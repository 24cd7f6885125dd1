package milena.log.disk;

import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Distinguishes a failed disk from other causes of an {@link IOException}. It reads no messages,
 * since the operating system translates them.
 *
 * <ul>
 *   <li>A plain {@code IOException} is the kernel's rejection to read, write or fsync an open file:
 *       the disk is broken or full. So the log's own errors are all subclasses.
 *   <li>A {@link FileSystemException} is about one name: the file is gone or was there already, its
 *       name is too long, or the process has too many open files. The disk has failed only if the
 *       log directory itself is gone or takes no new entry.
 *   <li>All others are about a log: it is damaged, was truncated or closed, or a thread was
 *       interrupted.
 * </ul>
 */
final class DiskCheck {
  private static final String PROBE = ".probe";

  private DiskCheck() {}

  /**
   * Whether the error means that the directory's disk has failed.
   *
   * @param lockFile a file that the directory has while it is in use; an unmounted disk has none
   */
  static boolean hasFailed(Path lockFile, IOException error) {
    return error instanceof FileSystemException
        ? !Files.exists(lockFile) || !takesEntry(lockFile.resolveSibling(PROBE))
        : error.getClass() == IOException.class || error instanceof SyncFailedException;
  }

  /** Makes a directory, since that needs no file descriptor. */
  private static boolean takesEntry(Path probe) {
    try {
      Files.deleteIfExists(probe);
      Files.delete(Files.createDirectory(probe));
      return true;
    } catch (IOException rejected) {
      return false;
    }
  }
}
