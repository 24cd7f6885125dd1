package milena.tiering.core;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import milena.log.ClosedSegment;
import milena.log.segment.LeaderEpochs;
import milena.record.AbortedTransaction;

/**
 * Holds the data that a reader needs about a remote segment besides its batches.
 *
 * @param epochs the log's leader epochs up to the segment's end; at least those within it
 * @param aborted the aborted transactions with records in it
 * @param abortedUpTo transactions whose marker lies at or past this offset may be missing there
 * @param marks ascending, about a MiB apart. The first is at position 0; a bridge has none
 */
public record SegmentTrailer(
    LeaderEpochs epochs, List<AbortedTransaction> aborted, long abortedUpTo, List<Mark> marks) {
  /** The least distance between two marks. */
  public static final int MARK_BYTES = 1 << 20;

  /**
   * A place where a batch begins.
   *
   * @param offset the batches before it end below this offset
   * @param newestMs no record between this mark and the next has a larger timestamp
   */
  public record Mark(long offset, int position, long newestMs) {}

  public SegmentTrailer {
    aborted = List.copyOf(aborted);
    marks = List.copyOf(marks);
  }

  /**
   * The trailer of a segment that ends at or below the last stable offset. Reads all of it.
   *
   * @throws milena.log.segment.DamagedLogException if one of its batches is damaged
   */
  public static SegmentTrailer of(ClosedSegment segment, Runnable afterBatch) throws IOException {
    List<Mark> marks = new ArrayList<>();
    segment.verify(
        (batch, position) -> {
          Mark last = marks.isEmpty() ? null : marks.get(marks.size() - 1);
          if (last == null || position - last.position >= MARK_BYTES) {
            marks.add(new Mark(batch.baseOffset(), position, batch.maxTimestamp()));
          } else if (batch.maxTimestamp() > last.newestMs) {
            marks.set(marks.size() - 1, new Mark(last.offset, last.position, batch.maxTimestamp()));
          }
          afterBatch.run();
        });
    return new SegmentTrailer(segment.epochs(), segment.aborted(), Long.MAX_VALUE, marks);
  }
}
