package milena.broker.coordinator;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.stream.LongStream;
import milena.simulation.SeededBugs;
import milena.testing.SeedRule;
import milena.testing.Slow;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;
import org.slf4j.LoggerFactory;

/** The coordinators' runtime under faults, and the mistakes that the simulation must find. */
@Category(Slow.class)
public class RuntimeSimulationTest extends JUnitSuite {
  private static final int WORLDS = Boolean.getBoolean("long") ? 2_000 : 20;

  @Rule public final SeedRule seeds = new SeedRule();

  private final Logger failures = (Logger) LoggerFactory.getLogger(Coordinator.class);

  @Before
  public void hideTheSimulatedFailures() {
    failures.setLevel(Level.OFF);
  }

  @After
  public void showFailures() {
    failures.setLevel(null);
  }

  @Test
  public void noInvariantIsBroken() {
    long acknowledgements = 0;
    for (int i = 0; i < WORLDS; i++) {
      try {
        acknowledgements += new RuntimeWorld(seeds.seed() + i, RuntimeBug.NONE).run();
      } catch (Throwable e) {
        throw new AssertionError("In the world of seed " + (seeds.seed() + i), e);
      }
    }
    assertTrue("writes were acknowledged: " + acknowledgements, acknowledgements > WORLDS * 500L);
  }

  @Test
  public void aSeedRepeatsItsWorld() {
    assertEquals(
        new RuntimeWorld(seeds.seed(), RuntimeBug.NONE).run(),
        new RuntimeWorld(seeds.seed(), RuntimeBug.NONE).run());
  }

  @Test
  public void everySeededBugIsFound() {
    SeededBugs.requireFound(
        RuntimeBug.NONE,
        bug -> LongStream.range(seeds.seed(), seeds.seed() + WORLDS),
        (seed, bug) -> new RuntimeWorld(seed, bug).run());
  }
}
