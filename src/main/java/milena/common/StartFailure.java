package milena.common;

/**
 * A part of a node can't start. The message tells an operator in one line why and what to do.
 * Programs get it as the subclass {@code milena.node.CannotStart}, which the parts can't see.
 */
public class StartFailure extends RuntimeException {
  public StartFailure(String message) {
    super(message);
  }

  public StartFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
