package milena.common;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * Encapsulates the differences between operating systems. Only Linux has been run; tests {@link
 * #simulate} the others.
 *
 * <p>Windows lets a process rename and delete a file that it has opened with NIO, as Milena and
 * Ratis do. Until the file is closed, though, it can't be replaced, its name may stay taken, and
 * its directory can be neither renamed nor deleted.
 */
public enum Platform {
  /** Linux and other Unix systems. */
  LINUX,
  MACOS,
  WINDOWS;

  private static final int ATTEMPTS = 100;
  private static final long BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static volatile Platform current = of(System.getProperty("os.name"));

  /** A call that renames or deletes something. */
  public interface FileChange {
    void run() throws IOException;
  }

  public static Platform current() {
    return current;
  }

  /** For tests: makes this JVM behave as on that platform. Call it while no node runs. */
  public static void simulate(Platform platform) {
    current = platform;
  }

  static Platform of(String osName) {
    return osName.startsWith("Windows") ? WINDOWS : osName.startsWith("Mac") ? MACOS : LINUX;
  }

  /**
   * Whether there are /proc, epoll, {@code sendfile} to {@code /dev/null}, and Linux's rules for
   * ports.
   */
  public boolean isLinux() {
    return this == LINUX;
  }

  /** Windows can't open a directory as a file, and so can't fsync it. */
  public boolean canSyncDirectories() {
    return this != WINDOWS;
  }

  /** Whether an open file blocks its name and its directory. */
  public boolean locksOpenFiles() {
    return this == WINDOWS;
  }

  /** Whether the default file system takes names that differ only in case for the same. */
  public boolean ignoresCase() {
    return this != LINUX;
  }

  /** Whether the name stands for a device, as {@code aux} and {@code nul.txt} do on Windows. */
  public boolean isReservedFileName(String name) {
    return this == WINDOWS && Pattern.matches("(?i)(con|prn|aux|nul|(com|lpt)\\d)(\\..*)?", name);
  }

  /**
   * Runs the change. On Windows it retries for two seconds, since a reader or a virus scanner that
   * has a file open for a moment makes the change fail. It can't tell that from a missing
   * permission.
   */
  public void retryWhileInUse(FileChange change) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        change.run();
        return;
      } catch (FileSystemException e) {
        boolean mayBeInUse =
            e instanceof AccessDeniedException
                || e instanceof DirectoryNotEmptyException
                || e.getClass() == FileSystemException.class;
        if (!locksOpenFiles() || !mayBeInUse || attempt == ATTEMPTS) {
          throw e;
        }
        LockSupport.parkNanos(BACKOFF_NANOS);
      }
    }
  }
}
