package milena.streams;

import org.apache.kafka.common.errors.TimeoutException;

/** The connection checker has failed a source; see {@link ConnectionCheckerSettings}. */
public final class KafkaConnectionFailed extends Exception {
  private final int attempts;

  /** A failure after this many retries, of which the last has timed out. */
  public KafkaConnectionFailed(TimeoutException te, int attempts) {
    super("No broker responded to the connection check and its " + attempts + " retries", te);
    this.attempts = attempts;
  }

  /** The failure of the last check. */
  public TimeoutException te() {
    return (TimeoutException) getCause();
  }

  /** The number of retries. */
  public int attempts() {
    return attempts;
  }
}
