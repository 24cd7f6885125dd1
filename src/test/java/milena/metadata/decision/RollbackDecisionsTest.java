package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import milena.common.Outcome;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.metadata.ClusterEvent.ProducerIdsAllocated;
import milena.metadata.ClusterImage;
import milena.metadata.Images;
import milena.metadata.MemberNode;
import milena.metadata.MetadataHistory;
import milena.metadata.NewPartitions;
import milena.metadata.Rollback;
import milena.metadata.TieredTopics;
import milena.metadata.format.ImageCodec;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Which differences between a node's metadata and the controller's prove a rollback. */
public class RollbackDecisionsTest extends JUnitSuite {
  private static final long NOW_MS = 1_800_000_000_000L;
  private static final MemberNode NODE = new MemberNode(2, "host", 9093, 20, true);

  private final ClusterImage copy =
      inTerm(Images.withTopic(Images.brokers(3), "t", Images.partition(1, 2, 3)), 1, 5);
  private final ClusterImage lost = withEvents(copy, 5);

  private static ClusterImage inTerm(ClusterImage image, long id, int events) {
    return withEvents(image.apply(MetadataHistory.of(image).nextTerm(id)), events);
  }

  private static ClusterImage withEvents(ClusterImage image, int count) {
    return image.applyAll(
        Collections.nCopies(count, new ProducerIdsAllocated(image.nextProducerId() + 1000)));
  }

  private static Optional<Proposal<Outcome>> restarted(ClusterImage image, ClusterImage known) {
    MetadataHistory stored = MetadataHistory.parse(MetadataHistory.of(known).format());
    return RollbackDecisions.checkNode(
        image, NODE, MetadataHistory.endOf(ClusterImage.EMPTY), stored, NOW_MS);
  }

  private static ClusterImage revealed(ClusterImage image, ClusterImage known) {
    return Images.after(image, restarted(image, known).orElseThrow());
  }

  @Test
  public void aLaggingNodeIsNoEvidenceHoweverManyControllersItHasMissed() {
    ClusterImage image = lost;
    for (int term = 2; term < 200; term++) {
      image = ImageCodec.decode(ImageCodec.encode(inTerm(image, term, 1)));
      assertEquals(Optional.empty(), restarted(image, copy));
      assertEquals(Optional.empty(), restarted(image, Images.brokers(3)));
      assertFalse(MetadataHistory.of(copy).divergesFrom(MetadataHistory.of(image)));
    }
    assertEquals(64, MetadataHistory.of(image).terms().size());
  }

  @Test
  public void aDirectoryOfAnotherClusterIsNoEvidence() {
    assertEquals(
        Optional.empty(),
        restarted(copy, inTerm(ClusterImage.EMPTY.apply(new ClusterNamed("other")), 9, 500)));
  }

  @Test
  public void aLostEventIsFoundHoweverFarTheControllerHasGoneOn() {
    for (int events = 0; events < 10; events++) {
      ClusterImage image = revealed(inTerm(copy, 2, events), lost);
      assertTrue(Rollback.isPending(image));
      assertTrue(image.topic("t").partition(0).awaitsLogEnds());
    }
  }

  @Test
  public void aPartitionThatIsAddedAgainRepeatsNoLeaderEpoch() {
    ClusterImage image = copy.applyAll(Rollback.declare(copy, 7, NOW_MS, "it was restored"));
    MetadataDelta delta = new MetadataDelta(image);
    TopicDecisions.grow(
        delta, new PartitionPlans(image, 0), new NewPartitions("t", 2, Optional.empty()), 0);
    assertTrue(delta.image().topic("t").partition(1).leaderEpoch() > 7);
  }

  @Test
  public void aLateNodeReloadsWithoutASecondAlarm() {
    ClusterImage image = revealed(inTerm(copy, 2, 0), lost);
    image = Images.after(image, RollbackDecisions.accept(image, Rollback.of(image).epoch()));
    assertEquals(Optional.empty(), restarted(image, lost));

    Proposal<Outcome> running =
        RollbackDecisions.checkNode(image, NODE, MetadataHistory.endOf(lost), null, NOW_MS)
            .orElseThrow();
    assertEquals(RollbackDecisions.FORKED, running.reply().toError());
    assertFalse("a deposed controller must not get this reply out", running.events().isEmpty());
    assertFalse(Rollback.isPending(Images.after(image, running)));
  }

  @Test
  public void lostChangesThatAppearAfterTheAcceptanceNeedAnotherOne() {
    ClusterImage pending = revealed(inTerm(copy, 2, 0), lost);
    int epoch = Rollback.of(pending).epoch();
    ClusterImage accepted = Images.after(pending, RollbackDecisions.accept(pending, epoch));
    assertEquals(Optional.empty(), restarted(accepted, withEvents(copy, 2)));

    for (ClusterImage continued : List.of(withEvents(lost, 1), inTerm(copy, 3, 0))) {
      ClusterImage image = revealed(accepted, continued);
      assertTrue(Rollback.isPending(image));
      assertEquals("no partition stops again", accepted.topics(), image.topics());

      image = Images.after(image, RollbackDecisions.accept(image, epoch));
      assertEquals(Optional.empty(), restarted(image, continued));
      assertEquals(Optional.empty(), restarted(image, lost));
    }
  }

  @Test
  public void acceptingALiveCopyAcceptsNoChangeThatAppearsLater() {
    ClusterImage image = inTerm(copy, 2, 0);
    MetadataHistory ofCopy = MetadataHistory.endOf(copy).withUnknownEnd();
    image =
        Images.after(
            image, RollbackDecisions.checkNode(image, NODE, null, ofCopy, NOW_MS).orElseThrow());
    image = Images.after(image, RollbackDecisions.accept(image, Rollback.of(image).epoch()));

    assertEquals(Optional.empty(), RollbackDecisions.checkNode(image, NODE, null, ofCopy, NOW_MS));
    assertTrue(Rollback.isPending(revealed(image, lost)));
  }

  @Test
  public void aCopyOfASingleNodeSkipsItsNumbersAndPausesOnlyOnEvidence() {
    ClusterImage single = singleNode();
    ClusterImage image = copied(single);
    assertFalse(Rollback.isPending(image));
    assertTrue(image.nextProducerId() > withEvents(single, 1_000).nextProducerId());
    assertTrue(image.topic("t").partition(0).leaderEpoch() >= Rollback.EPOCHS_SKIPPED);

    ClusterImage grown = image.applyAll(TieredTopics.sealedWith(image, "seal"));
    assertEquals(
        Optional.empty(),
        RollbackDecisions.checkCopy(grown, 1, MetadataHistory.endOf(single), Set.of(), NOW_MS));
    assertTrue(Rollback.isPending(revealed(image, withEvents(single, 1))));
  }

  @Test
  public void aCopyOfTheOnlyVoterPausesIfNewerDataMayExistElsewhere() {
    ClusterImage single = singleNode();
    assertTrue(Rollback.isPending(copied(copy)));
    assertTrue(
        Rollback.isPending(copied(single.applyAll(TieredTopics.sealedWith(single, "seal")))));
  }

  @Test
  public void copyingASingleNodeAcceptsNoEarlierRollback() {
    ClusterImage single = singleNode();
    assertTrue(Rollback.isPending(copied(revealed(single, withEvents(single, 1)))));
  }

  private static ClusterImage singleNode() {
    return inTerm(Images.withTopic(Images.brokers(1), "t", Images.partition(1)), 1, 5);
  }

  private static ClusterImage copied(ClusterImage original) {
    ClusterImage image = inTerm(original, 2, 0);
    MetadataHistory stored = MetadataHistory.endOf(original);
    return Images.after(
        image,
        RollbackDecisions.checkCopy(image, 1, stored, Set.of(Images.topicId("t")), NOW_MS)
            .orElseThrow());
  }

  @Test
  public void aSecondRollbackToTheSameCopySkipsFurtherAlthoughTheClockStandsStill() {
    ClusterImage first = withEvents(revealed(inTerm(copy, 2, 0), lost), 5);
    ClusterImage second = revealed(inTerm(copy, 3, 0), first);
    assertTrue(second.nextProducerId() > first.nextProducerId());
    assertTrue(second.topic("t").partition(0).leaderEpoch() > Rollback.of(first).epoch() + 1000);
    assertTrue(
        Rollback.sequenceOffset(second) > Rollback.sequenceOffset(first) + first.lastSequence());
    assertFalse(RollbackDecisions.accept(second, Rollback.of(first).epoch()).reply().ok());
  }

  @Test
  public void aClockInTheFarFutureLeavesEpochsOver() {
    ClusterImage image = copy.applyAll(Rollback.declare(copy, 0, Long.MAX_VALUE, "test"));
    assertTrue(Rollback.of(image).epoch() < Integer.MAX_VALUE - 1_000_000_000);
  }

  @Test
  public void theSameEvidenceGivesOtherProducerIdsAtAnotherTime() {
    int used = Rollback.of(revealed(copy, lost)).epoch();
    assertNotEquals(
        copy.applyAll(Rollback.declare(copy, used, NOW_MS + 1_000, "test")).nextProducerId(),
        copy.applyAll(Rollback.declare(copy, used, NOW_MS + 2_000, "test")).nextProducerId());
  }
}
