package milena.tiering.core;

import milena.tiering.core.SegmentChain.Link;

/**
 * Decides which remote segments a leader reads back, so that no disk drops records on the strength
 * of a listing alone. A remote segment whose records are still on the leader's disk is read twice:
 *
 * <ul>
 *   <li>at once, so that a damaged upload of an earlier leader is replaced early. The leader's own
 *       uploads include this read;
 *   <li>when local retention is due, which can be days later. This read checks every batch, and
 *       only it lets replicas delete.
 * </ul>
 */
final class Verification {
  private final RetryTimer backoff = new RetryTimer();
  private final SkippedSegments skipped = new SkippedSegments();
  private long readOnceEnd = -1;
  private long verifiedEnd = -1;

  /** Where the running read ends, and whether it allows local deletion. */
  private long pendingEnd;

  private boolean isPendingFinal;

  /** Returns the offset below which replicas may delete their records. */
  long follow(SegmentChain chain, LocalLog log, long nowMs) {
    skipped.follow(chain, log, nowMs);
    return skipped.oldest() == null ? verifiedEnd(log) : skipped.oldest().from();
  }

  /** The read to start now; null for none. */
  TierTask.Verify next(SegmentChain chain, LocalLog log, long nowMs) {
    if (!backoff.isOver(nowMs)) {
      return null;
    }
    if (skipped.isOldestDue(log, nowMs)) {
      isPendingFinal = true;
      pendingEnd = skipped.oldest().to();
      return new TierTask.Verify(skipped.oldest().segment(), true);
    }
    long unverified = verifiedEnd(log);
    isPendingFinal = unverified < chain.settledEnd() && unverified < log.locallyExpiredEnd(nowMs);
    Link link = chain.holding(isPendingFinal ? unverified : readOnceEnd(log)).orElse(null);
    if (link == null) {
      return null;
    }
    pendingEnd = link.to();
    return new TierTask.Verify(link.segment(), isPendingFinal);
  }

  void onVerified() {
    backoff.succeeded();
    readOnceEnd = Math.max(readOnceEnd, pendingEnd);
    if (isPendingFinal) {
      verifiedEnd = Math.max(verifiedEnd, pendingEnd);
      skipped.onVerified(pendingEnd);
    }
  }

  void onFailed(long nowMs) {
    backoff.failed(nowMs);
  }

  void onUploaded(StoredSegment segment, LocalLog log) {
    if (segment.baseOffset() <= readOnceEnd(log)) {
      readOnceEnd = Math.max(readOnceEnd, segment.nextOffset());
    }
  }

  private long readOnceEnd(LocalLog log) {
    return Math.max(readOnceEnd, log.offsets().localStart());
  }

  /** The records below this offset were read back when due, or have already left this disk. */
  private long verifiedEnd(LocalLog log) {
    return Math.max(verifiedEnd, log.offsets().localStart());
  }

  /** When the backoff after a failure ends; MAX_VALUE if there is none. */
  long wakeAtMs(long nowMs) {
    return backoff.endMs(nowMs);
  }
}
