package milena.simulation;

/** A simulated cluster has broken an invariant. */
public final class Violation extends AssertionError {
  private static final long serialVersionUID = 1;

  public final String invariant;

  public Violation(String invariant, String what) {
    super(invariant + ": " + what);
    this.invariant = invariant;
  }
}
