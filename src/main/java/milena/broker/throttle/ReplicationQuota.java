package milena.broker.throttle;

import java.util.function.LongSupplier;
import milena.common.config.ThrottleConfig.Windows;
import milena.replication.MovingRate;

/**
 * Computes how long replication must wait to stay within a dynamic limit in bytes per second. It is
 * thread-safe and never sleeps.
 */
public final class ReplicationQuota {
  /** The longest wait before asking again, since the limit may change at any time. */
  private static final long LONGEST_WAIT_MS = 1_000;

  private final MovingRate rate;
  private final LongSupplier clockMs;
  private volatile long bytesPerSecond = Long.MAX_VALUE;

  /**
   * Unlimited until {@link #bound} is called.
   *
   * @param clockMs milliseconds of a monotonic clock
   */
  public ReplicationQuota(Windows windows, LongSupplier clockMs) {
    this.rate = new MovingRate(windows.count(), windows.seconds() * 1000L);
    this.clockMs = clockMs;
  }

  void bound(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
  }

  public synchronized void moved(long bytes) {
    rate.moved(bytes, clockMs.getAsLong());
  }

  /** How long to wait before moving more bytes; 0 for no wait, one second at most. */
  public long waitMs() {
    long bound = bytesPerSecond;
    if (bound == Long.MAX_VALUE) {
      return 0;
    }
    synchronized (this) {
      return Math.min(LONGEST_WAIT_MS, rate.msUntil(bound, clockMs.getAsLong()));
    }
  }
}
