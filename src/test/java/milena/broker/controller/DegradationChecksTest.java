package milena.broker.controller;

import static milena.metadata.Complaints.NO_PEER;
import static milena.metadata.Degradation.WHOLE_BROKER;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.config.TestSettings;
import milena.metadata.ClusterImage;
import milena.metadata.Complaints;
import milena.metadata.Complaints.Stall;
import milena.metadata.Degradation.Cause;
import milena.metadata.Images;
import milena.metadata.decision.Policies;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Health shows the stalls for which no broker is degraded, with the reason. */
public class DegradationChecksTest extends JUnitSuite {
  private static final Complaints PAUSED_TWICE =
      new Complaints(
          List.of(), List.of(pause(4_500, 2_500), pause(2_000, 0)), List.of(), List.of());

  private final Problems problems = new Problems(1);
  private ClusterImage image = Images.brokers(4);

  private static Stall pause(long beganMsAgo, long endedMsAgo) {
    return new Stall(Cause.PAUSES, NO_PEER, WHOLE_BROKER, beganMsAgo, endedMsAgo, false);
  }

  @Test
  public void stallsOnHalfOfTheBrokersAreAnErrorWhileTheyLast() {
    DegradationChecks checks = checks(true);
    assertError("only a minority of the brokers may be", after(checks, Set.of(2, 3)));
    assertEquals(List.of(), after(checks, Set.of()));
  }

  @Test
  public void aDegradedBrokerIsNotReportedTwice() {
    assertEquals(List.of(), after(checks(true), Set.of(2)));
  }

  @Test
  public void aStallIsReportedEvenIfDegradationIsOff() {
    assertError("milena.degradation.enable is false", after(checks(false), Set.of(2)));
  }

  private DegradationChecks checks(boolean isEnabled) {
    return new DegradationChecks(
        new ControllerSettings(
            TestSettings.broker(
                Map.of("milena.degradation.enable", isEnabled, "broker.session.timeout.ms", 3_000)),
            Optional.empty(),
            List.of(),
            Policies.NONE,
            Map.of(),
            problems),
        lost -> {});
  }

  private List<Problem> after(DegradationChecks checks, Set<Integer> paused) {
    for (int check = 0; check < 2; check++) {
      for (int id : image.brokers().keySet()) {
        Complaints complaints = paused.contains(id) ? PAUSED_TWICE : Complaints.NONE;
        checks.diagnosis.heard(image, id, image.lastSequence(), complaints, 0);
      }
      image = image.applyAll(checks.check(image, List.of(), 0, 0));
    }
    return problems.own();
  }

  private static void assertError(String reason, List<Problem> found) {
    assertEquals(1, found.size());
    String text = found.get(0).text();
    assertTrue(text, found.get(0).kind().isError());
    assertTrue(text, text.contains("paused repeatedly") && text.contains(reason));
  }
}
