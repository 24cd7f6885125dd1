package milena.tier;

import java.util.Comparator;
import java.util.List;

/**
 * What a store holds of one partition.
 *
 * @param segments in any order; those of different leaders may overlap or contradict each other
 * @param notes in any order
 */
public record Listing(List<StoredSegment> segments, List<StartNote> notes) {
  public Listing {
    segments = List.copyOf(segments);
    notes = List.copyOf(notes);
  }

  /** The log start that the newest leader has noted; -1 for none. */
  public long logStart() {
    return notes.stream()
        .filter(note -> !note.isEmptying())
        .max(Comparator.comparingInt(StartNote::leaderEpoch).thenComparingLong(StartNote::logStart))
        .map(StartNote::logStart)
        .orElse(-1L);
  }
}
