package milena.simulation.transaction;

import static org.junit.Assert.assertTrue;

import java.util.stream.LongStream;
import milena.simulation.SeededBugs;
import milena.testing.SeedRule;
import milena.testing.Slow;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Transactions under faults, by the thousand, and the mistakes that the simulation must find. */
public class TransactionSimulationTest extends JUnitSuite {
  private static final int WORLDS = 1_000;
  private static final int FAST_WORLDS = 200;

  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void readersSeeEachNumberOnceWhateverFails() {
    run(0, FAST_WORLDS);
  }

  @Test
  @Category(Slow.class)
  public void readersSeeEachNumberOnceInMoreWorlds() {
    run(FAST_WORLDS, WORLDS);
  }

  private void run(int from, int to) {
    long copied = 0;
    for (int i = from; i < to; i++) {
      try {
        copied += new TransactionWorld(seeds.seed() + i, Bug.NONE).run();
      } catch (Throwable e) {
        throw new AssertionError("In the world of seed " + (seeds.seed() + i), e);
      }
    }
    assertTrue("numbers were copied: " + copied, copied > (to - from) * 10L);
  }

  @Test
  @Category(Slow.class)
  public void everySeededBugIsFound() {
    SeededBugs.requireFound(
        Bug.NONE,
        bug -> LongStream.range(seeds.seed(), seeds.seed() + WORLDS),
        (seed, bug) -> new TransactionWorld(seed, bug).run());
  }
}
