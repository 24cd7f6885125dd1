package milena.tiering.core;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import milena.tiering.core.SegmentTrailer.Mark;

/**
 * Cuts a remote segment into chunks at its trailer's marks, and knows which of them are in the
 * cache. Marks are counted from 0. Chunks never overlap.
 *
 * @param <P> a chunk
 */
public final class SegmentChunks<P> {
  /**
   * The bytes of a chunk, and the offsets that its batches must have if remote storage sends the
   * right ones.
   *
   * @param endMark the mark after it; the number of marks at the segment's end
   * @param firstOffsetMin no batch begins below it
   * @param lastOffsetMin the last batch ends at or past it
   * @param nextOffsetMax all batches end below it
   */
  public record Range(
      int firstMark,
      int endMark,
      int position,
      int bytes,
      long firstOffsetMin,
      long lastOffsetMin,
      long nextOffsetMax) {}

  private final StoredSegment segment;
  private final List<Mark> marks;
  private final List<P> chunks;
  private final long[] lastLoads;

  /** The marks' offsets. Those from Kafka's indexes are too high until a download corrects them. */
  private final long[] offsets;

  /**
   * @throws IllegalArgumentException if the marks can't be this segment's
   */
  public SegmentChunks(StoredSegment segment, List<Mark> marks) {
    this.segment = segment;
    this.marks = marks;
    this.chunks = new ArrayList<>(Collections.nCopies(marks.size(), null));
    this.lastLoads = new long[marks.size()];
    this.offsets = marks.stream().mapToLong(Mark::offset).toArray();
    boolean fits = !marks.isEmpty() && positionOf(0) == 0;
    for (int i = 0; fits && i < marks.size(); i++) {
      fits = positionOf(i) < positionOf(i + 1) && offsets[i] < offsetOf(i + 1);
    }
    if (!fits) {
      throw new IllegalArgumentException("its index doesn't fit its size and its offsets");
    }
  }

  /** The mark from which to look for the batch with this offset. */
  public int markOf(long offset) {
    int found = Arrays.binarySearch(offsets, offset);
    return found >= 0 ? found : Math.max(0, ~found - 1);
  }

  /** Where a mark lies in the segment; the one after the last is the segment's end. */
  public int positionOf(int mark) {
    return mark == marks.size() ? segment.logBytes() : marks.get(mark).position();
  }

  private long offsetOf(int mark) {
    return mark == marks.size() ? segment.nextOffset() : marks.get(mark).offset();
  }

  /** The chunk that has the bytes after this mark; null for none. */
  public P at(int mark) {
    return chunks.get(mark);
  }

  public List<P> all() {
    return chunks.stream().filter(Objects::nonNull).distinct().toList();
  }

  /**
   * The chunk to download at a mark that has none. It ends at the first mark that makes it large
   * enough, or earlier at another chunk.
   *
   * @param upToOffset nobody reads records from this one on
   */
  public Range range(int mark, int bytes, long upToOffset) {
    int end = mark + 1;
    while (end < marks.size()
        && positionOf(end) - positionOf(mark) < bytes
        && chunks.get(end) == null
        && offsets[end] < upToOffset) {
      end++;
    }
    return new Range(
        mark,
        end,
        positionOf(mark),
        positionOf(end) - positionOf(mark),
        mark == 0 ? segment.baseOffset() : offsetOf(mark - 1),
        offsetOf(end - 1),
        offsetOf(end));
  }

  /** Adds a chunk here and to the plan. */
  public void add(P chunk, Range range, CachePlan<P> plan) {
    Collections.fill(chunks.subList(range.firstMark, range.endMark), chunk);
    long load = plan.add(chunk, range.bytes, lastLoads[range.firstMark]);
    Arrays.fill(lastLoads, range.firstMark, range.endMark, load);
  }

  /** A chunk has arrived, and its last batch ends before this offset. */
  public void loaded(Range range, long nextOffset) {
    if (range.endMark < marks.size()) {
      offsets[range.endMark] = nextOffset;
    }
  }

  /**
   * @param wasLoaded false if its download has failed, so that the next one counts as the first
   */
  public void remove(Range range, boolean wasLoaded) {
    Collections.fill(chunks.subList(range.firstMark, range.endMark), null);
    if (!wasLoaded) {
      Arrays.fill(lastLoads, range.firstMark, range.endMark, 0);
    }
  }
}
