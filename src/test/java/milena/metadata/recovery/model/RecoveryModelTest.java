package milena.metadata.recovery.model;

import static milena.metadata.recovery.model.Step.Kind.DELETE_RECORDS;
import static milena.metadata.recovery.model.Step.Kind.FETCH;
import static milena.metadata.recovery.model.Step.Kind.STOP;
import static milena.metadata.recovery.model.Step.Kind.WRITE;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.Set;
import milena.metadata.recovery.model.Step.Kind;
import milena.testing.Extended;
import milena.testing.Slow;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** Every order of steps within a budget keeps the {@link ModelInvariants}. */
public class RecoveryModelTest extends JUnitSuite {
  @Test
  public void theLastLeaderLosesRecordsThatOneFollowerHas() {
    Exploration all =
        new Exploration(
            1,
            new Budget(2, 0, 3, 1),
            step(STOP, 3),
            step(WRITE, 1),
            step(FETCH, 2),
            step(STOP, 2));
    assertEquals(
        Set.of(
            "Serving",
            "AwaitingCandidate",
            "Comparing",
            "AfterPowerLoss",
            "Intact",
            "Incomplete",
            "Unconfirmed"),
        all.reached);
  }

  @Test
  @Category(Slow.class)
  public void aLeaderLosesRecordsBelowAFollowersLogStart() {
    new Exploration(
        1,
        new Budget(3, 1, 3, 1),
        step(STOP, 3),
        step(WRITE, 1),
        step(WRITE, 1),
        step(FETCH, 2),
        step(FETCH, 2),
        step(DELETE_RECORDS, 1),
        step(FETCH, 2),
        step(STOP, 2));
  }

  @Test
  @Category(Slow.class)
  public void aBrokerStopsAgainDuringTheRecovery() {
    new Exploration(1, new Budget(1, 0, 4, 1), step(STOP, 3), step(STOP, 2));
  }

  @Test
  @Category(Slow.class)
  public void oneRequestAfterTheReplicasHaveStoppedWithDifferentLogs() {
    Exploration all =
        new Exploration(
            1,
            new Budget(2, 0, 3, 0, 1),
            step(STOP, 3),
            step(WRITE, 1),
            step(FETCH, 2),
            step(STOP, 2));

    assertTrue(all.reached.containsAll(Set.of("ComparingRunning", "Undeleted", "Repairing")));
  }

  @Test
  @Category(Extended.Recovery.class)
  public void oneRequestAndOneLoss() {
    new Exploration(
        1, new Budget(2, 0, 3, 1, 1), step(STOP, 3), step(WRITE, 1), step(FETCH, 2), step(STOP, 2));
  }

  @Test
  @Category(Slow.class)
  public void twoRequests() {
    new Exploration(2, new Budget(1, 0, 2, 0, 2), step(STOP, 3), step(WRITE, 1), step(FETCH, 2));
  }

  @Test
  @Category(Slow.class)
  public void oneWriteAndTwoLosses() {
    new Exploration(1, new Budget(1, 0, 3, 2));
    new Exploration(2, new Budget(1, 0, 3, 2));
  }

  @Test
  @Category(Extended.Recovery.class)
  public void twoWritesAndOneLoss() {
    new Exploration(1, new Budget(2, 0, 3, 1), step(STOP, 3));
    new Exploration(1, new Budget(2, 0, 3, 1), step(WRITE, 1), step(FETCH, 3), step(STOP, 1));
    new Exploration(2, new Budget(2, 0, 3, 1), step(STOP, 3));
  }

  private static Step step(Kind kind, int broker) {
    return new Step(kind, broker, -1);
  }
}
