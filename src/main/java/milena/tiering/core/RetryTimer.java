package milena.tiering.core;

import milena.common.Backoff;

/** Tracks when one kind of task may be retried after it has failed. */
final class RetryTimer {
  private static final Backoff BACKOFF_MS = new Backoff(500, 30_000);

  private long pauseMs;
  private long untilMs = Long.MIN_VALUE;

  void failed(long nowMs) {
    pauseMs = BACKOFF_MS.next(pauseMs);
    untilMs = nowMs + pauseMs;
  }

  void pauseUntil(long atMs) {
    untilMs = atMs;
  }

  void succeeded() {
    pauseMs = 0;
  }

  /** Also true if the clock was set back, which would otherwise revive an old backoff. */
  boolean isOver(long nowMs) {
    return nowMs >= untilMs || untilMs - nowMs > BACKOFF_MS.max();
  }

  /** When the backoff ends; MAX_VALUE if there is none. */
  long endMs(long nowMs) {
    return isOver(nowMs) ? Long.MAX_VALUE : untilMs;
  }
}
