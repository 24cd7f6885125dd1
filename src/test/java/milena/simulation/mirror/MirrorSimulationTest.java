package milena.simulation.mirror;

import static org.junit.Assert.assertTrue;

import java.util.stream.LongStream;
import milena.simulation.SeededBugs;
import milena.simulation.Violation;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * A mirror keeps its invariants under random faults, and each seeded bug breaks one. {@code
 * Simulate} runs further seeds.
 */
public class MirrorSimulationTest extends JUnitSuite {
  private static final int WORLDS = 400;

  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void noFaultBreaksAnInvariant() {
    long offsets = 0;
    for (long seed = seeds.seed(); seed < seeds.seed() + WORLDS; seed++) {
      try {
        offsets += new MirrorWorld(seed).run();
      } catch (RuntimeException | Violation e) {
        throw new AssertionError("Repeat it with: mvn -Psimulate -Dseeds=1 -Dseed=" + seed, e);
      }
    }
    assertTrue("offsets were copied: " + offsets, offsets > 50 * WORLDS);
  }

  @Test
  public void everySeededBugIsFound() {
    SeededBugs.requireFound(
        MirrorBug.NONE,
        bug -> LongStream.range(seeds.seed(), seeds.seed() + WORLDS),
        MirrorSimulationTest::run);
  }

  private static void run(long seed, MirrorBug bug) {
    try {
      new MirrorWorld(seed, bug).run();
    } catch (Violation found) {
      if (bug == MirrorBug.NONE || found.invariant.equals(bug.invariant)) {
        throw found;
      }
    }
  }
}
