package milena.streams;

import java.util.concurrent.TimeoutException;

/** A commit did not finish within the source's commit timeout. It may still succeed. */
public class CommitTimeoutException extends TimeoutException {
  /** A failure with this message. */
  public CommitTimeoutException(String message) {
    super(message);
  }
}
