package milena.log.journal;

import milena.log.disk.JournalMark;
import milena.log.segment.SegmentFile;

/**
 * The bytes of a segment that are to be copied into the journal.
 *
 * @param endOffset all earlier offsets of the log are durable afterwards
 */
public record JournalWrite(
    JournalMark mark, SegmentFile file, int position, int sizeBytes, long endOffset) {
  /** For more bytes, an fsync of the segment costs less than writing them twice. */
  public static final int MAX_BYTES = 256 << 10;
}
