package milena.replication;

import milena.common.RateCounter;

/**
 * Measures a rate in bytes per second over a number of time windows, including the current one; it
 * begins with the first window that has traffic. As in Kafka's replication quotas (KIP-73), the
 * time counts as one window at least, so that a first burst doesn't look like a high rate.
 */
public final class MovingRate {
  private static final double SECOND_MS = 1000;

  private final RateCounter counter;
  private final double allMs;
  private long sinceMs;

  /**
   * @param windows how many windows the rate covers
   * @param windowMs the length of a window
   */
  public MovingRate(int windows, long windowMs) {
    this.counter = new RateCounter(windows, windowMs);
    this.allMs = (double) windowMs * windows;
  }

  /** Adds bytes to the current window; the time must not go back. */
  public void moved(long bytes, long nowMs) {
    if (counter.total(nowMs) == 0) {
      sinceMs = nowMs;
    }
    counter.add(bytes, nowMs);
  }

  public double bytesPerSecond(long nowMs) {
    return counter.total(nowMs) * SECOND_MS / elapsedMs(nowMs);
  }

  /**
   * How long to pause until the rate falls to {@code bound} bytes per second; 0 if it is there
   * already, and all windows at most. Ask again after the pause: the rate falls in steps, as
   * windows expire one at a time.
   */
  public long msUntil(double bound, long nowMs) {
    double excess = bytesPerSecond(nowMs) - bound;
    if (excess <= 0) {
      return 0;
    }
    double neededMs =
        bound > 0 ? counter.total(nowMs) * SECOND_MS / bound - elapsedMs(nowMs) : allMs;
    return (long) Math.ceil(Math.min(neededMs, allMs));
  }

  private long elapsedMs(long nowMs) {
    return Math.max(counter.windowMs(), Math.min(nowMs - sinceMs, counter.spanMs(nowMs)));
  }
}
