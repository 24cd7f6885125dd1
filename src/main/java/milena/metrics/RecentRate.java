package milena.metrics;

/**
 * Computes the rate of a counter over the last minute. Earlier values are saved on read, so
 * counting needs no clock.
 */
public final class RecentRate {
  private static final long PERIOD_MS = 30_000;

  private double last;
  private long lastMs;
  private double beforeLast;
  private long beforeLastMs;

  /**
   * @param sum the sum at this time
   */
  public RecentRate(double sum, long nowMs) {
    this.last = sum;
    this.beforeLast = sum;
    this.lastMs = nowMs;
    this.beforeLastMs = nowMs;
  }

  /**
   * The growth in a second, over the last 30 to 60 seconds or since the last reading if that is
   * longer.
   */
  public synchronized double perSecond(double sum, long nowMs) {
    double rate = (sum - beforeLast) * 1000 / Math.max(1, nowMs - beforeLastMs);
    if (nowMs - lastMs >= PERIOD_MS) {
      beforeLast = last;
      beforeLastMs = lastMs;
      last = sum;
      lastMs = nowMs;
    }
    return rate;
  }
}
