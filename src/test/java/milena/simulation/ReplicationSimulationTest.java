package milena.simulation;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import milena.testing.SeedRule;
import milena.testing.Slow;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Replication under faults, by the thousand: no invariant is ever broken, and the mistakes that
 * others have made are found when they are put in.
 */
public class ReplicationSimulationTest extends JUnitSuite {
  private static final int WORLDS = 1000;
  private static final int FAST_WORLDS = 100;

  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void nothingCommittedIsLost() {
    runWithFaults(0, FAST_WORLDS);
  }

  @Test
  @Category(Slow.class)
  public void nothingCommittedIsLostInMoreWorlds() {
    runWithFaults(FAST_WORLDS, WORLDS);
  }

  private void runWithFaults(int from, int to) {
    long acknowledgements = 0;
    for (int i = from; i < to; i++) {
      acknowledgements +=
          run(seeds.seed() + i, seed -> new ReplicationWorld(seed, Bug.NONE)).acknowledgements();
    }
    assertTrue(
        "records were acknowledged: " + acknowledgements, acknowledgements > (to - from) * 20L);
  }

  @Test
  public void anIntactCopySurvivesWhatOperatorsDoToDisks() {
    runWithOperator(0, FAST_WORLDS / 2);
  }

  @Test
  @Category(Slow.class)
  public void anIntactCopySurvivesWhatOperatorsDoToDisksInMoreWorlds() {
    runWithOperator(FAST_WORLDS / 2, WORLDS / 2);
  }

  private void runWithOperator(int from, int to) {
    for (int i = from; i < to; i++) {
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
  @Category(Slow.class)
  public void everySeededBugIsFound() {
    Set<Bug> bugs = EnumSet.complementOf(EnumSet.of(Bug.NONE));
    assertEquals(
        "missed",
        List.of(),
        SeededBugs.missed(
            bugs, seeds.seed(), (seed, bug) -> new ReplicationWorld(seed, bug).run()));
  }
}
