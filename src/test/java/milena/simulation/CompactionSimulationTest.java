package milena.simulation;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import milena.simulation.CompactionWorld.Kind;
import milena.testing.SeedRule;
import milena.testing.Slow;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/**
 * Compacted replicas agree on keys, transactions and committed offsets, however long one is down.
 */
public class CompactionSimulationTest extends JUnitSuite {
  private static final int WORLDS = 70;
  private static final int FAST_WORLDS = 3;

  @Rule public final SeedRule seeds = new SeedRule();

  @Test
  public void replicasAgreeOnEachKey() {
    run(Kind.KEYS, 0, FAST_WORLDS);
  }

  @Test
  public void aTopicThatWasCompactedCanBeTiered() {
    run(Kind.TIERED, 0, FAST_WORLDS);
  }

  @Test
  public void transactionsStayAtomicAndOffsetsNeverGoBack() {
    run(Kind.COORDINATORS, 0, FAST_WORLDS);
  }

  @Test
  @Category(Slow.class)
  public void theInvariantsHoldInMoreWorlds() {
    List.of(Kind.values()).forEach(kind -> run(kind, FAST_WORLDS, WORLDS));
  }

  @Test
  @Category(Slow.class)
  public void aSeedRepeatsItsWorld() {
    for (Kind kind : Kind.values()) {
      long seed = kind.seed(seeds.seed(), 0);
      assertEquals(run(seed).world.random().nextLong(), run(seed).world.random().nextLong());
    }
  }

  private void run(Kind kind, int from, int to) {
    long acknowledgements =
        IntStream.range(from, to)
            .mapToLong(n -> run(kind.seed(seeds.seed(), n)).world.compaction.acknowledgements())
            .sum();
    assertTrue(
        "records were acknowledged: " + acknowledgements, acknowledgements > (to - from) * 10L);
  }

  private static CompactionWorld run(long seed) {
    try {
      return new CompactionWorld(seed).run();
    } catch (Throwable e) {
      throw new AssertionError(
          "A world went wrong; repeat it: mvn -Psimulate -Dseeds=1 -Dseed=" + seed, e);
    }
  }
}
