package milena.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import milena.common.OffsetRange;
import milena.log.disk.CheckpointLines;
import milena.log.disk.DurableFiles;
import milena.log.disk.LogFiles;
import milena.log.segment.Segment;

/**
 * Maintains the file that lists the sealed segments which a log must have, so that recovery can
 * tell lost files from retention and compaction. It is a checkpoint whose first entry is an offset
 * from which the broker has given up no records; each other entry is a segment's base offset and
 * size.
 *
 * <p>Releases 0.5 to 0.7 also wrote an entry that looks like a segment at offset -1. It has no
 * effect.
 *
 * <p>The log's writer shortens the list before it deletes or replaces a segment. A flush extends it
 * on another thread, so that no append waits for it. That needs no fsync: a list that is missing,
 * torn or too short raises no alarm.
 */
final class SegmentList {
  /** The contents of the file. */
  record Content(OptionalLong start, NavigableMap<Long, Integer> sizes) {
    static final Content NONE = new Content(OptionalLong.empty(), new TreeMap<>());

    /**
     * The offsets whose segments are gone or shorter. The log's end is not checked here, since a
     * power loss may shorten it.
     */
    List<OffsetRange> missing(List<Segment> segments) throws IOException {
      List<OffsetRange> missing = new ArrayList<>();
      long previous = -1;
      for (int i = 0; i < segments.size(); i++) {
        Segment segment = segments.get(i);
        long base = segment.baseOffset();
        Long listed = sizes.higherKey(previous);
        if (listed != null && listed < base) {
          missing.add(new OffsetRange(listed, base));
        }
        if (i < segments.size() - 1 && segment.size() < sizes.getOrDefault(base, 0)) {
          missing.add(
              new OffsetRange(SegmentGaps.endOf(segment), segments.get(i + 1).baseOffset()));
        }
        previous = base;
      }
      return missing;
    }
  }

  private final Path file;
  private long start;
  private boolean exists;

  /** The log's segments, with the active one, if the file may lack some; else null. */
  private final AtomicReference<Segment[]> unlisted = new AtomicReference<>();

  private SegmentList(Path directory, long start) {
    this.file = directory.resolve(LogFiles.SEGMENT_LIST);
    this.start = start;
  }

  /** The list of a log that was just recovered. The file is replaced if it says something else. */
  static SegmentList open(Path directory, Content found, long logStart, List<Segment> segments)
      throws IOException {
    SegmentList list = new SegmentList(directory, Math.min(logStart, segments.get(0).baseOffset()));
    list.exists = found != Content.NONE;
    if (list.isNeeded(segments)
        && !found.equals(new Content(OptionalLong.of(list.start), sealedSizes(segments)))) {
      list.keep(segments);
    }
    return list;
  }

  static Content read(Path directory) throws IOException {
    byte[] bytes = Files.readAllBytes(directory.resolve(LogFiles.SEGMENT_LIST));
    String text = new String(bytes, StandardCharsets.UTF_8);
    try {
      List<String[]> entries = CheckpointLines.entries(text.lines().toList());
      NavigableMap<Long, Integer> sizes = new TreeMap<>();
      for (String[] entry : entries.subList(1, entries.size())) {
        sizes.put(Long.parseLong(entry[0]), Integer.parseInt(entry[1]));
      }
      return text.endsWith("\n")
          ? new Content(OptionalLong.of(Long.parseLong(entries.get(0)[0])), sizes)
          : Content.NONE;
    } catch (IllegalArgumentException | IndexOutOfBoundsException torn) {
      return Content.NONE;
    }
  }

  /** Schedules these segments, except the last, for the next {@link #extend}. */
  void want(Segment[] segments) {
    unlisted.set(segments);
  }

  /** Makes sure that no power loss tears the file. */
  synchronized void force() throws IOException {
    DurableFiles.forceFile(file);
  }

  /** Lists the wanted segments, unless the file has them. Any thread. */
  synchronized void extend() throws IOException {
    Segment[] segments = unlisted.getAndSet(null);
    if (segments != null) {
      try {
        write(List.of(segments));
      } catch (IOException e) {
        unlisted.compareAndSet(null, segments); // for the retry
        throw e;
      }
    }
  }

  /** Lists these segments, except the last. Call it before any other segment is deleted. */
  synchronized void keep(List<Segment> segments) throws IOException {
    keep(start, segments);
  }

  /** The same if the log's start changes, too. */
  synchronized void keep(long newStart, List<Segment> segments) throws IOException {
    start = newStart;
    unlisted.set(null);
    write(segments);
  }

  /** A new log needs no list, so that creating a partition stays cheap. */
  private boolean isNeeded(List<Segment> segments) {
    return exists || segments.size() > 1 || segments.get(0).baseOffset() > 0;
  }

  private void write(List<Segment> segments) throws IOException {
    if (isNeeded(segments)) {
      List<String> entries = new ArrayList<>(List.of(Long.toString(start)));
      for (Map.Entry<Long, Integer> each : sealedSizes(segments).entrySet()) {
        entries.add(each.getKey() + " " + each.getValue());
      }
      DurableFiles.replace(file, CheckpointLines.format(entries), false);
      exists = true;
    }
  }

  /** Removes the file, before all segments go. The log will start at this offset. */
  synchronized void clear(long newStart) throws IOException {
    Files.deleteIfExists(file);
    start = newStart;
    exists = false;
    unlisted.set(null);
  }

  /** The log is closed: no running flush may write. */
  synchronized void cancel() {
    unlisted.set(null);
  }

  private static NavigableMap<Long, Integer> sealedSizes(List<Segment> segments) {
    NavigableMap<Long, Integer> sizes = new TreeMap<>();
    for (Segment segment : segments.subList(0, segments.size() - 1)) {
      sizes.put(segment.baseOffset(), segment.size());
    }
    return sizes;
  }
}
