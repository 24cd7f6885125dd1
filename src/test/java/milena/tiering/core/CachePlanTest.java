package milena.tiering.core;

import static org.junit.Assert.assertEquals;

import java.util.List;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class CachePlanTest extends JUnitSuite {
  private static final int MIB = 1 << 20;

  private final CachePlan<String> plan = new CachePlan<>(1024L * MIB);

  private long use(String chunk, int megabytes, long lastLoad) {
    long load = plan.add(chunk, megabytes * MIB, lastLoad);
    plan.used(chunk, 0);
    return load;
  }

  private long pass(String chunk, int megabytes, long lastLoad) {
    long load = use(chunk, megabytes, lastLoad);
    plan.passed(chunk);
    return load;
  }

  @Test
  public void aChunkGoesSoonAfterItWasReadUnlessItIsWantedAgain() {
    long load = pass("a", 100, 0);
    assertEquals(List.of(), plan.evict(0));
    pass("b", 100, 0);
    assertEquals(List.of("a"), plan.evict(0));

    pass("a", 100, load);
    pass("c", 100, 0);
    assertEquals(List.of("b"), plan.evict(0));
  }

  @Test
  public void aSecondPassThroughMoreThanTheCacheKeepsNothing() {
    long load = pass("a", 200, 0);
    pass("b", 1024, 0);
    plan.evict(0);
    pass("a", 200, load);
    assertEquals(List.of("a"), plan.evict(0));
  }

  @Test
  public void chunksWithReadersGoLastAndAwaitedOnesNever() {
    use("in use", 500, 0);
    pass("kept", 400, 1);
    pass("passed", 100, 0);
    plan.add("loading", 500 * MIB, 0);
    assertEquals(List.of("passed", "kept"), plan.evict(0));

    plan.add("large", 2000 * MIB, 0);
    plan.arrived("large", 0);
    assertEquals(List.of("in use"), plan.evict(0));
    assertEquals("nobody came", List.of("large"), plan.evict(CachePlan.ARRIVED_MS));
  }

  @Test
  public void loadingAheadLeavesHalfOfTheCacheAlone() {
    assertEquals(CachePlan.CHUNK_BYTES_MAX, plan.aheadBytes(12 * MIB, 0));
    use("a", 504, 0);
    assertEquals(4 * MIB, plan.aheadBytes(12 * MIB, 0));
    use("b", 7, 0);
    assertEquals(0, plan.aheadBytes(MIB, 0));
    assertEquals("the readers have gone", 2 * MIB, plan.aheadBytes(MIB, CachePlan.IDLE_MS));
  }

  @Test
  public void theCacheShrinksWhenItsDiskFills() {
    pass("a", 300, 1);
    pass("b", 300, 1);
    plan.diskHas(100L * MIB);
    assertEquals(List.of("a"), plan.evict(0));
  }

  @Test
  public void tinyChunksAreBoundedByTheirNumber() {
    for (int i = 0; i <= CachePlan.CHUNKS_MAX; i++) {
      plan.add("p" + i, 100, 0);
      plan.used("p" + i, 0);
    }
    assertEquals(List.of("p0"), plan.evict(0));
  }
}
