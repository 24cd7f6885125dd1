package milena.quota;

import milena.common.RateCounter;
import milena.common.config.ThrottleConfig.Windows;

/**
 * Counts the usage and throttle time of the clients that share a quota. Times are milliseconds of a
 * monotonic clock. Thread-safe.
 */
record UseCounter(RateCounter used, RateCounter pauses, RateCounter pausedMs) {
  /** The time of requests is counted in nanoseconds, and limited in percent of a thread. */
  static final double NANOS_PER_PERCENT = 1e7;

  UseCounter(Windows windows) {
    this(windows.newCounter(), windows.newCounter(), windows.newCounter());
  }

  void paused(long ms, long nowMs) {
    pauses.add(1, nowMs);
    pausedMs.add(ms, nowMs);
  }

  /** Returns the usage per second, in the units of the quota type. */
  double perSecond(QuotaType type, long nowMs) {
    return used.perSecond(nowMs) / (type == QuotaType.REQUEST_TIME ? NANOS_PER_PERCENT : 1);
  }

  /** The average throttle time after the requests that exceeded the limit; 0 if none did. */
  double pauseMs(long nowMs) {
    double requests = pauses.perSecond(nowMs);
    return requests == 0 ? 0 : pausedMs.perSecond(nowMs) / requests;
  }
}
