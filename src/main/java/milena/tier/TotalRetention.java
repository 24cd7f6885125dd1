package milena.tier;

import java.util.ArrayList;
import java.util.List;
import milena.common.config.LogConfig.Retention;
import milena.tier.SegmentChain.Link;

/**
 * Applies {@code retention.ms} and {@code retention.bytes} to a tiered log: to the store's segments
 * below those on the leader's disk, and to the local ones. So each offset counts once. A stored
 * segment of which only some offsets count has their share of its bytes.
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
    long logStart = log.offsets().logStart();
    List<LocalLog.Segment> local = log.closedFrom(logStart);
    long onDisk = local.isEmpty() ? log.offsets().localStart() : local.get(0).baseOffset();
    for (Link link : chain.links()) {
      StoredSegment stored = link.segment();
      long end = Math.min(link.to(), onDisk);
      double offsets = end - Math.max(link.from(), logStart);
      if (offsets > 0) {
        double share = offsets / (stored.nextOffset() - stored.baseOffset());
        parts.add(new Part(end, stored.newestMs(), Math.round(share * stored.logBytes())));
      }
    }
    local.forEach(
        each -> parts.add(new Part(each.nextOffset(), each.newestMs(), each.sizeInBytes())));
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
