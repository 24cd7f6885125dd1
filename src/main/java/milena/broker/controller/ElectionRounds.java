package milena.broker.controller;

import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * Counts the attempts to replace a dead leader of the metadata log. Each round lets one more voter
 * become a candidate, so rounds in quick succession would split the vote. Thread-safe.
 */
final class ElectionRounds {
  static final long ROUND_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  private int started;
  private long lastStartNanos;

  /** Starts a round and returns its number, from 0; empty if the previous round is too recent. */
  synchronized OptionalInt next(long nowNanos) {
    if (started > 0 && nowNanos - lastStartNanos < ROUND_MIN_NANOS) {
      return OptionalInt.empty();
    }
    lastStartNanos = nowNanos;
    return OptionalInt.of(started++);
  }

  /** Starts counting again, for a new leader. */
  synchronized void reset() {
    started = 0;
  }
}
