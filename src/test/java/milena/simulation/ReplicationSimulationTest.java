package milena.simulation;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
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
  private static final int WORLDS = 200;
  private static final int FAST_WORLDS = 5;
  private static final int BLACKOUT_WORLDS = 40;

  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void nothingCommittedIsLost() {
    run(Scenario.FAULTS, 0, FAST_WORLDS);
  }

  @Test
  public void aPowerLossNeedsNoOperator() {
    run(Scenario.POWER_LOSS, 0, FAST_WORLDS);
  }

  @Test
  public void withFsyncAPowerLossOfAllNodesLosesNoAcknowledgedRecord() {
    runBlackouts(FAST_WORLDS);
  }

  @Test
  @Category(Slow.class)
  public void withFsyncNoAcknowledgedRecordIsLostInMoreWorlds() {
    runBlackouts(BLACKOUT_WORLDS);
  }

  private void runBlackouts(int worlds) {
    long acknowledgements =
        IntStream.range(0, 100 * worlds)
            .mapToLong(i -> Scenario.POWER_LOSS.seed(seeds.seed(), i))
            .filter(seed -> new ReplicationWorld(seed).hasBlackouts)
            .limit(worlds)
            .map(seed -> run(seed).acknowledgements())
            .sum();
    assertTrue("records were acknowledged: " + acknowledgements, acknowledgements > worlds * 20L);
  }

  @Test
  public void anIntactCopySurvivesWhatOperatorsDoToDisks() {
    run(Scenario.OPERATOR, 0, FAST_WORLDS);
  }

  @Test
  public void lostMetadataCostsNoRecordsAndRepeatsNoNumbers() {
    run(Scenario.ROLLBACK, 0, FAST_WORLDS);
  }

  @Test
  @Category(Slow.class)
  public void theInvariantsHoldInMoreWorlds() {
    List.of(Scenario.FAULTS, Scenario.POWER_LOSS, Scenario.OPERATOR, Scenario.ROLLBACK)
        .forEach(each -> run(each, FAST_WORLDS, WORLDS));
  }

  @Test
  public void aSeedRepeatsItsWorld() {
    runTwice(2);
  }

  @Test
  @Category(Slow.class)
  public void aSeedRepeatsItsWorldInEveryScenario() {
    runTwice(8);
  }

  private void runTwice(int worlds) {
    for (int i = 0; i < worlds; i++) {
      assertEquals(
          run(seeds.seed() + i).random().nextLong(), run(seeds.seed() + i).random().nextLong());
    }
  }

  private void run(Scenario scenario, int from, int to) {
    long acknowledgements = 0;
    for (int i = from; i < to; i++) {
      acknowledgements += run(scenario.seed(seeds.seed(), i)).acknowledgements();
    }
    assertTrue(
        "records were acknowledged: " + acknowledgements, acknowledgements > (to - from) * 20L);
  }

  static ReplicationWorld run(long seed) {
    try {
      return new ReplicationWorld(seed).run();
    } catch (Throwable e) {
      throw new AssertionError(
          "A world went wrong; repeat it: mvn -Psimulate -Dseeds=1 -Dseed=" + seed, e);
    }
  }

  @Test
  @Category(Slow.class)
  public void everySeededBugIsFound() {
    SeededBugs.requireFound(
        Bug.NONE,
        bug -> bug.scenario.seeds(seeds.seed(), WORLDS),
        (seed, bug) -> new ReplicationWorld(seed, bug, TierBug.NONE).run());
  }
}
