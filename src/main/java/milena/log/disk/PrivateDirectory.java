package milena.log.disk;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Creates directories and files for records and secrets, such as the passwords in the metadata.
 * Other users of the machine can't read them; the owner and the group can.
 */
public final class PrivateDirectory {
  private static final Set<PosixFilePermission> OF_OTHERS =
      Set.of(
          PosixFilePermission.OTHERS_READ,
          PosixFilePermission.OTHERS_WRITE,
          PosixFilePermission.OTHERS_EXECUTE);

  private PrivateDirectory() {}

  /** Creates a file that only its owner can read. Fails if the file exists. */
  public static Path createFile(Path file) throws IOException {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? Files.createFile(
            file,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
        : Files.createFile(file);
  }

  /** Creates a directory, or removes other users' permissions from an existing one. */
  public static void create(Path directory) throws IOException {
    DurableFiles.createDirectories(directory);
    PosixFileAttributeView view =
        Files.getFileAttributeView(directory, PosixFileAttributeView.class);
    if (view == null) {
      return; // the operating system has no such rights
    }
    Set<PosixFilePermission> rights = view.readAttributes().permissions();
    if (rights.removeAll(OF_OTHERS)) {
      try {
        view.setPermissions(rights);
      } catch (FileSystemException e) {
        // The directory belongs to another user, who decides about it.
      }
    }
  }
}
