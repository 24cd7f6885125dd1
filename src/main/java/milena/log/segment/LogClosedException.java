package milena.log.segment;

import java.io.IOException;

/**
 * Signals a read through a view of a closed log. Clients get NOT_LEADER_OR_FOLLOWER, so that they
 * retry elsewhere and don't reset their offset.
 */
public final class LogClosedException extends IOException {
  public LogClosedException(String message) {
    super(message);
  }
}
