package milena.log.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tells a crash of the process from one of the operating system: a log directory stores the id of
 * the boot that last used it. After a mere process crash, all written data is still in the page
 * cache, flushed or not, except for what the disk refused.
 */
public final class BootMark {
  private static final Path THIS_BOOT = Path.of("/proc/sys/kernel/random/boot_id");
  private static final String FILE = "milena.boot";

  private BootMark() {}

  /**
   * Stores this boot's id in the directory. Returns whether it was there already; always false on
   * systems without boot ids.
   */
  public static boolean replace(Path directory) throws IOException {
    String now = Files.isReadable(THIS_BOOT) ? Files.readString(THIS_BOOT).strip() : "";
    Path file = directory.resolve(FILE);
    String before = Files.isReadable(file) ? Files.readString(file).strip() : "";
    if (!now.equals(before)) {
      Files.writeString(file, now + "\n");
    }
    return !now.isEmpty() && now.equals(before);
  }

  /**
   * Removes the id after a disk error: written data may be lost as after a crash of the operating
   * system.
   */
  public static void remove(Path directory) {
    try {
      Files.deleteIfExists(directory.resolve(FILE));
    } catch (IOException e) {
      // A failed disk may refuse this, too.
    }
  }
}
