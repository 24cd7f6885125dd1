package milena.node.storage;

import java.util.concurrent.TimeUnit;
import milena.common.Problem;
import milena.common.Problems;

/**
 * Notices that the system clock has jumped forward, which would expire records that are still
 * wanted. Retention ignores the jump for an hour, so that an operator can correct the clock. It
 * can't be ignored forever: a machine that was suspended looks the same. This class is not
 * thread-safe.
 */
public final class ClockWatch {
  static final long JUMP_MIN_MS = TimeUnit.HOURS.toMillis(1);
  static final long TIMEOUT_MS = TimeUnit.HOURS.toMillis(1);

  private static final String KEY = "clock";
  private static final String AHEAD_KEY = "clock ahead";

  private final Problems problems;

  /** The system clock minus the monotonic one, when the former was last trusted. */
  private long trustedOffsetMs;

  private long trustedAtMs;

  public ClockWatch(Problems problems, long wallMs, long monotonicMs) {
    this.problems = problems;
    this.trustedOffsetMs = wallMs - monotonicMs;
    this.trustedAtMs = monotonicMs;
  }

  /** Returns by how much retention must distrust the system clock; usually 0. */
  public long check(long wallMs, long monotonicMs) {
    long jumpMs = wallMs - monotonicMs - trustedOffsetMs;
    if (jumpMs < JUMP_MIN_MS || monotonicMs - trustedAtMs >= TIMEOUT_MS) {
      trustedOffsetMs = wallMs - monotonicMs;
      trustedAtMs = monotonicMs;
      problems.end(KEY, "Retention follows the system clock again.");
      return 0;
    }
    String text =
        "The clock of broker %d has jumped %d hours ahead. Retention ignores the jump for one hour."
            + " If the new time is wrong, correct it now; if it is right, wait or restart the broker.";
    int nodeId = problems.nodeId();
    problems.update(
        KEY,
        new Problem(
            Problem.Kind.DATA_AT_RISK,
            nodeId,
            text.formatted(nodeId, TimeUnit.MILLISECONDS.toHours(jumpMs))));
    return jumpMs;
  }

  /** Reports a clock that is ahead of the other nodes', if {@code aheadMs} is positive. */
  public void reportAhead(long aheadMs) {
    if (aheadMs <= 0) {
      problems.end(AHEAD_KEY, "The clock agrees with those of the other nodes again.");
      return;
    }
    String text =
        "The clock of broker %d is %d minutes ahead of other nodes' clocks. Its records and committed"
            + " offsets don't expire until you correct whichever clock is wrong.";
    int nodeId = problems.nodeId();
    problems.update(
        AHEAD_KEY,
        new Problem(
            Problem.Kind.DATA_AT_RISK,
            nodeId,
            text.formatted(nodeId, TimeUnit.MILLISECONDS.toMinutes(aheadMs))));
  }
}
