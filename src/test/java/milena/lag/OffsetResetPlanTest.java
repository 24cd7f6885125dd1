package milena.lag;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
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
    OffsetResetPlan plan =
        OffsetResetPlan.plan(Map.of(P0, 50L), RANGES, Map.of(P0, 3L, P1, 99L), 0);
    assertEquals(
        List.of(new OffsetResetPlan.Move(P0, 50L, 10), new OffsetResetPlan.Move(P1, null, 5)),
        plan.moves());
    assertEquals(-40, plan.moves().get(0).distance());
  }

  @Test
  public void shiftsStartAtCommittedOffsets() {
    OffsetResetPlan plan = OffsetResetPlan.plan(Map.of(P0, 50L), RANGES, Map.of(), 70);
    assertEquals(List.of(new OffsetResetPlan.Move(P0, 50L, 100)), plan.moves());
    assertEquals(
        List.of(new OffsetResetPlan.Move(P0, 50L, 43)),
        OffsetResetPlan.plan(Map.of(P0, 50L), RANGES, Map.of(), -7).moves());
  }
}
