package milena.broker.reading;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import milena.log.LogSlice;
import milena.log.LogView;
import milena.log.LogView.TimestampAndOffset;
import milena.log.segment.OffsetOutOfLogException;
import milena.tiering.core.SegmentChain.Link;
import milena.tiering.core.SegmentTrailer.Mark;
import milena.tiering.core.StoredSegment;

/**
 * Finds the first record at or after a timestamp, first in remote storage and then on the local
 * disk. Segment names and trailers narrow the search to a single MiB. An attempt continues where
 * the previous attempt had to wait, so no chunk is needed twice. Attempts block, and must not
 * overlap.
 */
public final class TimeSearch implements RetryingRead.Attempt<Optional<TimestampAndOffset>> {
  private final long timestampMs;

  /** No record before this offset is the wanted one. */
  private long from;

  /** The wanted record is not in this segment before this mark. */
  private StoredSegment segment;

  private int mark;

  /** As {@link LogView#offsetForTimestamp}. */
  public TimeSearch(long timestampMs) {
    this.timestampMs = timestampMs;
  }

  /**
   * As {@link LogView#offsetOfMaxTimestamp}. It asks remote storage only if a segment there is
   * known to be as new as the disk's records, as after a long pause of the producers.
   */
  public static Optional<TimestampAndOffset> newest(UnifiedLog log) throws IOException {
    LogView local = log.view().log();
    Optional<TimestampAndOffset> newest = local.offsetOfMaxTimestamp();
    long storedMs =
        log.view().stored().links().stream()
            .filter(link -> link.from() < local.localStartOffset() && link.segment().logBytes() > 0)
            .filter(link -> link.to() > local.logStartOffset())
            .mapToLong(link -> link.segment().newestMs())
            .max()
            .orElse(-1);
    return storedMs < newest.map(TimestampAndOffset::timestampMs).orElse(0L)
        ? newest
        : new TimeSearch(storedMs).read(log).or(() -> newest);
  }

  @Override
  public Optional<TimestampAndOffset> read(UnifiedLog log) throws IOException {
    from = Math.max(from, log.view().log().logStartOffset());
    while (UnifiedLog.isStored(log.view(), from)) {
      Link link = log.holding(from);
      if (link.segment().logBytes() > 0 && link.segment().newestMs() >= timestampMs) {
        Optional<TimestampAndOffset> found = search(log, link);
        if (found.isPresent() && found.get().offset() < link.to()) {
          return found;
        }
      }
      long next = log.view().stored().pastOlder(link.to(), timestampMs);
      from = Math.min(next, log.view().log().localStartOffset());
    }
    try {
      return log.view().log().offsetForTimestamp(timestampMs);
    } catch (OffsetOutOfLogException e) {
      throw log.unlessMoved(e, from);
    }
  }

  private Optional<TimestampAndOffset> search(UnifiedLog log, Link link) throws IOException {
    List<Mark> marks = log.cache().trailer(log.stored(), link, 0).marks();
    if (!link.segment().equals(segment)) {
      segment = link.segment();
      mark = 0;
    }
    for (; mark < marks.size(); mark++) {
      boolean isPassed = mark + 1 < marks.size() && marks.get(mark + 1).offset() <= from;
      if (isPassed || marks.get(mark).newestMs() < timestampMs) {
        continue;
      }
      try (LogSlice batches = log.cache().afterMark(log.stored(), link, mark)) {
        Optional<TimestampAndOffset> found = log.view().log().search(batches, from, timestampMs);
        if (found.isPresent()) {
          return found;
        }
      }
    }
    return Optional.empty();
  }
}
