package milena.testkit.inside;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import milena.log.disk.LogFiles;
import milena.testkit.process.Folders;

/**
 * Owns the temporary directory of a {@link HostProcess}, and holds a lock in it. If the process is
 * killed before it can clean up, the next process finds the lock free and deletes the directory.
 *
 * @param lock stays open for as long as the process lives
 */
record HostDirectory(Path path, FileChannel lock) {
  private static final String PREFIX = "milena-nodes-";
  private static final String LOCK = "lock";

  static HostDirectory create(Path temporary) throws IOException {
    Path path = Files.createTempDirectory(temporary, PREFIX);
    // The file gets its name when it is locked, so that no other process takes the directory for
    // dead.
    Path unnamed = Files.createTempFile(path, LOCK, null);
    FileChannel lock = FileChannel.open(unnamed, StandardOpenOption.WRITE);
    lock.lock();
    Files.move(unnamed, path.resolve(LOCK));
    try (DirectoryStream<Path> all = Files.newDirectoryStream(temporary, PREFIX + "*")) {
      for (Path other : all) {
        if (!other.equals(path)) {
          deleteIfAbandoned(other, path);
        }
      }
    }
    return new HostDirectory(path, lock);
  }

  private static void deleteIfAbandoned(Path other, Path own) {
    try {
      // Opening another user's file could block.
      if (!Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))) {
        return;
      }
      try (FileChannel lock = FileChannel.open(other.resolve(LOCK), StandardOpenOption.WRITE)) {
        if (lock.tryLock() != null) {
          new HostDirectory(other, lock).delete();
        }
      }
    } catch (IOException | UncheckedIOException e) {
      // The directory is being created or deleted.
    }
  }

  /**
   * Deletes the lock last, so that the next process deletes what is left. On Windows, that is the
   * native libraries which this process has loaded.
   */
  void delete() {
    try {
      for (String name : LogFiles.namesIn(path)) {
        if (!name.equals(LOCK)) {
          Folders.delete(path.resolve(name));
        }
      }
      lock.close();
      Folders.delete(path);
    } catch (IOException | UncheckedIOException e) {
      // The next process tries again.
    }
  }
}
