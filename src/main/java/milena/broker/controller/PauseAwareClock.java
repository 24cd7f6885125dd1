package milena.broker.controller;

import java.util.function.LongSupplier;

/**
 * Measures time without the pauses of this process. A paused controller receives no heartbeats, so
 * a pause must not expire sessions. Only the controller actor uses the clock, and reads it at every
 * check and heartbeat.
 */
final class PauseAwareClock implements LongSupplier {
  private final LongSupplier clockMs;
  private final long longestStepMs;
  private long lastMs;
  private long pausedMs;

  /**
   * @param clockMs a clock that only goes forward
   * @param longestStepMs the longest time between two readings of a running process; anything
   *     beyond counts as a pause
   */
  PauseAwareClock(LongSupplier clockMs, long longestStepMs) {
    this.clockMs = clockMs;
    this.longestStepMs = longestStepMs;
    this.lastMs = clockMs.getAsLong();
  }

  @Override
  public long getAsLong() {
    long now = clockMs.getAsLong();
    pausedMs += Math.max(0, now - lastMs - longestStepMs);
    lastMs = now;
    return now - pausedMs;
  }
}
