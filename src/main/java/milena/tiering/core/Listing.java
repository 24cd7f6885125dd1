package milena.tiering.core;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Holds the result of listing one partition in remote storage.
 *
 * @param segments in any order; those of different leaders may overlap or contradict each other
 * @param notes in any order
 * @param damaged those of the segments that are truncated or corrupt. They serve no offsets
 */
public record Listing(
    List<StoredSegment> segments, List<StartNote> notes, Set<StoredSegment> damaged) {
  public Listing {
    segments = List.copyOf(segments);
    notes = List.copyOf(notes);
    damaged = Set.copyOf(damaged);
  }

  /** A listing without damaged segments. */
  public Listing(List<StoredSegment> segments, List<StartNote> notes) {
    this(segments, notes, Set.of());
  }

  /** Keeps only the objects of the leaders up to this epoch. */
  Listing upTo(int leaderEpoch) {
    return ofEpochs(epoch -> epoch <= leaderEpoch);
  }

  /** Drops the objects of earlier leaders, which can't continue a log that has this epoch. */
  Listing since(int leaderEpoch) {
    return ofEpochs(epoch -> epoch >= leaderEpoch);
  }

  private Listing ofEpochs(IntPredicate isKept) {
    return new Listing(
        segments.stream().filter(each -> isKept.test(each.leaderEpoch())).toList(),
        notes.stream().filter(each -> isKept.test(each.leaderEpoch())).toList(),
        damaged);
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
