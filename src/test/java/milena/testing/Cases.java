package milena.testing;

/** Sizes generated tests, so that {@code mvn verify} stays quick while CI runs every case. */
public final class Cases {
  private static final int FAST_DIVISOR = 5;

  private Cases() {}

  /** Returns a fifth of the count if only the fast tests run, and otherwise all of it. */
  public static int of(int count) {
    return Boolean.getBoolean("fastOnly") ? (count + FAST_DIVISOR - 1) / FAST_DIVISOR : count;
  }
}
