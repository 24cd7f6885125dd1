package milena.common;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/** Looks up how many file descriptors this process may have open. */
public final class FileDescriptors {
  private FileDescriptors() {}

  /** Returns the current limit; empty if there is none, or it cannot be read now. */
  public static OptionalLong limit() {
    if (!Platform.current().isLinux()) {
      return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
              && unix.getMaxFileDescriptorCount() > 0
          ? OptionalLong.of(unix.getMaxFileDescriptorCount())
          : OptionalLong.empty();
    }
    // The MBean is slow to load, and stays broken if no descriptor is free at that moment.
    try {
      return Files.readAllLines(Path.of("/proc/self/limits")).stream()
          .filter(line -> line.startsWith("Max open files"))
          .mapToLong(line -> Long.parseLong(line.split(" +")[3]))
          .findFirst();
    } catch (IOException | NumberFormatException e) {
      return OptionalLong.empty();
    }
  }
}
