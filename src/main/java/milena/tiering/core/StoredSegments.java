package milena.tiering.core;

import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;
import milena.tiering.core.TierSizes.Amount;

/**
 * Holds the remote segments that a leader knows, including duplicates and divergent ones. It
 * maintains their totals, which the leader needs at each step.
 */
final class StoredSegments {
  /** Each with the time since which it is known. */
  private final NavigableMap<StoredSegment, Long> knownSinceMs =
      new TreeMap<>(
          Comparator.comparingLong(StoredSegment::nextOffset).thenComparing(StoredSegment::id));

  private Amount amount = Amount.NONE;

  /** The segments that end at or below this offset, and their amount. */
  private long passedEnd;

  private Amount passed = Amount.NONE;

  void put(StoredSegment segment, long sinceMs) {
    if (knownSinceMs.put(segment, sinceMs) == null) {
      amount = amount.plus(segment);
      passed = segment.nextOffset() <= passedEnd ? passed.plus(segment) : passed;
    }
  }

  void remove(StoredSegment segment) {
    if (knownSinceMs.remove(segment) != null) {
      amount = amount.minus(segment);
      passed = segment.nextOffset() <= passedEnd ? passed.minus(segment) : passed;
    }
  }

  /** Ascending by their ends. */
  Collection<StoredSegment> all() {
    return knownSinceMs.keySet();
  }

  /** Not to be changed. */
  NavigableMap<StoredSegment, Long> knownSinceMs() {
    return knownSinceMs;
  }

  Amount amount() {
    return amount;
  }

  /** The segments that end at or below the highest log start that was given here. */
  Amount amountUpTo(long logStart) {
    long end = Math.max(passedEnd, logStart);
    for (StoredSegment each : knownSinceMs.subMap(after(passedEnd), after(end)).keySet()) {
      passed = passed.plus(each);
    }
    passedEnd = end;
    return passed;
  }

  /** A key between the segments that end at the offset and those that end later. */
  private static StoredSegment after(long offset) {
    return new StoredSegment("", 0, offset + 1, 0, 0, 0, false, 0);
  }
}
