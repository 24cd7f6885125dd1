package milena.tiering.core;

/** Notices that a leader's next segment is due and is not being uploaded, whatever the cause. */
public final class UploadStall {
  static final long LIMIT_MS = 120_000;

  /** For a segment with an open transaction: twice Kafka's default for the longest timeout. */
  static final long UNSTABLE_LIMIT_MS = 1_800_000;

  private LocalLog.Segment due;
  private boolean isStable;
  private long sinceMs;
  private boolean isStalled;

  /**
   * Returns the segment at which uploads have stalled; null for none.
   *
   * @param isUploading whether an upload runs, or waits for a thread or the quota
   */
  public LocalLog.Segment follow(
      SegmentChain chain, LocalLog log, boolean isUploading, long nowMs) {
    LocalLog.Segment now = log.due(Math.max(chain.tieredEnd(), log.offsets().logStart()), nowMs);
    boolean stable = now != null && now.nextOffset() <= log.offsets().stable();
    if (now == null || !now.equals(due) || stable != isStable) {
      due = now;
      isStable = stable;
      sinceMs = nowMs;
      isStalled = false;
    }
    isStalled |= !isUploading && nowMs - sinceMs >= (stable ? LIMIT_MS : UNSTABLE_LIMIT_MS);
    return isStalled ? due : null;
  }
}
