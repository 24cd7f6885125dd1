package milena.broker.partition;

import java.io.IOException;
import java.time.Duration;

/**
 * Counts a replica's unexpected errors. A restart fixes most of them within milliseconds. After
 * several in a row the replica counts as failed and tries again only after a {@link #pause}.
 */
final class UnexpectedErrors {
  private static final Duration PAUSE = Duration.ofMinutes(1);
  private static final int FILE_PAUSE_MAX_SECONDS = 10;

  /** How many errors in a row lead to an immediate restart. */
  static final int TRIES_AT_ONCE = 3;

  private int inRow;
  private long lastNanos;

  /** Records an error; true when the replica has failed. */
  boolean add(long nowNanos) {
    boolean again = inRow > 0 && nowNanos - lastNanos < 2 * PAUSE.toNanos();
    inRow = again ? inRow + 1 : 1;
    lastNanos = nowNanos;
    return inRow > TRIES_AT_ONCE;
  }

  /**
   * How long to wait after the last error. Trouble with files, such as too many open ones, often
   * passes within seconds; a mistake in the code doesn't.
   */
  Duration pause(Throwable error) {
    if (inRow <= TRIES_AT_ONCE) {
      return Duration.ZERO;
    }
    return error instanceof IOException
        ? Duration.ofSeconds(Math.min(inRow - TRIES_AT_ONCE, FILE_PAUSE_MAX_SECONDS))
        : PAUSE;
  }

  /** Whether the last error made the replica fail. */
  boolean hasJustFailed() {
    return inRow == TRIES_AT_ONCE + 1;
  }
}
