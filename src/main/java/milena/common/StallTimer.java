package milena.common;

/** Measures how long a position has not moved while it is behind its target. Not thread-safe. */
public final class StallTimer {
  private boolean wasBehind;
  private long lastPosition;
  private long sinceMs;

  /** Takes a sample, and returns the time since the first sample that showed this stall. */
  public long stalledMs(long position, long target, long nowMs) {
    boolean isBehind = position < target;
    if (!isBehind || !wasBehind || position != lastPosition) {
      sinceMs = nowMs;
    }
    wasBehind = isBehind;
    lastPosition = position;
    return nowMs - sinceMs;
  }
}
