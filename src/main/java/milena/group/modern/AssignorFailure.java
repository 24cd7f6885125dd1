package milena.group.modern;

/** Signals that an assignor plugin threw, timed out, or returned an invalid assignment. */
public final class AssignorFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  public AssignorFailure(String assignor, Throwable cause) {
    super("The assignor " + assignor + " has failed: " + cause, cause);
  }
}
