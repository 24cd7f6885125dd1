package milena.log.compaction;

/**
 * Says what compaction has removed from a log, or from the logs that it was copied from.
 *
 * <p>A tombstone or a transaction marker is the only evidence that earlier records are deleted or
 * aborted. A copy that has those records, and continues with a log that has removed the evidence,
 * would serve them for good. These offsets let a copy find that out. Each is at most the one
 * before.
 *
 * @param gapsTo the log may lack records below this offset
 * @param compactedTo the log has no record that a tombstone or a marker below this offset voids
 * @param removedTo the log may lack tombstones and markers below this offset
 * @param removals counts this log's compaction steps that have removed a tombstone or a marker
 */
public record CompactionProgress(long gapsTo, long compactedTo, long removedTo, long removals) {
  public static final CompactionProgress NONE = new CompactionProgress(0, 0, 0, 0);

  public CompactionProgress {
    if (removedTo < 0 || compactedTo < removedTo || gapsTo < compactedTo) {
      throw new IllegalArgumentException(
          "The offsets %d, %d and %d don't descend".formatted(gapsTo, compactedTo, removedTo));
    }
  }

  /** Takes the first four of the numbers. */
  public static CompactionProgress of(long[] fields) {
    return new CompactionProgress(fields[0], fields[1], fields[2], fields[3]);
  }

  public long[] toLongs() {
    return new long[] {gapsTo, compactedTo, removedTo, removals};
  }

  /** Whether the log may have gaps, whatever its topic's settings say now. */
  public boolean hasBegun() {
    return gapsTo > 0;
  }

  public CompactionProgress compacted(long rewrittenEnd, long cleanEnd) {
    long clean = Math.max(compactedTo, cleanEnd);
    return new CompactionProgress(
        Math.max(Math.max(gapsTo, rewrittenEnd), clean), clean, removedTo, removals);
  }

  public CompactionProgress removed(long end) {
    return new CompactionProgress(gapsTo, compactedTo, Math.max(removedTo, end), removals + 1);
  }

  /** For a log whose records from this offset on will be new ones. */
  public CompactionProgress endingAt(long end) {
    return new CompactionProgress(
        Math.min(gapsTo, end), Math.min(compactedTo, end), Math.min(removedTo, end), removals);
  }

  /** For a log that takes the source's batches from its end on. */
  public CompactionProgress continuedBy(CompactionProgress source, long end, boolean isEmpty) {
    long clean = isEmpty ? source.compactedTo : Math.min(compactedTo, source.compactedTo);
    return new CompactionProgress(
        continued(gapsTo, source.gapsTo, end),
        continued(compactedTo, clean, end),
        continued(removedTo, source.removedTo, end),
        removals);
  }

  private static long continued(long own, long sources, long end) {
    return sources > end ? sources : Math.min(own, end);
  }
}
