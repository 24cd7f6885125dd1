package milena.broker.partition;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import milena.common.FileErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs a replica's unexpected errors. A restart fixes most of them within milliseconds.
 * After several in a row the replica counts as offline, and retries only after a backoff.
 */
final class ReplicaRestarts {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionReplica.class);
  private static final Duration PAUSE = Duration.ofMinutes(1);
  private static final int FILE_PAUSE_MAX_SECONDS = 10;

  /** How many errors in a row lead to an immediate restart. */
  static final int TRIES_AT_ONCE = 3;

  private int inRow;
  private long lastNanos;
  private boolean keepClosed;
  private boolean pausing;

  void add(ReplicaHandle replica, Throwable error, long nowNanos) {
    boolean again = inRow > 0 && nowNanos - lastNanos < 2 * PAUSE.toNanos();
    inRow = again ? inRow + 1 : 1;
    lastNanos = nowNanos;
    keepClosed = inRow > TRIES_AT_ONCE;
    // Only a bug needs a stack trace.
    Throwable trace = error instanceof IOException ? null : error;
    String why = error instanceof IOException io ? FileErrors.describe(io) : "an unexpected error";
    if (!keepClosed) {
      LOG.error("Restarting " + replica + ": " + why + ".", trace);
    } else if (inRow == TRIES_AT_ONCE + 1) {
      String line =
          "Replica %s is offline: it fails after each restart: %s. The broker keeps retrying.";
      LOG.error(line.formatted(replica, why), trace);
    }
  }

  /** Whether the replica is offline, and its log stays closed until the backoff has ended. */
  boolean keepClosed() {
    return keepClosed;
  }

  /**
   * Returns the backoff after this error; empty if a backoff is running. File errors, such as too
   * many open files, often clear within seconds. Bugs don't.
   */
  Optional<Duration> beginPause(Throwable error) {
    if (pausing) {
      return Optional.empty();
    }
    pausing = true;
    int seconds = Math.min(inRow - TRIES_AT_ONCE, FILE_PAUSE_MAX_SECONDS);
    Duration pause = error instanceof IOException ? Duration.ofSeconds(seconds) : PAUSE;
    return Optional.of(keepClosed ? pause : Duration.ZERO);
  }

  void pauseEnded() {
    keepClosed = false;
    pausing = false;
  }
}
