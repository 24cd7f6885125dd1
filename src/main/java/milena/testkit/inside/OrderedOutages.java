package milena.testkit.inside;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Tracks whether a test has taken nodes down, so that other nodes don't log warnings. It is
 * thread-safe.
 */
final class OrderedOutages {
  /** Nodes notice the end of an outage late. One that was removed meanwhile restarts first. */
  static final Duration RECOVERY = Duration.ofSeconds(10);

  private final LongSupplier clockNanos;
  private final Set<Integer> down = new HashSet<>();
  private long recoveredNanos;

  OrderedOutages(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
    this.recoveredNanos = clockNanos.getAsLong();
  }

  synchronized void begin(int id) {
    down.add(id);
  }

  synchronized void end(int id) {
    if (down.remove(id)) {
      recoveredNanos = clockNanos.getAsLong() + RECOVERY.toNanos();
    }
  }

  synchronized boolean isAny() {
    return !down.isEmpty() || clockNanos.getAsLong() - recoveredNanos < 0;
  }
}
