package milena.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import milena.log.disk.DurableFiles;
import milena.log.disk.JournalMark;
import milena.log.disk.LogFiles;
import milena.log.segment.BatchHeaders;
import milena.log.segment.DamagedLogException;

/** Lists the files in a partition's directory, after cleaning up the leftovers of a crash. */
final class PartitionFiles {
  private static final String[] LEFTOVERS = {LogFiles.DELETED, LogFiles.CLEANED, ".tmp", ".new"};

  private final Path directory;
  private final Set<String> names = new HashSet<>();
  private final TreeSet<Long> segments = new TreeSet<>();
  private final List<Long> snapshots = new ArrayList<>();

  private PartitionFiles(Path directory) {
    this.directory = directory;
  }

  /** Lists the directory, or creates it. */
  static PartitionFiles find(Path directory) throws IOException {
    PartitionFiles files = new PartitionFiles(directory);
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
      return files;
    }
    files.names.addAll(LogFiles.namesIn(directory));
    files.completeSwaps();
    files.removeLeftovers();
    for (String name : files.names) {
      long offset = LogFiles.offsetOf(name, LogFiles.LOG);
      if (offset >= 0) {
        files.segments.add(offset);
      }
      offset = LogFiles.offsetOf(name, LogFiles.PRODUCER_SNAPSHOT);
      if (offset >= 0) {
        files.snapshots.add(offset);
      }
    }
    return files;
  }

  /** Lets complete compacted segments replace their sources. */
  private void completeSwaps() throws IOException {
    boolean changed = false;
    for (String name : List.copyOf(names)) {
      long base = LogFiles.offsetOf(name, LogFiles.LOG + LogFiles.SWAP);
      if (base >= 0) {
        long end = endOffset(directory.resolve(name), base);
        for (String other : names) {
          long source = LogFiles.offsetOf(other, LogFiles.LOG);
          if (source >= base && (source < end || source == base)) {
            renameSegment(source, "", LogFiles.DELETED);
          }
        }
        renameSegment(base, LogFiles.SWAP, "");
        changed = true;
      }
    }
    if (changed) {
      names.clear();
      names.addAll(LogFiles.namesIn(directory));
    }
  }

  private void renameSegment(long base, String from, String to) throws IOException {
    for (String kind : LogFiles.toRename(to)) {
      DurableFiles.moveIfExists(
          LogFiles.path(directory, base, kind + from), LogFiles.path(directory, base, kind + to));
    }
  }

  private static long endOffset(Path log, long base) throws IOException {
    try (FileChannel file = FileChannel.open(log, StandardOpenOption.READ)) {
      BatchHeaders headers = new BatchHeaders(file, 0, (int) file.size());
      long end = base;
      while (headers.next()) {
        end = headers.header().nextOffset();
      }
      return end;
    }
  }

  private void removeLeftovers() throws IOException {
    for (String name : List.copyOf(names)) {
      for (String leftover : LEFTOVERS) {
        if (name.endsWith(leftover) && !name.equals(LogFiles.SEGMENT_LIST)
            || name.endsWith(LogFiles.SWAP)) {
          Files.deleteIfExists(directory.resolve(name));
          names.remove(name);
        }
      }
    }
  }

  /** Base offsets of the segments. */
  TreeSet<Long> segments() {
    return segments;
  }

  /** Offsets of the producer snapshots. */
  List<Long> snapshots() {
    return snapshots;
  }

  List<JournalMark> journalMarks() {
    return JournalMark.among(names, directory);
  }

  boolean has(String name) {
    return names.contains(name);
  }

  boolean has(long offset, String suffix) {
    return names.contains(LogFiles.name(offset, suffix));
  }

  int sizeOfLog(long baseOffset) throws IOException {
    Path log = LogFiles.path(directory, baseOffset, LogFiles.LOG);
    long size = Files.size(log);
    if (size > Integer.MAX_VALUE) {
      throw new DamagedLogException("A segment can't be larger than 2 GiB: " + log);
    }
    return (int) size;
  }
}
