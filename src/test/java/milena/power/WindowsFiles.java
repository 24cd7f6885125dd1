package milena.power;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Fails the calls that Windows would fail, for files that were opened with NIO. As on its older
 * file systems, a deleted file keeps its name until it is closed.
 */
final class WindowsFiles {
  private static final Pattern FORBIDDEN_NAME =
      Pattern.compile("(?i).*[<>:\"|?*\\\\].*|.*[. ]|(con|prn|aux|nul|(com|lpt)\\d)(\\..*)?");

  private static final Map<FileChannel, Path> OPEN = new HashMap<>();

  private WindowsFiles() {}

  /** Stands in for a method of {@link Files} or {@link FileChannel}. */
  static Object call(String name, MethodHandle original, Object[] arguments) throws Throwable {
    if (name.equals("map")) {
      throw new IOException("A mapped file can't be truncated or deleted until a GC unmaps it");
    }
    if (!(arguments[0] instanceof Path given)) {
      return Disk.call(name, original, arguments);
    }
    Path path = given.toAbsolutePath();
    synchronized (WindowsFiles.class) {
      OPEN.keySet().removeIf(channel -> !channel.isOpen());
      if (name.equals("move")) {
        return move(path, ((Path) arguments[1]).toAbsolutePath(), original, arguments);
      } else if (!name.startsWith("delete")) {
        requireUsable(path);
      } else if (hasOpenFiles(path)) {
        throw new DirectoryNotEmptyException(path.toString());
      }
      if (name.equals("open") && Files.isDirectory(path)) {
        throw new AccessDeniedException(path.toString());
      }
      Object result = Disk.call(name, original, arguments);
      if (result instanceof FileChannel channel) {
        OPEN.put(channel, path);
      }
      return result;
    }
  }

  private static Object move(Path from, Path to, MethodHandle original, Object[] arguments)
      throws Throwable {
    requireUsable(to);
    if (hasOpenFiles(from) || OPEN.containsValue(to)) {
      throw new AccessDeniedException(from.toString(), to.toString(), "a file is open");
    }
    Object result = Disk.call("move", original, arguments);
    OPEN.replaceAll((channel, path) -> path.equals(from) ? to : path);
    return result;
  }

  private static void requireUsable(Path path) throws IOException {
    if (path.startsWith("/dev") || FORBIDDEN_NAME.matcher("" + path.getFileName()).matches()) {
      throw new NoSuchFileException(path.toString());
    }
    if (OPEN.containsValue(path) && Files.notExists(path)) {
      throw new AccessDeniedException(path.toString(), null, "its deletion is pending");
    }
  }

  private static boolean hasOpenFiles(Path directory) {
    return !openBelow(directory).isEmpty();
  }

  /** The open files in this directory and those below it. */
  static synchronized List<Path> openBelow(Path directory) {
    OPEN.keySet().removeIf(channel -> !channel.isOpen());
    return OPEN.values().stream()
        .filter(path -> path.startsWith(directory) && !path.equals(directory))
        .toList();
  }
}
