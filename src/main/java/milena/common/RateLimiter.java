package milena.common;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits the combined throughput of background threads by blocking them, in order of arrival. Idle
 * time earns no burst, so the limit holds in every second. Code that must not block uses a {@link
 * RateCounter}. This class is thread-safe.
 */
public final class RateLimiter {
  private static final double SECOND_NANOS = 1e9;

  /** A waiting thread notices a new limit or its cancellation within this time. */
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Unused quota is kept for this long, which makes up for sleeps that end late. */
  private static final double SAVED_SECONDS = 0.02;

  private final DoubleSupplier bytesPerSecond;
  private final LongSupplier clockNanos;
  private final LongConsumer sleepNanos;
  private long requestedBytes;

  /** The quota earned minus the bytes requested; negative while threads wait. */
  private double balanceBytes;

  private long updatedNanos;

  /**
   * @param bytesPerSecond the current limit; {@link Long#MAX_VALUE} or more for none
   */
  public RateLimiter(
      DoubleSupplier bytesPerSecond, LongSupplier clockNanos, LongConsumer sleepNanos) {
    this.bytesPerSecond = bytesPerSecond;
    this.clockNanos = clockNanos;
    this.sleepNanos = sleepNanos;
    this.updatedNanos = clockNanos.getAsLong();
  }

  /** Blocks until the bytes may pass or the caller is cancelled. Returns the nanoseconds waited. */
  public long await(long bytes, BooleanSupplier cancelled) {
    if (bytesPerSecond.getAsDouble() >= Long.MAX_VALUE) {
      return 0;
    }
    long startNanos = clockNanos.getAsLong();
    long ticket = request(bytes);
    for (long wait = nanosUntil(ticket); wait > 0; wait = nanosUntil(ticket)) {
      if (cancelled.getAsBoolean()) {
        refund(bytes);
        break;
      }
      sleepNanos.accept(Math.min(wait, POLL_NANOS));
    }
    return clockNanos.getAsLong() - startNanos;
  }

  private synchronized long request(long bytes) {
    balanceBytes -= bytes;
    requestedBytes += bytes;
    return requestedBytes;
  }

  private synchronized void refund(long bytes) {
    balanceBytes += bytes;
  }

  /** Returns the time until the quota covers a request and all earlier ones. */
  private synchronized long nanosUntil(long ticket) {
    long nowNanos = clockNanos.getAsLong();
    double rate = bytesPerSecond.getAsDouble();
    double earned = rate * (nowNanos - updatedNanos) / SECOND_NANOS;
    balanceBytes =
        rate >= Long.MAX_VALUE ? 0 : Math.min(balanceBytes + earned, rate * SAVED_SECONDS);
    updatedNanos = nowNanos;
    double missingBytes = -balanceBytes - (requestedBytes - ticket);
    return (long) Math.ceil(missingBytes / rate * SECOND_NANOS);
  }
}
