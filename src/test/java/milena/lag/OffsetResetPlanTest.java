package milena.lag;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import milena.lag.OffsetResetPlan.At;
import milena.lag.OffsetResetPlan.Shift;
import milena.lag.OffsetResetPlan.Since;
import milena.lag.OffsetResetPlan.Target;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ApiError;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Plans for resetting a group's offsets. */
public class OffsetResetPlanTest extends JUnitSuite {
  private static final TopicPartition P0 = new TopicPartition("orders", 0);
  private static final TopicPartition P1 = new TopicPartition("orders", 1);
  private static final Map<TopicPartition, OffsetResetPlan.Range> RANGES =
      Map.of(P0, new OffsetResetPlan.Range(10, 100), P1, new OffsetResetPlan.Range(0, 5));

  @Test
  public void offsetsStayWithinTheLog() {
    OffsetResetPlan plan = plan(new At(Map.of(P0, 3L, P1, 99L)));
    assertEquals(
        List.of(new OffsetResetPlan.Move(P0, 50L, 10), new OffsetResetPlan.Move(P1, null, 5)),
        plan.moves());
    assertEquals(-40, plan.moves().get(0).distance());
  }

  @Test
  public void shiftsStartAtCommittedOffsets() {
    OffsetResetPlan plan = plan(new Shift(70));
    assertEquals(List.of(new OffsetResetPlan.Move(P0, 50L, 100)), plan.moves());
    assertEquals(List.of(new OffsetResetPlan.Move(P0, 50L, 43)), plan(new Shift(-7)).moves());
  }

  @Test
  public void theLargestShiftEndsAtTheEnd() {
    assertEquals(100, plan(new Shift(Long.MAX_VALUE)).moves().get(0).to());
  }

  @Test
  public void everyDeviationFromTheRequestHasAWarning() {
    assertEquals(List.of(), plan(new At(Map.of(P0, 10L, P1, 5L))).warnings());
    assertEquals(List.of(), plan(new Since(Map.of(P0, 20L, P1, -1L))).warnings());
    assertWarns(new At(Map.of(P0, 3L, P1, 3L)), "before the start of orders-0,");
    assertWarns(new At(Map.of(P0, 99L, P1, 99L)), "beyond the end of orders-1,");
    assertWarns(new At(Map.of(P0, 1798736818204L, P1, 0L)), "write 2026-12-31T17:06:58.204Z");
    assertWarns(new Since(Map.of(P0, 100L, P1, -1L)), "No record is that new");
    assertWarns(new Shift(1), "no committed offset to start from in orders-1");
  }

  private static void assertWarns(Target target, String words) {
    List<String> warnings = plan(target).warnings();
    assertTrue(warnings.toString(), warnings.size() == 1 && warnings.get(0).contains(words));
  }

  private static OffsetResetPlan plan(Target target) {
    var listing = new GroupListing("billing", GroupType.CLASSIC, "Empty", 1);
    var group = new GroupDescription(listing, ApiError.NONE, "", "", List.of());
    return OffsetResetPlan.plan(group, Map.of(P0, 50L), RANGES, target);
  }
}
