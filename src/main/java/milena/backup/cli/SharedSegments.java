package milena.backup.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import milena.backup.restore.BackupSegment;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogFiles;

/**
 * Starts a partition of the next backup with the segments of the previous one. Files that no longer
 * change are hard links, so they cost neither time nor space, and all others are copies.
 */
final class SharedSegments {
  /** A larger last segment is closed instead of copied. */
  private static final long COPIED_BYTES_MAX = 4 << 20;

  private SharedSegments() {}

  /**
   * @param isComplete false if the previous backup was interrupted, so its end may be torn
   */
  static void share(Path from, Path to, boolean isComplete) throws IOException {
    Files.createDirectory(to);
    List<Long> bases = BackupSegment.baseOffsets(from);
    long active = bases.get(bases.size() - 1);
    BackupSegment last = BackupSegment.read(from, active);
    if (isComplete && last.sizeInBytes() > COPIED_BYTES_MAX && last.nextOffset() > active) {
      active = last.nextOffset();
      Files.createFile(LogFiles.path(to, active, LogFiles.LOG));
    }
    linkOrCopy(from, to, active);
  }

  /** For a partition that is never appended to again, so its last segment is shared, too. */
  static void shareAll(Path from, Path to) throws IOException {
    linkOrCopy(from, Files.createDirectory(to), Long.MAX_VALUE);
  }

  private static void linkOrCopy(Path from, Path to, long active) throws IOException {
    for (String name : LogFiles.namesIn(from)) {
      if (!isOfSegmentBefore(name, active) || !link(from.resolve(name), to.resolve(name))) {
        DurableFiles.forceFile(Files.copy(from.resolve(name), to.resolve(name)));
      }
    }
    DurableFiles.forceDirectory(to);
  }

  private static boolean isOfSegmentBefore(String name, long baseOffset) {
    return Stream.of(LogFiles.LOG, LogFiles.OFFSET_INDEX, LogFiles.TIME_INDEX)
        .map(suffix -> LogFiles.offsetOf(name, suffix))
        .anyMatch(base -> base >= 0 && base < baseOffset);
  }

  /** False if the file system has no hard links. */
  private static boolean link(Path existing, Path link) {
    try {
      Files.createLink(link, existing);
      return true;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }
}
