package milena.node;

import milena.common.StartFailure;

/** A node can't start. The message tells an operator in one line why and what to do. */
public final class CannotStart extends StartFailure {
  public CannotStart(String message) {
    super(message);
  }

  public CannotStart(String message, Throwable cause) {
    super(message, cause);
  }
}
