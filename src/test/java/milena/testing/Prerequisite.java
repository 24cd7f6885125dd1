package milena.testing;

import org.junit.Assume;

/**
 * Checks that the machine lets a test inject its fault or run its program. Elsewhere such a test is
 * skipped, but in CI ({@code CI=true}) it fails: a skipped test would hide that nothing was
 * checked.
 */
public final class Prerequisite {
  private static final boolean IS_CI = "true".equals(System.getenv("CI"));

  private Prerequisite() {}

  /** Skips or fails the test unless the prerequisite is met. */
  public static void require(String what, boolean isMet) {
    requireInCi(what, isMet);
    Assume.assumeTrue(message(what), isMet);
  }

  /** For a test that runs with fewer faults where the prerequisite is not met. */
  public static void requireInCi(String what, boolean isMet) {
    if (IS_CI && !isMet) {
      throw new AssertionError(message(what));
    }
  }

  private static String message(String what) {
    return "This test needs " + what + ".";
  }
}
