package milena.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import milena.common.Platform;

/**
 * Finds free ports for listeners whose addresses must be known in advance or survive a restart. Use
 * port 0 where that isn't needed.
 *
 * <p>The ports are below the range for outgoing connections and port 0, so no other process takes
 * one by chance while its owner is down. A JVM reuses a port only after {@link #REMEMBERED} others,
 * and gets none that another JVM of this user was given, so that tests can run in several.
 */
public final class FreePorts {
  /**
   * The system property that names another lock file, for processes that must leave no temporary
   * file.
   */
  private static final String CLAIMS_PROPERTY = "milena.ports";

  private static final int FROM = 15_000;
  private static final int UNTIL = 30_000;
  private static final int TRIES = 10_000;

  /** Half of the range, so that ports never run out. */
  private static final int REMEMBERED = 7_500;

  /** The JVM that was given port N locks byte N of this file until it exits. */
  private static final Optional<FileChannel> CLAIMS = openClaims();

  /** The ports given out and their locks, oldest first. */
  private static final Map<Integer, Optional<FileLock>> GIVEN = new LinkedHashMap<>();

  private FreePorts() {}

  /**
   * Returns this many free ports.
   *
   * @throws IllegalStateException when there are none
   */
  public static List<Integer> some(int count) {
    return IntStream.range(0, count).mapToObj(i -> withOffsets(0)).toList();
  }

  /**
   * Returns a port which is free, as are those at the given distances from it.
   *
   * @param offsets distances, 0 included
   * @throws IllegalStateException when there is none
   */
  public static synchronized int withOffsets(int... offsets) {
    for (int i = 0; i < TRIES; i++) {
      int base = ThreadLocalRandom.current().nextInt(FROM, UNTIL);
      List<Integer> ports = new ArrayList<>();
      for (int offset : offsets) {
        ports.add(base + offset);
      }
      if (ports.stream().noneMatch(GIVEN::containsKey)
          && ports.stream().allMatch(port -> isFree(port) && claim(port))) {
        forgetOldest();
        return base;
      }
    }
    throw new IllegalStateException("All ports from " + FROM + " to " + UNTIL + " are taken");
  }

  private static Optional<FileChannel> openClaims() {
    String usual =
        System.getProperty("java.io.tmpdir") + "/milena-ports-" + System.getProperty("user.name");
    Path file = Path.of(System.getProperty(CLAIMS_PROPERTY, usual));
    try {
      return Optional.of(
          FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
    } catch (IOException e) {
      return Optional.empty(); // without the lock file, another JVM may get the same port
    }
  }

  private static boolean claim(int port) {
    try {
      if (CLAIMS.isEmpty()) {
        GIVEN.put(port, Optional.empty());
        return true;
      }
      Optional<FileLock> lock = Optional.ofNullable(CLAIMS.get().tryLock(port, 1, false));
      lock.ifPresent(own -> GIVEN.put(port, lock));
      return lock.isPresent();
    } catch (OverlappingFileLockException e) {
      return false; // this class was loaded twice, and the other has given the port away
    } catch (IOException e) {
      throw new IllegalStateException("The file of claimed ports can't be locked", e);
    }
  }

  private static void forgetOldest() {
    Iterator<Optional<FileLock>> oldest = GIVEN.values().iterator();
    while (GIVEN.size() > REMEMBERED) {
      Optional<FileLock> lock = oldest.next();
      oldest.remove();
      try {
        if (lock.isPresent()) {
          lock.get().release();
        }
      } catch (IOException e) {
        // The lock is released when the JVM exits.
      }
    }
  }

  private static boolean isFree(int port) {
    // Only on Linux does the wildcard address conflict with listeners on every other address.
    InetAddress address = Platform.current().isLinux() ? null : InetAddress.getLoopbackAddress();
    try (ServerSocket socket = new ServerSocket(port, 0, address)) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
