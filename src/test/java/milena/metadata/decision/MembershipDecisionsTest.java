package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import milena.metadata.decision.NodeSessions.Claim;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The choice of the actor cluster's seed, and its members. */
public class MembershipDecisionsTest extends JUnitSuite {
  private ClusterImage image = ClusterImage.EMPTY;

  private static MemberNode node(int id, long uid) {
    return new MemberNode(id, "host", 9000 + id, uid, false);
  }

  private List<MetadataEvent> carryOut(Proposal<Outcome> decision) {
    decision.events().forEach(event -> image = image.apply(event));
    return decision.events();
  }

  private void announce(MemberNode node) {
    carryOut(MembershipDecisions.announce(image, node, 0, Claim.GRANTED));
  }

  private void gone(int id, long uid) {
    carryOut(MembershipDecisions.gone(image, id, uid));
  }

  private long seed() {
    return image.membership().seedUid();
  }

  @Test
  public void theFirstNodeIsTheSeed() {
    announce(node(2, 20));
    announce(node(1, 10));
    announce(node(3, 30));
    assertEquals(20, seed());
    assertEquals(List.of(node(2, 20)), List.copyOf(image.membership().contactPoints()));
  }

  @Test
  public void repeatedAnnouncementsCommitNothing() {
    announce(node(1, 10).asJoined());
    assertTrue(
        carryOut(MembershipDecisions.announce(image, node(1, 10), 0, Claim.GRANTED)).isEmpty());
    assertTrue(image.membership().nodes().get(1).joined());
  }

  @Test
  public void noNewSeedWhileAMemberMayBeAlive() {
    announce(node(1, 10));
    announce(node(1, 10).asJoined());
    announce(node(2, 20).asJoined());
    announce(node(1, 11));
    assertTrue("its earlier run is gone", image.membership().isGone(10));
    assertEquals("no new seed", 10, seed());
    assertEquals(List.of(node(2, 20).asJoined()), List.copyOf(image.membership().contactPoints()));
  }

  @Test
  public void aNewSeedIsChosenWhenAllMembersAreGone() {
    announce(node(1, 10).asJoined());
    announce(node(2, 20).asJoined());
    announce(node(2, 21));
    gone(1, 10);
    assertEquals(21, seed());
  }

  @Test
  public void aSeedThatDiesEarlyIsReplaced() {
    announce(node(1, 10));
    announce(node(2, 20));
    announce(node(1, 11));
    assertEquals("the first by id of those that are left", 11, seed());
  }

  @Test
  public void aSecondNodeWithTheSameIdIsRejected() {
    announce(node(1, 10).asJoined());
    MemberNode second = new MemberNode(1, "elsewhere", 9, 11, false);
    Proposal<Outcome> waits = MembershipDecisions.announce(image, second, 0, Claim.OPEN);
    assertTrue(waits.events().isEmpty());
    assertEquals(Errors.BROKER_NOT_AVAILABLE, waits.reply().toError());
    Proposal<Outcome> rejected = MembershipDecisions.announce(image, second, 0, Claim.REFUSED);
    assertTrue(rejected.events().isEmpty());
    assertEquals(Errors.DUPLICATE_BROKER_REGISTRATION, rejected.reply().toError());
    assertEquals(
        "node.id 1 is in use: the node at host:9001 has it. Give this node an id of its own.",
        rejected.reply().message());
  }

  @Test
  public void aLateAnnouncementOfADeadProcessChangesNothing() {
    announce(node(1, 10).asJoined());
    announce(node(1, 11));
    assertTrue(
        carryOut(MembershipDecisions.announce(image, node(1, 10), 0, Claim.GRANTED)).isEmpty());
    assertTrue(carryOut(MembershipDecisions.gone(image, 1, 10)).isEmpty());
    assertFalse(image.membership().isGone(11));
  }
}
