package milena.node;

import static milena.metadata.Complaints.NO_PEER;
import static milena.metadata.Degradation.WHOLE_BROKER;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import milena.common.Problem;
import milena.common.Problems;
import milena.metadata.Complaints.Stall;
import milena.metadata.Degradation.Cause;
import milena.metadata.Images;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Of two brokers none is ever degraded, so health has only their own reports. */
public class DegradationReportsTest extends JUnitSuite {
  private final Problems problems = new Problems(1);
  private final DegradationReports reports = new DegradationReports(problems, true);

  @Test
  public void repeatedPausesAreAnErrorWhileTheyLast() {
    assertEquals(List.of(), after(pause(5_000, 0)));
    assertError("paused repeatedly", after(pause(4_500, 2_500), pause(2_000, 0)));
    assertEquals(List.of(), after());
  }

  @Test
  public void aDiskThatStallsRepeatedlyIsAnErrorButLateAppendsAreNot() {
    assertError("check the disk", after(write(4_000, true), write(2_000, true)));
    assertEquals(List.of(), after(write(4_000, false), write(2_000, false)));
  }

  private static Stall pause(long beganMsAgo, long endedMsAgo) {
    return new Stall(Cause.PAUSES, NO_PEER, WHOLE_BROKER, beganMsAgo, endedMsAgo, false);
  }

  private static Stall write(long beganMsAgo, boolean isProbe) {
    return new Stall(
        Cause.DISK_SLOW, NO_PEER, Images.directory(1), beganMsAgo, beganMsAgo - 1_500, isProbe);
  }

  private List<Problem> after(Stall... recent) {
    reports.check(Images.brokers(2), List.of(recent), 3_000);
    return problems.own();
  }

  private static void assertError(String text, List<Problem> found) {
    assertEquals(1, found.size());
    assertTrue("" + found, found.get(0).kind().isError() && found.get(0).text().contains(text));
  }
}
