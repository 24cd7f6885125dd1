package milena.replication;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class HandoverTest extends JUnitSuite {
  private final Handover handover = new Handover(3, 10);

  @Test
  public void aNewLeaderKeepsWhatItsPredecessorMayHaveAcknowledged() {
    handover.acknowledge(0, 9);
    assertFalse(handover.release());
    handover.acknowledge(0, 10);
    assertTrue(handover.release());
    assertEquals(-1, handover.acknowledgedEnd());
  }

  @Test
  public void aReleasedLeaderAcknowledgesOnlyWhatTheIsrHas() {
    assertEquals(20, handover.acknowledge(20, 10));
    assertFalse(handover.release());
    handover.acknowledge(20, 20);
    assertTrue(handover.release());
    assertEquals(25, handover.acknowledge(30, 25));
  }

  @Test
  public void aHoldLetsTheFollowersCatchUpUnderASteadyLoad() {
    handover.acknowledge(20, 10);
    handover.hold(10, 0);
    assertEquals(15, handover.acknowledge(30, 15));
    assertFalse(handover.release());
    assertEquals(20, handover.acknowledge(40, 20));
    assertTrue(handover.release());
  }

  @Test
  public void followersThatMakeNoProgressDelayTheProducersOnlyOnce() {
    handover.acknowledge(20, 10);
    handover.hold(10, 0);
    handover.expire(Handover.HOLD_NANOS);
    handover.hold(10, Handover.HOLD_NANOS);
    assertEquals(30, handover.acknowledge(30, 10));
    handover.hold(20, Handover.HOLD_NANOS);
    assertEquals(20, handover.acknowledge(40, 20));
  }

  @Test
  public void aFollowerThatJoinsWithoutAllRecordsPreventsTheRelease() {
    handover.acknowledge(20, 20);
    handover.acknowledge(20, 10);
    assertTrue(handover.permits(10));
    assertFalse(handover.release());
  }

  @Test
  public void afterTheReleaseSuchAFollowerMayNotJoin() {
    handover.acknowledge(20, 20);
    assertTrue(handover.release());
    handover.acknowledge(20, 10);
    assertFalse(handover.permits(10));
    assertTrue(handover.permits(20));
  }
}
