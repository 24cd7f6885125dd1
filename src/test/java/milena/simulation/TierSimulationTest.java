package milena.simulation;

import static org.junit.Assert.assertTrue;

import milena.testing.SeedRule;
import milena.testing.Slow;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Retained records stay readable under replication and remote storage faults, and the simulation
 * finds every seeded bug.
 */
public class TierSimulationTest extends JUnitSuite {
  private static final int WORLDS = 200;
  private static final int FAST_WORLDS = 15;

  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void thereIsNeverAGap() {
    runWithFaults(0, FAST_WORLDS);
  }

  @Test
  @Category(Slow.class)
  public void thereIsNeverAGapInMoreWorlds() {
    runWithFaults(FAST_WORLDS, WORLDS);
  }

  private void runWithFaults(int from, int to) {
    long copies = 0;
    long deletions = 0;
    long left = 0;
    for (int i = from; i < to; i++) {
      TierInvariants checked =
          ReplicationSimulationTest.run(Scenario.TIERED.seed(seeds.seed(), i)).tiering.invariants;
      copies += checked.copies();
      deletions += checked.deletions();
      left += checked.recordsLeft();
    }
    assertTrue("segments were copied: " + copies, copies > (to - from) * 5L);
    assertTrue("segments were deleted: " + deletions, deletions > (to - from) * 2L);
    assertTrue("records have left the disks: " + left, left > (to - from) * 50L);
  }

  @Test
  @Category(Slow.class)
  public void everySeededBugIsFound() {
    SeededBugs.requireFound(
        TierBug.NONE,
        bug -> Scenario.TIERED.seeds(seeds.seed(), WORLDS),
        (seed, bug) -> new ReplicationWorld(seed, Bug.NONE, bug).run());
  }
}
