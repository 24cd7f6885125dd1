package milena.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import milena.log.disk.LogFiles;
import milena.log.segment.BatchHeaders;
import milena.log.segment.Segment;
import milena.record.RecordBatch;

/**
 * Finds sealed segments that were deleted or shortened. It reads only the last batches of an intact
 * segment, and loads no index. Call it from the log's writer, with the present view.
 */
public final class SegmentGaps {
  /**
   * @param end the offset after the last batch that was reached
   * @param isSparse whether offsets are missing between or within batches, as after compaction
   */
  private record Walk(long end, boolean isSparse) {}

  private SegmentGaps() {}

  /**
   * The first offset that is missing before one of the segments; -1 for none. A gap beside
   * compacted records doesn't count, since the topic may have been compacted in the past.
   */
  public static long first(LogView view) throws IOException {
    Segment[] segments = ((LogSnapshot) view).segments();
    for (int i = 0; i < segments.length; i++) {
      long base = segments[i].baseOffset();
      if (base <= view.localStartOffset() || i > 0 && tailEnd(segments[i - 1]) >= base) {
        continue;
      }
      Walk before = i == 0 ? new Walk(0, false) : walk(segments[i - 1], 0);
      if (before.end < base && !before.isSparse && !walk(segments[i], 0).isSparse) {
        return Math.max(before.end, view.localStartOffset());
      }
    }
    return -1;
  }

  /** The offset after the log's last batch, which may lie behind damage; 0 if it has none. */
  public static long batchesEnd(LogView view) throws IOException {
    Segment[] segments = ((LogSnapshot) view).segments();
    for (int i = segments.length - 1; i >= 0; i--) {
      if (segments[i].size() > 0) {
        return i == segments.length - 1
            ? view.logEndOffset()
            : Math.max(tailEnd(segments[i]), walk(segments[i], 0).end);
      }
    }
    return 0;
  }

  /** The last offset before the segment that has this offset; -1 before the very first. */
  public static long before(LogView view, long offset) {
    LogSnapshot log = (LogSnapshot) view;
    return Math.min(offset, log.segments()[log.indexOf(offset)].baseOffset()) - 1;
  }

  /** The offset after the segment's last whole batch. */
  static long endOf(Segment segment) throws IOException {
    return walk(segment, 0).end;
  }

  private static long tailEnd(Segment segment) throws IOException {
    Path directory = segment.file().path().getParent();
    ByteBuffer position = ByteBuffer.allocate(Integer.BYTES); // ends each entry of the index
    try (FileChannel index =
        FileChannel.open(LogFiles.path(directory, segment.baseOffset(), LogFiles.OFFSET_INDEX))) {
      index.read(position, Math.max(0, index.size() - Integer.BYTES));
    } catch (NoSuchFileException none) {
      return walk(segment, 0).end;
    }
    return walk(segment, Math.max(0, position.getInt(0))).end;
  }

  private static Walk walk(Segment segment, int position) throws IOException {
    long end = segment.baseOffset();
    boolean isSparse = false;
    try (FileChannel file = FileChannel.open(segment.file().path())) {
      BatchHeaders headers = BatchHeaders.forLookup(file, position, segment.size());
      while (headers.next() && headers.header().baseOffset() >= end) {
        RecordBatch batch = headers.header();
        isSparse |= batch.nextOffset() - end != batch.recordCount();
        end = batch.nextOffset();
      }
    }
    return new Walk(end, isSparse);
  }
}
