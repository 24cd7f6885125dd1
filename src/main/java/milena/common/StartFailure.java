package milena.common;

/**
 * Signals that a part of a node can't start, with a one-line reason and remedy. Applications
 * receive the subclass {@code milena.node.CannotStart}, which lower layers can't import.
 */
public class StartFailure extends RuntimeException {
  public StartFailure(String message) {
    super(message);
  }

  public StartFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
