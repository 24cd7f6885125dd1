package milena.common;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Sums amounts over a number of time windows, including the current one. Client quotas and
 * replication throttles are based on it. It is thread-safe and lock-free. Times are milliseconds of
 * a monotonic clock.
 */
public final class RateCounter {
  private static final double SECOND_MS = 1000;

  /** A slot holds its window's number and sum in one value, so that both change at once. */
  private static final int SUM_BITS = 40;

  private static final long SUM_MAX = (1L << SUM_BITS) - 1;
  private static final long NUMBER_MASK = (1L << Long.SIZE - SUM_BITS) - 1;

  private final long windowMs;
  private final AtomicLongArray slots;

  public RateCounter(int windows, long windowMs) {
    this.windowMs = windowMs;
    this.slots = new AtomicLongArray(windows);
  }

  public long windowMs() {
    return windowMs;
  }

  public void add(long amount, long nowMs) {
    long window = Math.floorDiv(nowMs, windowMs);
    int slot = Math.floorMod(window, slots.length());
    long old;
    long sum;
    do {
      old = slots.get(slot);
      sum = Math.min(SUM_MAX, amount + (isNumber(old, window) ? old & SUM_MAX : 0));
    } while (!slots.compareAndSet(slot, old, (window & NUMBER_MASK) << SUM_BITS | sum));
  }

  private static boolean isNumber(long slot, long window) {
    return slot >>> SUM_BITS == (window & NUMBER_MASK);
  }

  /**
   * Returns the throttle time that brings the rate back to the limit, or 0. As in Kafka, the rate
   * is always averaged over all windows, so a new client may start with a burst.
   *
   * @param perSecond the limit
   * @param more an amount that is about to be added
   */
  public long waitMs(double perSecond, double more, long nowMs) {
    return Math.max(
        0, (long) Math.ceil((total(nowMs) + more) * SECOND_MS / perSecond) - spanMs(nowMs));
  }

  /** How much may be added until the limit is reached. */
  public long left(double perSecond, long nowMs) {
    return Math.max(0, (long) (perSecond * spanMs(nowMs) / SECOND_MS) - total(nowMs));
  }

  /** The present rate. */
  public double perSecond(long nowMs) {
    return total(nowMs) * SECOND_MS / spanMs(nowMs);
  }

  public long total(long nowMs) {
    long window = Math.floorDiv(nowMs, windowMs);
    long total = 0;
    for (int age = 0; age < slots.length(); age++) {
      long slot = slots.get(Math.floorMod(window - age, slots.length()));
      total += isNumber(slot, window - age) ? slot & SUM_MAX : 0;
    }
    return total;
  }

  /** Returns the time since the oldest window started, but at least one window. */
  public long spanMs(long nowMs) {
    return Math.max(windowMs, (slots.length() - 1) * windowMs + Math.floorMod(nowMs, windowMs));
  }
}
