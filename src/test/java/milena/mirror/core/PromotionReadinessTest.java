package milena.mirror.core;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotEquals;

import java.util.List;
import java.util.stream.Collectors;
import milena.mirror.core.MirrorReport.State;
import org.apache.kafka.common.TopicPartition;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class PromotionReadinessTest extends JUnitSuite {
  private final PromotionReadiness readiness = new PromotionReadiness();

  @Test
  public void theSourceMustBeIdleForFiveSeconds() {
    assertEquals(
        "t-0: the source has not been idle for 5 s yet.", check(0, State.FOLLOWING, 10, 10, 10));
    assertEquals(
        "t-0: producers still write to the source.", check(5_000, State.FOLLOWING, 11, 11, 11));
    assertNotEquals("", check(9_999, State.FOLLOWING, 11, 11, 11));
    assertEquals("", check(10_000, State.FOLLOWING, 11, 11, 11));
  }

  @Test
  public void anIdleSourceIsNotEnough() {
    check(0, State.FOLLOWING, 10, 10, 10);
    assertEquals(
        "t-0: a transaction is open at the source.", check(5_000, State.FOLLOWING, 8, 10, 8));
    assertNotEquals("", check(5_000, State.FOLLOWING, 9, 10, 10));
    assertNotEquals("", check(5_000, State.FOLLOWING, 11, 10, 10));
    assertEquals(
        "t-0: the source does not report the end offset.",
        check(5_000, State.FOLLOWING, 10, 10, -1));
    assertNotEquals("", check(5_000, State.CHECKING, 10, 10, 10));
  }

  @Test
  public void aCommittedPromotionDoesNotWaitForTheSource() {
    assertEquals("", check(0, State.PROMOTING, 10, -1, -1));
    assertEquals("", check(0, State.PROMOTED, 10, 20, 20));
  }

  @Test
  public void aLateWriteFailsThePromotionButNotItsRepetition() {
    MirrorReport late = report(State.PROMOTED, 10, 11, 11);
    readiness.obstacles(late, 0);
    assertEquals(List.of(), readiness.lateWrites(late));

    check(0, State.FOLLOWING, 10, 10, 10);
    assertEquals(List.of(new TopicPartition("t", 0)), readiness.lateWrites(late));
    assertEquals(List.of(), readiness.lateWrites(report(State.PROMOTED, 11, 11, 11)));
    assertEquals(List.of(), readiness.lateWrites(report(State.PROMOTED, 10, -1, -1)));
  }

  private String check(long nowMs, State state, long copiedEnd, long sourceEnd, long stableEnd) {
    return readiness.obstacles(report(state, copiedEnd, sourceEnd, stableEnd), nowMs).stream()
        .map(Difference::text)
        .collect(Collectors.joining());
  }

  private static MirrorReport report(State state, long copiedEnd, long sourceEnd, long stableEnd) {
    var partition =
        new MirrorReport.Partition("t", 0, state, "", copiedEnd, 0, -1, sourceEnd, stableEnd, 0, 0);
    return new MirrorReport("old", "id", "", List.of(partition), List.of());
  }
}
