package milena.tiering.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import milena.common.OffsetRange;

/**
 * Lists the remote segments that serve a partition's offsets, as published by its leader.
 *
 * @param links ascending, and without overlaps.
 * @param gaps ascending: the offsets of the log that neither a link nor the leader's disk has
 * @param tieredEnd where the links end that follow each other from the leader's local start, so
 *     where uploads continue; -1 if remote storage has not been listed
 * @param settledEnd at most the tiered end: any later leader will find the records below it. It may
 *     fall; -1 if there is none
 * @param verifiedEnd at most the settled end: replicas may delete the records below it from their
 *     disks ({@link Verification})
 * @param bytes the sum of the links' {@link Link#bytes}
 */
public record SegmentChain(
    List<Link> links,
    List<OffsetRange> gaps,
    long tieredEnd,
    long settledEnd,
    long verifiedEnd,
    long bytes) {
  /**
   * The chain of a follower, an untiered topic, or a leader that hasn't listed remote storage yet.
   */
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
    gaps = List.copyOf(gaps);
  }

  /** A chain of which nothing has settled. */
  public SegmentChain(List<Link> links, long tieredEnd) {
    this(links, List.of(), tieredEnd, -1, -1, links.stream().mapToLong(Link::bytes).sum());
  }

  /** Moves the tiered end over missing offsets to the local start, and lists those as gaps. */
  SegmentChain reaching(long logStart, long localStart) {
    if (tieredEnd >= localStart) {
      return this;
    }
    List<OffsetRange> missing = new ArrayList<>();
    long end = Math.max(tieredEnd, logStart);
    for (Link link : links) {
      if (link.from() > Math.max(end, localStart)) {
        break;
      }
      if (link.from() > end) {
        missing.add(new OffsetRange(end, link.from()));
      }
      end = Math.max(end, link.to());
    }
    if (end < localStart) {
      missing.add(new OffsetRange(end, localStart));
    }
    return new SegmentChain(links, missing, Math.max(end, localStart), -1, -1, bytes);
  }

  /** The highest gap, which is the one that a follower is likeliest to have; null for none. */
  public OffsetRange lastGap() {
    return gaps.isEmpty() ? null : gaps.get(gaps.size() - 1);
  }

  /** The highest gap that begins below the offset; null for none. */
  public OffsetRange lastGapBelow(long offset) {
    return gaps.stream().filter(gap -> gap.from() < offset).reduce((a, b) -> b).orElse(null);
  }

  public SegmentChain withSettledEnd(long end) {
    return new SegmentChain(links, gaps, tieredEnd, end, Math.min(verifiedEnd, end), bytes);
  }

  /** Call it after {@link #withSettledEnd}, which limits this end. */
  public SegmentChain withVerifiedEnd(long end) {
    return new SegmentChain(links, gaps, tieredEnd, settledEnd, Math.min(settledEnd, end), bytes);
  }

  /** Whether the two are surely equal. Unlike {@code equals}, it looks at no link. */
  public boolean isSameAs(SegmentChain other) {
    return links == other.links
        && gaps == other.gaps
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
   * Skips the links from this offset on whose records are all older than the time.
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
