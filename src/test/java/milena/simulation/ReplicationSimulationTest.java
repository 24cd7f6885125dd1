package milena.simulation;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import milena.testing.SeedRule;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Replication under faults, by the thousand: no invariant is ever broken, and the mistakes that
 * others have made are found when they are put in.
 */
public class ReplicationSimulationTest extends JUnitSuite {
  private static final int WORLDS = 1000;

  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void nothingCommittedIsLost() {
    long acknowledgements = 0;
    for (int i = 0; i < WORLDS; i++) {
      acknowledgements +=
          run(seeds.seed() + i, seed -> new ReplicationWorld(seed, Bug.NONE)).acknowledgements();
    }
    assertTrue("records were acknowledged: " + acknowledgements, acknowledgements > WORLDS * 20L);
  }

  @Test
  public void anIntactCopySurvivesWhatOperatorsDoToDisks() {
    for (int i = 0; i < WORLDS / 2; i++) {
      run(seeds.seed() + i, ReplicationWorld::operated);
    }
  }

  private static ReplicationWorld run(long seed, LongFunction<ReplicationWorld> world) {
    try {
      return world.apply(seed).run();
    } catch (Throwable e) {
      throw new AssertionError(
          "A world went wrong; repeat it: mvn -Psimulate -Dseeds=1 -Dseed=" + seed, e);
    }
  }

  @Test
  public void everySeededBugIsFound() {
    Set<Bug> bugs = EnumSet.complementOf(EnumSet.of(Bug.NONE));
    assertEquals(
        "missed",
        List.of(),
        SeededBugs.missed(
            bugs, seeds.seed(), (seed, bug) -> new ReplicationWorld(seed, bug).run()));
  }
}
