package milena.tier;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import milena.tier.SegmentChain.Link;

/**
 * Makes a {@link SegmentChain} of segments that may overlap: replicas roll their segments at
 * different offsets, and a new leader may copy again what it doesn't see yet.
 */
public final class Links {
  /** Where no history tells which of two segments is right, the later leader's is. */
  private static final Comparator<StoredSegment> PREFERRED =
      Comparator.comparingInt((StoredSegment segment) -> -segment.leaderEpoch())
          .thenComparingLong(StoredSegment::baseOffset)
          .thenComparingLong(segment -> -segment.nextOffset())
          .thenComparing(StoredSegment::id);

  private final NavigableMap<Long, Link> byStart = new TreeMap<>();

  /**
   * @param reach the offset up to which a segment counts
   */
  public Links(Collection<StoredSegment> segments, ToLongFunction<StoredSegment> reach) {
    segments.stream().sorted(PREFERRED).forEach(each -> add(each, reach.applyAsLong(each)));
  }

  /** Lets the segment serve those of its offsets below {@code reach} that no other one serves. */
  void add(StoredSegment segment, long reach) {
    long from = segment.baseOffset();
    while (from < reach) {
      Map.Entry<Long, Link> before = byStart.floorEntry(from);
      if (before != null && before.getValue().to() > from) {
        from = before.getValue().to();
      } else {
        Long taken = byStart.higherKey(from);
        byStart.put(from, new Link(segment, from, taken == null ? reach : Math.min(reach, taken)));
      }
    }
  }

  /** The chain from this log start on. Forgets the links below it. */
  public SegmentChain from(long logStart) {
    byStart.headMap(logStart).values().removeIf(link -> link.to() <= logStart);
    long tieredEnd = logStart;
    for (Link link : byStart.values()) {
      if (link.from() > tieredEnd) {
        break;
      }
      tieredEnd = link.to();
    }
    return new SegmentChain(List.copyOf(byStart.values()), tieredEnd);
  }
}
