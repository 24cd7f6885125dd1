package milena.group.modern;

/** An assignor that is a plug-in has thrown, has taken too long, or has returned nonsense. */
public final class AssignorFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  public AssignorFailure(String assignor, Throwable cause) {
    super("The assignor " + assignor + " has failed: " + cause, cause);
  }
}
