package milena.broker.tier.work;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits all copies of a broker together to {@code remote.log.manager.copy.max.bytes.per.second}.
 * They wait piece by piece and in turns, so the limit holds in each second. Thread-safe.
 */
final class CopyQuota {
  private static final double SECOND_NANOS = 1e9;

  /** A waiting copy notices within this time that the limit has changed, or it is cancelled. */
  private static final long NAP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Unused quota is kept for this long, which makes up for sleeps that end late. */
  private static final double SAVED_SECONDS = 0.02;

  private final LongSupplier clockNanos;
  private final LongConsumer sleepNanos;
  private final Lock turn = new ReentrantLock(true);
  private volatile long bytesPerSecond = Long.MAX_VALUE;
  private double savedBytes;
  private long savedAtNanos;

  CopyQuota(LongSupplier clockNanos, LongConsumer sleepNanos) {
    this.clockNanos = clockNanos;
    this.sleepNanos = sleepNanos;
    this.savedAtNanos = clockNanos.getAsLong();
  }

  /**
   * @param limit positive; {@link Long#MAX_VALUE} for none
   */
  void limitTo(long limit) {
    bytesPerSecond = limit;
  }

  /** Waits until so many bytes may follow or the copy is cancelled, and returns the nanoseconds. */
  long await(int bytes, BooleanSupplier cancelled) {
    if (bytesPerSecond == Long.MAX_VALUE) {
      return 0;
    }
    long beganNanos = clockNanos.getAsLong();
    turn.lock();
    try {
      for (long wait = take(bytes); wait > 0 && !cancelled.getAsBoolean(); wait = take(bytes)) {
        sleepNanos.accept(Math.min(wait, NAP_NANOS));
      }
    } finally {
      turn.unlock();
    }
    return clockNanos.getAsLong() - beganNanos;
  }

  /** Takes the bytes and returns 0, or returns the nanoseconds until they are there. */
  private long take(int bytes) {
    long nowNanos = clockNanos.getAsLong();
    double rate = bytesPerSecond;
    double earned = rate * (nowNanos - savedAtNanos) / SECOND_NANOS;
    savedBytes = Math.min(savedBytes + earned, bytes + rate * SAVED_SECONDS);
    savedAtNanos = nowNanos;
    if (savedBytes < bytes) {
      return (long) Math.ceil((bytes - savedBytes) / rate * SECOND_NANOS);
    }
    savedBytes -= bytes;
    return 0;
  }
}
