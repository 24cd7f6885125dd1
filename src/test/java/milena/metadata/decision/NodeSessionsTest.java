package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import milena.metadata.ClusterImage;
import milena.metadata.MemberEvent.NodePresent;
import milena.metadata.MemberNode;
import milena.metadata.MembershipImage;
import milena.metadata.decision.NodeSessions.Claim;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Which nodes the controller probes, and which ones it takes for dead. */
public class NodeSessionsTest extends JUnitSuite {
  private static final MemberNode ONE = new MemberNode(1, "host", 1, 10, true);
  private static final MemberNode TWO = new MemberNode(2, "host", 2, 20, true);

  private static final MemberNode JOINING = new MemberNode(3, "host", 3, 30, false);

  private final MembershipImage both = present(ONE, TWO);
  private final NodeSessions sessions = new NodeSessions(100, 200, 200, 1_000, 0);

  private static MembershipImage present(MemberNode... nodes) {
    return ClusterImage.EMPTY
        .applyAll(Stream.of(nodes).map(NodePresent::new).toList())
        .membership();
  }

  @Test
  public void aNewControllerProbesAllSilentNodes() {
    sessions.heard(10, 5);
    assertEquals(List.of(TWO), sessions.toProbe(both, 10));
  }

  @Test
  public void aSilentNodeIsProbedOnceASecond() {
    MembershipImage one = present(ONE);
    assertEquals(List.of(ONE), sessions.toProbe(one, 120));
    sessions.probed(10, false, 120);
    assertEquals(List.of(), sessions.toProbe(one, 1_119));
    assertEquals(List.of(ONE), sessions.toProbe(one, 1_120));
    assertEquals("that probe has not ended", List.of(), sessions.toProbe(one, 3_000));
  }

  @Test
  public void aSuspectedNodeIsProbedAtOnce() {
    sessions.heard(10, 0);
    sessions.heard(20, 0);
    sessions.suspect(20);
    assertEquals(List.of(TWO), sessions.toProbe(both, 1));
    sessions.probed(20, false, 1);
    assertEquals(List.of(), sessions.toProbe(both, 2));
  }

  @Test
  public void aNodeThatWaitsToJoinDoesNotHastenTheRemovalOfASilentMember() {
    assertEquals(List.of(), deadWhileHearing(present(ONE, TWO, JOINING), 0, 990, ONE, JOINING));
  }

  @Test
  public void aNodeWhosePortIsClosedIsDeadAfterASessionButMayBeReplacedAtOnce() {
    MemberNode next = new MemberNode(1, "elsewhere", 9, 11, false);
    sessions.heard(10, 50);
    assertFalse(sessions.probed(10, true, 60));
    sessions.heard(10, 70);
    assertEquals(Claim.OPEN, sessions.claim(both, next, 70));
    assertFalse(sessions.probed(10, true, 269));
    assertEquals(Claim.GRANTED, sessions.claim(both, next, 269));
    assertTrue(sessions.probed(10, true, 270));
  }

  @Test
  public void afterAFullStopAllSilentMembersAreDeadTogether() {
    assertEquals(List.of(ONE, TWO), deadWhileHearing(present(ONE, TWO, JOINING), 0, 200, JOINING));
  }

  /** Checks every 10 ms, and returns all that was found. */
  private List<MemberNode> deadWhileHearing(
      MembershipImage image, long fromMs, long toMs, MemberNode... live) {
    List<MemberNode> dead = new ArrayList<>();
    for (long nowMs = fromMs; nowMs <= toMs; nowMs += 10) {
      for (MemberNode node : live) {
        sessions.heard(node.uid(), nowMs);
      }
      dead.addAll(sessions.dead(image, nowMs));
    }
    return dead;
  }

  @Test
  public void aLiveProcessKeepsItsId() {
    MemberNode other = new MemberNode(1, "elsewhere", 9, 11, false);
    sessions.heard(10, 50);
    assertEquals(Claim.OPEN, sessions.claim(both, other, 60));
    assertEquals("it is probed", List.of(ONE, TWO), sessions.toProbe(both, 60));
    sessions.heard(10, 159); // may have been on its way for so long
    assertEquals(Claim.OPEN, sessions.claim(both, other, 159));
    sessions.heard(10, 160);
    assertEquals(Claim.REFUSED, sessions.claim(both, other, 170));
    assertEquals(Claim.GRANTED, sessions.claim(both, ONE, 170));
  }

  @Test
  public void theIdOfADeadProcessIsFree() {
    MemberNode next = new MemberNode(1, "elsewhere", 9, 11, false);
    sessions.heard(10, 50);
    assertEquals(
        "two can't bind one port",
        Claim.GRANTED,
        sessions.claim(both, new MemberNode(1, "host", 1, 12, false), 60));
    assertEquals(Claim.OPEN, sessions.claim(both, next, 60));
    assertEquals("found dead", Claim.GRANTED, sessions.claim(present(TWO), next, 61));
    assertEquals(Claim.OPEN, sessions.claim(both, next, 249));
    assertEquals("silent for a session", Claim.GRANTED, sessions.claim(both, next, 250));
  }

  /** Its first announcement comes before it is in the metadata. */
  @Test
  public void aNodeThatJustCameIsAlive() {
    sessions.heard(10, 5_000);
    sessions.heard(20, 5_000);
    sessions.toProbe(present(ONE), 5_000);
    assertEquals(List.of(), sessions.dead(both, 5_000));
  }

  @Test
  public void anUnreachableNodeIsDeadAfterALongSilence() {
    sessions.heard(10, 200);
    assertEquals(List.of(), sessions.dead(both, 999));
    assertEquals(List.of(TWO), sessions.dead(both, 1_000));
    assertEquals(List.of(ONE, TWO), sessions.dead(both, 1_200));
  }
}
