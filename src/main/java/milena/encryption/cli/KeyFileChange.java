package milena.encryption.cli;

import static java.nio.file.attribute.PosixFilePermission.GROUP_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.function.Supplier;
import milena.cli.client.CommandFailure;
import milena.log.disk.DurableFiles;
import milena.log.disk.PrivateDirectory;

/**
 * Replaces a key file atomically and durably, so that a node never reads a partial file, even after
 * a crash.
 */
final class KeyFileChange {
  private KeyFileChange() {}

  /**
   * @param content reads the file and gives its next bytes. Meanwhile other commands can't change
   *     it, or one of two new keys would be lost
   */
  static void make(Path path, Supplier<byte[]> content) {
    try {
      // A dangling symbolic link must not become a new file that lacks the old keys.
      Path file = Files.exists(path, LinkOption.NOFOLLOW_LINKS) ? path.toRealPath() : path;
      Path next = claim(DurableFiles.temporary(file));
      try {
        if (Files.exists(file)) {
          keepReaders(file, next);
        }
        DurableFiles.replace(file, content.get(), true);
      } catch (IOException | RuntimeException e) {
        Files.deleteIfExists(next);
        throw e;
      }
    } catch (IOException e) {
      throw new CommandFailure(path + " can't be written", e);
    }
  }

  private static Path claim(Path next) throws IOException {
    try {
      return PrivateDirectory.createFile(next);
    } catch (FileAlreadyExistsException e) {
      throw new CommandFailure(
          "Another command is changing the key file. If none runs, remove " + next + ".");
    }
  }

  /**
   * A node must still read a file that root has changed: as its owner, or by a group of its own.
   */
  private static void keepReaders(Path file, Path next) throws IOException {
    PosixFileAttributes before = Files.readAttributes(file, PosixFileAttributes.class);
    PosixFileAttributeView after = Files.getFileAttributeView(next, PosixFileAttributeView.class);
    after.setOwner(before.owner());
    if (before.permissions().contains(GROUP_READ) && !before.permissions().contains(OTHERS_READ)) {
      after.setGroup(before.group());
      after.setPermissions(PosixFilePermissions.fromString("rw-r-----"));
    }
  }
}
