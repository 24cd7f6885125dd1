package milena.log.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import milena.common.Platform;

/**
 * Distinguishes a process crash from an operating system crash: a log directory stores the id of
 * the boot that last used it. After a mere process crash, all written data is still in the page
 * cache, flushed or not, except for what the disk rejected.
 *
 * <p>A copy that was taken while the broker ran has the same boot id, but may lack records. So a
 * second file records the inode and ctime of the first, which no copy of the files preserves.
 */
public final class BootMark {
  /** The state of the mark at startup. */
  public enum Found {
    /** These very files were last used in this boot. */
    SAME_BOOT,
    /** The files are copies of those that the broker wrote. */
    COPY,
    /** Another boot, no mark, or files that were touched and may be copies. */
    UNKNOWN
  }

  private static final Path THIS_BOOT = Path.of("/proc/sys/kernel/random/boot_id");
  private static final String FILE = "milena.boot";
  private static final String INODE_FILE = "milena.boot.inode";

  private BootMark() {}

  /** Systems without boot ids never find the same boot. */
  public static Found find(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    String now = thisBoot();
    String recorded = read(directory.resolve(INODE_FILE));
    Found found = !now.isEmpty() && now.equals(read(file)) ? Found.SAME_BOOT : Found.UNKNOWN;
    // Earlier releases recorded no inode. A chown changes the ctime, too, so that proves no copy.
    if (recorded.contains(" ") && Files.exists(file) && !recorded.equals(inodeOf(file))) {
      boolean isSameInode = recorded.split(" ")[0].equals(inodeOf(file).split(" ")[0]);
      found = isSameInode ? Found.UNKNOWN : Found.COPY;
    }
    return found;
  }

  /** Stores this boot's id in the directory, and returns what was found before. */
  public static Found replace(Path directory) throws IOException {
    Found found = find(directory);
    Path file = directory.resolve(FILE);
    Path inodeFile = directory.resolve(INODE_FILE);
    if (Files.notExists(file)) {
      // If a power loss kept the old inode number, the new file would look like a copy.
      Files.deleteIfExists(inodeFile);
    }
    // A crash between the two writes must not spoil a mark that is valid already.
    if (found != Found.SAME_BOOT || read(inodeFile).isEmpty()) {
      Files.writeString(file, thisBoot() + "\n");
      Files.writeString(inodeFile, inodeOf(file) + "\n");
    }
    return found;
  }

  private static String thisBoot() throws IOException {
    return Platform.current().isLinux() ? read(THIS_BOOT) : "";
  }

  private static String read(Path file) throws IOException {
    return Files.isReadable(file)
        ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip()
        : "";
  }

  /** The inode number and the ctime; empty on file systems without them. */
  private static String inodeOf(Path file) throws IOException {
    if (!file.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return "";
    }
    Map<String, Object> attributes = Files.readAttributes(file, "unix:ino,ctime");
    return attributes.get("ino") + " " + attributes.get("ctime");
  }

  /**
   * Removes the id after a disk error: written data may be lost as after a crash of the operating
   * system.
   */
  public static void remove(Path directory) {
    try {
      Files.deleteIfExists(directory.resolve(FILE));
    } catch (IOException e) {
      // A failed disk may reject this, too.
    }
  }
}
