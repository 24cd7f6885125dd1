package milena.streams;

/** A source can't continue, for a reason that is not one of Kafka's errors. */
public class ConsumerFailed extends RuntimeException {
  /** A failure with this message. */
  public ConsumerFailed(String message) {
    super(message);
  }

  /** A failure with this message and cause. */
  public ConsumerFailed(String message, Throwable cause) {
    super(message, cause);
  }
}
