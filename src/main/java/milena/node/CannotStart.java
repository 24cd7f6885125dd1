package milena.node;

import milena.common.StartFailure;

/** A node can't start. The message tells an operator in one line why and what to do. */
public final class CannotStart extends StartFailure {
  /** A failure with this message. */
  public CannotStart(String message) {
    super(message);
  }

  /** A failure with this message and cause. */
  public CannotStart(String message, Throwable cause) {
    super(message, cause);
  }
}
