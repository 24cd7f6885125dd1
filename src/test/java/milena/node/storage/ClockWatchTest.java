package milena.node.storage;

import static org.junit.Assert.assertEquals;

import java.util.List;
import milena.common.Problem;
import milena.common.Problems;
import milena.replication.SettingsLease;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ClockWatchTest extends JUnitSuite {
  private static final long NOW = 1_700_000_000_000L;
  private static final long YEAR = 365 * 86_400_000L;

  private final Problems problems = new Problems(1);
  private final ClockWatch watch = new ClockWatch(problems, NOW, 0);

  @Test
  public void recordsExpireByTheOldTimeUntilTheClockIsCorrected() {
    SettingsLease lease = new SettingsLease();
    long jumped = NOW + 1000 + YEAR;
    lease.ignoreClockJump(watch.check(jumped, 1000));
    lease.onHeartbeat(jumped, 1, 1, 3000);
    assertEquals(NOW + 1000, lease.confirmedMs(jumped));
    assertEquals(Problem.Kind.DATA_AT_RISK, problems.all().get(0).kind());
    assertEquals(0, watch.check(NOW + 2000, 2000));
    assertEquals(List.of(), problems.all());
  }

  @Test
  public void aJumpThatNobodyCorrectsCountsAfterAnHour() {
    long hour = ClockWatch.TIMEOUT_MS;
    assertEquals(YEAR, watch.check(NOW + YEAR + hour - 1, hour - 1));
    assertEquals(0, watch.check(NOW + YEAR + hour, hour));
    assertEquals(List.of(), problems.all());
  }

  @Test
  public void smallAndBackwardStepsAreFollowed() {
    assertEquals(0, watch.check(NOW + ClockWatch.JUMP_MIN_MS, 1000));
    assertEquals(0, watch.check(NOW - YEAR, 2000));
  }
}
