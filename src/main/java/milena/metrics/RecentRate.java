package milena.metrics;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Computes the rate of a counter over the last minute. Earlier values are saved on read, so
 * counting needs no clock.
 */
public final class RecentRate {
  private static final long PERIOD_MS = 30_000;

  /** The sums when the last two periods began. */
  private record Saved(double last, long lastMs, double beforeLast, long beforeLastMs) {}

  private final AtomicReference<Saved> saved;

  /**
   * @param sum the sum at this time
   */
  public RecentRate(double sum, long nowMs) {
    this.saved = new AtomicReference<>(new Saved(sum, nowMs, sum, nowMs));
  }

  /**
   * The growth in a second, over the last 30 to 60 seconds or since the last reading if that is
   * longer.
   */
  public double perSecond(double sum, long nowMs) {
    Saved then = saved.get();
    if (nowMs - then.lastMs >= PERIOD_MS) {
      saved.compareAndSet(then, new Saved(sum, nowMs, then.last, then.lastMs));
    }
    return (sum - then.beforeLast) * 1000 / Math.max(1, nowMs - then.beforeLastMs);
  }
}
