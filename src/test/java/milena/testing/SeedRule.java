package milena.testing;

import java.util.Random;
import org.junit.rules.TestWatcher;
import org.junit.runner.Description;

/**
 * Gives a test its randomness from one seed. The seed is fixed, so that everybody gets the same
 * result. The long runs ({@code -Plong}, {@code -Pchaos}) draw a new one, and {@code -Dseed=} gives
 * one. A failure prints the seed with the command that repeats it.
 *
 * <pre>{@code
 * @Rule public final SeedRule seeds = new SeedRule();
 * }</pre>
 */
public final class SeedRule extends TestWatcher {
  private static final long FIXED_SEED = 1;

  private final long seed;

  public SeedRule() {
    String given = System.getProperty("seed", "");
    if (!given.isEmpty()) {
      this.seed = Long.decode(given);
    } else if (Boolean.getBoolean("long") || System.getProperty("chaos.minutes") != null) {
      this.seed = System.nanoTime();
    } else {
      this.seed = FIXED_SEED;
    }
  }

  public long seed() {
    return seed;
  }

  /** A generator that starts from the seed, the same for each call. */
  public Random random() {
    return new Random(seed);
  }

  @Override
  protected void failed(Throwable failure, Description test) {
    System.err.printf(
        "%s failed with seed %d; repeat with: mvn test -Dtest=%s#%s -Dseed=%d%n",
        test.getDisplayName(),
        seed,
        test.getTestClass().getSimpleName(),
        test.getMethodName(),
        seed);
  }
}
