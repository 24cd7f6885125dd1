package milena.chaos;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import milena.chaos.process.Namespaces;
import milena.chaos.process.SlowDisk;
import milena.testing.Prerequisite;
import milena.testing.SeedRule;
import milena.testing.Slow;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Nodes as processes under stock clients while they are killed, stopped, paused, cut off, slowed
 * and starved of disk, and an {@link Operator} makes mistakes: nothing acknowledged is lost,
 * doubled or out of order, nothing read vanishes, no group forgets or skips. A third of a minute of
 * it, or {@code -Dchaos.minutes}.
 */
@Category(Slow.class)
public class ChaosIT extends JUnitSuite {
  private static final int MINUTES = Integer.getInteger("chaos.minutes", 0);
  private static final int BRIEF_SECONDS = 20;

  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void nothingIsLostWhateverBreaks() throws Exception {
    Prerequisite.requireInCi("network namespaces", Namespaces.possible());
    Prerequisite.requireInCi("Linux and gcc", SlowDisk.isPossible());
    ChaosRun.Options options =
        ChaosMain.options(seeds.seed(), MINUTES == 0 ? BRIEF_SECONDS : MINUTES * 60);
    ChaosRun.Result result = ChaosRun.run(options);
    System.out.printf(
        "seed %d, %d nodes, %s: %s%n",
        options.seed(),
        options.nodes(),
        options.breakable() ? "cuts and full disks too" : "without cuts and full disks",
        result.story());
    System.out.println(
        "faults "
            + result.faults()
            + ", operator "
            + result.actions()
            + ", told to clients "
            + result.errors());
    assertEquals("see " + options.home(), List.of(), result.findings());
    assertTrue("nothing happened", result.faults().size() + result.actions().size() > 0);
  }
}
