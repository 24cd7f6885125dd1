package milena.tier;

/** The pause after failures of one kind of task: half a second, then twice as long each time. */
final class Backoff {
  private static final long FIRST_MS = 500;
  private static final long LONGEST_MS = 30_000;

  private long pauseMs;
  private long untilMs = Long.MIN_VALUE;

  void failed(long nowMs) {
    pauseMs = Math.min(Math.max(FIRST_MS, 2 * pauseMs), LONGEST_MS);
    untilMs = nowMs + pauseMs;
  }

  void pauseUntil(long atMs) {
    untilMs = atMs;
  }

  void succeeded() {
    pauseMs = 0;
  }

  /** Also if the clock was set back, which would otherwise revive an old pause. */
  boolean isOver(long nowMs) {
    return nowMs >= untilMs || untilMs - nowMs > LONGEST_MS;
  }

  /** When the pause ends; MAX_VALUE if there is none. */
  long endMs(long nowMs) {
    return isOver(nowMs) ? Long.MAX_VALUE : untilMs;
  }
}
