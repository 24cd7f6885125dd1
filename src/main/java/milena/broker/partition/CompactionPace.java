package milena.broker.partition;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/**
 * Limits all compactions of a node together to {@code log.cleaner.io.max.bytes.per.second}, by
 * making their threads sleep. Thread-safe.
 */
final class CompactionPace {
  private static final double SECOND_NANOS = 1e9;
  private static final long NAP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final UpkeepSettings settings;
  private long freeAtNanos = System.nanoTime();

  CompactionPace(UpkeepSettings settings) {
    this.settings = settings;
  }

  /** The pace of one compaction, which doesn't hold it up once it is cancelled. */
  LongConsumer until(BooleanSupplier cancelled) {
    return bytes -> moved(bytes, cancelled);
  }

  private void moved(long bytes, BooleanSupplier cancelled) {
    double bytesPerSecond = settings.current().cleaner().bytesPerSecond();
    if (bytesPerSecond < Long.MAX_VALUE) {
      sleep(reserve((long) (bytes / bytesPerSecond * SECOND_NANOS)), cancelled);
    }
  }

  private synchronized long reserve(long nanos) {
    long now = System.nanoTime();
    freeAtNanos = Math.max(freeAtNanos, now) + nanos;
    return freeAtNanos - now;
  }

  private static void sleep(long nanos, BooleanSupplier cancelled) {
    try {
      for (long left = nanos; left > 0 && !cancelled.getAsBoolean(); left -= NAP_NANOS) {
        TimeUnit.NANOSECONDS.sleep(Math.min(left, NAP_NANOS));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // the node is stopping, so the limit no longer matters
    }
  }
}
