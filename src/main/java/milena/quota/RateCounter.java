package milena.quota;

import java.util.concurrent.atomic.AtomicLongArray;
import milena.common.config.ThrottleConfig.Windows;

/**
 * Adds up what a client uses, over a number of time windows including the current one. Thread-safe
 * without a lock. Times are milliseconds of a monotonic clock.
 */
final class RateCounter {
  private static final double SECOND_MS = 1000;

  /** A slot holds its window's number and sum in one value, so that both change at once. */
  private static final int SUM_BITS = 40;

  private static final long SUM_MAX = (1L << SUM_BITS) - 1;
  private static final long NUMBER_MASK = (1L << Long.SIZE - SUM_BITS) - 1;

  private final long windowMs;
  private final AtomicLongArray slots;

  RateCounter(Windows windows) {
    this.windowMs = windows.seconds() * 1000L;
    this.slots = new AtomicLongArray(windows.count());
  }

  long windowMs() {
    return windowMs;
  }

  void add(long amount, long nowMs) {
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
   * How long to wait until the rate is back at the limit; 0 if it isn't above. As in Kafka, the
   * time counts in full from the first, so that a client may begin with a burst.
   *
   * @param perSecond the limit
   * @param more an amount that is about to be added
   */
  long waitMs(double perSecond, double more, long nowMs) {
    return Math.max(
        0, (long) Math.ceil((total(nowMs) + more) * SECOND_MS / perSecond) - spanMs(nowMs));
  }

  /** How much may be added until the limit is reached. */
  long left(double perSecond, long nowMs) {
    return Math.max(0, (long) (perSecond * spanMs(nowMs) / SECOND_MS) - total(nowMs));
  }

  /** The present rate. */
  double perSecond(long nowMs) {
    return total(nowMs) * SECOND_MS / spanMs(nowMs);
  }

  private long total(long nowMs) {
    long window = Math.floorDiv(nowMs, windowMs);
    long total = 0;
    for (int age = 0; age < slots.length(); age++) {
      long slot = slots.get(Math.floorMod(window - age, slots.length()));
      total += isNumber(slot, window - age) ? slot & SUM_MAX : 0;
    }
    return total;
  }

  private long spanMs(long nowMs) {
    return Math.max(windowMs, (slots.length() - 1) * windowMs + Math.floorMod(nowMs, windowMs));
  }
}
