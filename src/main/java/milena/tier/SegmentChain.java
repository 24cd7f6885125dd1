package milena.tier;

import java.util.List;
import java.util.Optional;

/**
 * The stored segments that count for a partition, as its leader has published them.
 *
 * @param links ascending, and without overlaps. A gap between two is damage
 * @param tieredEnd where the links end that follow each other from the log start; -1 if the store
 *     has not been listed
 * @param settledEnd at most the tiered end: any later leader will find the records below it. It may
 *     fall; -1 if there is none
 * @param verifiedEnd at most the settled end: replicas may delete the records below it from their
 *     disks ({@link Verification})
 * @param bytes the sum of the links' {@link Link#bytes}
 */
public record SegmentChain(
    List<Link> links, long tieredEnd, long settledEnd, long verifiedEnd, long bytes) {
  /** Of a follower, a topic without tiering, and a leader that hasn't listed the store yet. */
  public static final SegmentChain UNLISTED = new SegmentChain(List.of(), -1);

  /** A segment, and the offsets {@code from} (inclusive) {@code to} (exclusive) that it serves. */
  public record Link(StoredSegment segment, long from, long to) {
    /** The share of the segment's bytes that its offsets have. */
    long bytes() {
      return bytesWithin(from, to);
    }

    /** The same for those of its offsets that lie in this range. */
    long bytesWithin(long start, long end) {
      double offsets = Math.max(0, Math.min(to, end) - Math.max(from, start));
      double share = offsets / (segment.nextOffset() - segment.baseOffset());
      return Math.round(share * segment.logBytes());
    }
  }

  public SegmentChain {
    links = List.copyOf(links);
  }

  /** A chain of which nothing has settled. */
  public SegmentChain(List<Link> links, long tieredEnd) {
    this(links, tieredEnd, -1, -1, links.stream().mapToLong(Link::bytes).sum());
  }

  public SegmentChain withSettledEnd(long end) {
    return new SegmentChain(links, tieredEnd, end, Math.min(verifiedEnd, end), bytes);
  }

  /** Call it after {@link #withSettledEnd}, which limits this end. */
  public SegmentChain withVerifiedEnd(long end) {
    return new SegmentChain(links, tieredEnd, settledEnd, Math.min(settledEnd, end), bytes);
  }

  /** Whether the two are surely equal. Unlike {@code equals}, it looks at no link. */
  public boolean isSameAs(SegmentChain other) {
    return links == other.links
        && tieredEnd == other.tieredEnd
        && settledEnd == other.settledEnd
        && verifiedEnd == other.verifiedEnd;
  }

  public boolean isListed() {
    return tieredEnd >= 0;
  }

  /** The link that serves the offset. */
  public Optional<Link> holding(long offset) {
    int index = indexOf(offset);
    return index < 0 ? Optional.empty() : Optional.of(links.get(index));
  }

  /**
   * Passes over the links from this offset on whose records are all older than the time.
   *
   * @return where a newer link or a gap begins, or the links end
   */
  public long pastOlder(long offset, long timestampMs) {
    long next = offset;
    for (int i = indexOf(offset); i >= 0 && i < links.size(); i++) {
      Link link = links.get(i);
      if (link.from() > next || link.segment().newestMs() >= timestampMs) {
        break;
      }
      next = link.to();
    }
    return next;
  }

  private int indexOf(long offset) {
    int low = 0;
    int high = links.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      Link link = links.get(middle);
      if (offset < link.from()) {
        high = middle - 1;
      } else if (offset >= link.to()) {
        low = middle + 1;
      } else {
        return middle;
      }
    }
    return -1;
  }
}
