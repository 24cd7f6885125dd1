package milena.log.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Detects whether the disk below a directory is encrypted, as far as Linux shows it. */
public enum DiskEncryption {
  /** All that is written there passes dm-crypt. */
  YES(1, "encrypted"),

  /** No encryption is visible. This includes cloud volumes that the provider encrypts. */
  NO(0, "not encrypted"),

  /** No block device is named: overlays, network file systems, Btrfs, ZFS, other systems. */
  UNKNOWN(-1, "not known to be encrypted");

  private static final Path BLOCK_DEVICES = Path.of("/sys/dev/block");

  /** cryptsetup's library also names devices that only check what they store. */
  private static final Pattern DM_CRYPT = Pattern.compile("CRYPT-(?!VERITY|INTEGRITY|SUBDEV)");

  private final int number;
  private final String words;

  DiskEncryption(int number, String words) {
    this.number = number;
    this.words = words;
  }

  /**
   * Asks the system, which may block. A missing directory is on the disk where it would be made.
   */
  public static DiskEncryption of(Path directory) {
    Path existing = directory.toAbsolutePath();
    while (Files.notExists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    try {
      return of(BLOCK_DEVICES, (Long) Files.getAttribute(existing, "unix:dev"));
    } catch (IOException | UnsupportedOperationException e) {
      return UNKNOWN;
    }
  }

  /**
   * @param device both of its numbers, packed as by {@code makedev}
   */
  static DiskEncryption of(Path blockDevices, long device) throws IOException {
    long major = device >>> 8 & 0xfff | device >>> 32 & 0xffff_f000L;
    long minor = device & 0xff | device >>> 12 & 0xffff_ff00L;
    Path entry = blockDevices.resolve(major + ":" + minor);
    if (Files.notExists(entry)) {
      return UNKNOWN;
    }
    return encrypts(entry.toRealPath()) ? YES : NO;
  }

  /** A volume or an array is encrypted if all devices below it are. */
  private static boolean encrypts(Path device) throws IOException {
    if (Files.exists(device.resolve("partition"))) {
      return encrypts(device.getParent());
    }
    Path uuid = device.resolve("dm/uuid");
    if (Files.exists(uuid) && DM_CRYPT.matcher(Files.readString(uuid)).lookingAt()) {
      return true;
    }
    List<Path> below;
    try (Stream<Path> slaves = Files.list(device.resolve("slaves"))) {
      below = slaves.toList();
    }
    for (Path each : below) {
      if (!encrypts(each.toRealPath())) {
        return false;
      }
    }
    return !below.isEmpty();
  }

  /** 1, 0 or -1, as metrics and messages show it. */
  public int number() {
    return number;
  }

  /** Returns the words that follow "its disk is" in messages. */
  @Override
  public String toString() {
    return words;
  }
}
