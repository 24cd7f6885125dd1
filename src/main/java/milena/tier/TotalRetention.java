package milena.tier;

import java.util.ArrayList;
import java.util.List;
import milena.common.config.LogConfig.Retention;
import milena.tier.SegmentChain.Link;

/**
 * Applies {@code retention.ms} and {@code retention.bytes} to a tiered log: to the store's segments
 * up to the tiered end, and to the local ones from there on. So each offset counts once. A segment
 * of which only some offsets count has their share of its bytes.
 */
final class TotalRetention {
  /** Offsets that expire together. */
  private record Part(long endOffset, long newestMs, long bytes) {}

  private final LocalLog log;
  private final long tieredEnd;
  private final List<Part> parts = new ArrayList<>();

  TotalRetention(SegmentChain chain, LocalLog log) {
    this.log = log;
    this.tieredEnd = chain.tieredEnd();
    for (Link link : chain.links()) {
      StoredSegment stored = link.segment();
      if (link.to() <= tieredEnd) {
        long offsets = stored.nextOffset() - stored.baseOffset();
        add(link.from(), link.to(), stored.newestMs(), stored.logBytes(), offsets);
      }
    }
    for (LocalLog.Segment local : log.closedFrom(tieredEnd)) {
      long offsets = local.nextOffset() - local.baseOffset();
      long from = Math.max(local.baseOffset(), tieredEnd);
      add(from, local.nextOffset(), local.newestMs(), local.sizeInBytes(), offsets);
    }
  }

  private void add(long from, long to, long newestMs, int segmentBytes, long segmentOffsets) {
    long bytes = (long) (segmentBytes * ((double) (to - from) / segmentOffsets));
    parts.add(new Part(to, newestMs, bytes));
  }

  /** The size of the whole log. */
  long sizeInBytes() {
    return log.activeBytes() + parts.stream().mapToLong(Part::bytes).sum();
  }

  /** Where the log starts without what has expired. What still must be copied doesn't expire. */
  long logStart(long nowMs) {
    Retention limits = log.retention();
    long committed = log.offsets().highWatermark();
    long limit = log.tiering().copies() ? Math.min(tieredEnd, committed) : committed;
    long excess = sizeInBytes() - limits.bytes();
    long logStart = log.offsets().logStart();
    for (Part part : parts) {
      boolean isOld = limits.ms() >= 0 && nowMs - part.newestMs() > limits.ms();
      boolean isExcess = limits.bytes() >= 0 && excess >= part.bytes();
      if (!limits.enabled() || part.endOffset() > limit || !isOld && !isExcess) {
        break;
      }
      excess -= part.bytes();
      logStart = Math.max(logStart, part.endOffset());
    }
    return logStart;
  }
}
