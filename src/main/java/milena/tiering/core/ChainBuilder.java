package milena.tiering.core;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import milena.tiering.core.SegmentChain.Link;

/**
 * Builds a {@link SegmentChain} from segments that may overlap: replicas roll their segments at
 * different offsets, and a new leader may repeat an upload that its listing doesn't show yet.
 */
public final class ChainBuilder {
  /**
   * Records win over a bridge, so a lost object can still be put back. Where no history tells which
   * of two segments is right, the later leader's is.
   */
  private static final Comparator<StoredSegment> PREFERRED =
      Comparator.comparing(StoredSegment::isBridge)
          .thenComparingInt(segment -> -segment.leaderEpoch())
          .thenComparingLong(StoredSegment::baseOffset)
          .thenComparingLong(segment -> -segment.nextOffset())
          .thenComparing(StoredSegment::id);

  private final NavigableMap<Long, Link> byStart = new TreeMap<>();

  /** The links below {@link #addedFrom}. An array is copied much faster than a tree is walked. */
  private final List<Link> ascending = new ArrayList<>();

  /** The lowest start of the links that were added since the last chain. */
  private long addedFrom = Long.MAX_VALUE;

  private long tieredEnd;
  private long bytes;

  /**
   * @param reach the offset up to which a segment counts
   */
  public ChainBuilder(Collection<StoredSegment> segments, ToLongFunction<StoredSegment> reach) {
    segments.stream().sorted(PREFERRED).forEach(each -> add(each, reach.applyAsLong(each)));
  }

  /** Lets the segment serve those of its offsets below {@code reach} that no other one serves. */
  void add(StoredSegment segment, long reach) {
    long from = segment.baseOffset();
    while (from < reach) {
      Link serving = holding(from);
      if (serving != null) {
        from = serving.to();
      } else {
        Long taken = byStart.higherKey(from);
        Link link = new Link(segment, from, taken == null ? reach : Math.min(reach, taken));
        byStart.put(from, link);
        bytes += link.bytes();
        addedFrom = Math.min(addedFrom, from);
      }
    }
  }

  /** The chain from this log start on, which must not fall. Forgets the links below it. */
  public SegmentChain from(long logStart) {
    while (!ascending.isEmpty() && ascending.get(ascending.size() - 1).from() > addedFrom) {
      ascending.remove(ascending.size() - 1);
    }
    ascending.addAll(byStart.tailMap(addedFrom).values());
    addedFrom = Long.MAX_VALUE;
    int passed = 0;
    for (; passed < ascending.size() && ascending.get(passed).to() <= logStart; passed++) {
      bytes -= byStart.pollFirstEntry().getValue().bytes();
    }
    ascending.subList(0, passed).clear();
    tieredEnd = Math.max(tieredEnd, logStart);
    for (Link next = holding(tieredEnd); next != null; next = holding(tieredEnd)) {
      tieredEnd = next.to();
    }
    return new SegmentChain(ascending, List.of(), tieredEnd, -1, -1, bytes);
  }

  /** The link that serves the offset; null for none. */
  private Link holding(long offset) {
    Map.Entry<Long, Link> before = byStart.floorEntry(offset);
    return before != null && before.getValue().to() > offset ? before.getValue() : null;
  }
}
