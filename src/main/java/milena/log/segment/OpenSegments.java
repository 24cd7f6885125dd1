package milena.log.segment;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import milena.common.FileDescriptors;

/**
 * Limits the number of open segment files. At the limit, the files that were opened first are
 * closed unless they are in use, and their next use opens them again.
 *
 * <p>This class is thread-safe. A file calls it while holding the file's lock, so it never calls a
 * file while holding its own lock.
 */
final class OpenSegments {
  /** Half of the process's descriptors; connections and other files need the rest. */
  static final OpenSegments OF_PROCESS =
      new OpenSegments(() -> FileDescriptors.limit().orElse(0) / 2);

  /** This many files are always allowed, so a small node never looks up the limit. */
  static final int FEW = 128;

  /** Bounds the time that one opening spends on files that turn out to be in use. */
  private static final int TRIES = 16;

  private final LongSupplier bound;
  private final Set<SegmentFile> open = new LinkedHashSet<>();

  /** Zero until the limit is known. Reading it fails while no descriptor is free. */
  private long max;

  OpenSegments(LongSupplier bound) {
    this.bound = bound;
  }

  synchronized void opened(SegmentFile file) {
    open.add(file);
  }

  synchronized void closed(SegmentFile file) {
    open.remove(file);
  }

  /** Makes room for one more. The caller must hold no file's lock. */
  void makeRoom() {
    SegmentFile oldest;
    for (int i = 0; i < TRIES && (oldest = nextToClose()) != null; i++) {
      oldest.closeUntilNeeded();
    }
  }

  /**
   * Returns null if there is room. The file goes to the back, since it stays open if it is in use.
   */
  private synchronized SegmentFile nextToClose() {
    if (open.size() < FEW) {
      return null;
    }
    if (max == 0) {
      max = bound.getAsLong();
    }
    if (max == 0 || open.size() < max) {
      return null;
    }
    SegmentFile oldest = open.iterator().next();
    open.remove(oldest);
    open.add(oldest);
    return oldest;
  }
}
