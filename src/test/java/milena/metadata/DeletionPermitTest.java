package milena.metadata;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.Set;
import milena.common.TopicIdPartition;
import milena.metadata.decision.DeletionGrace;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What a broker may erase while a rollback is pending. */
public class DeletionPermitTest extends JUnitSuite {
  private static final Uuid ID = Images.topicId("t");
  private static final ClusterImage LIVE =
      Images.withTopic(Images.brokers(3), "t", Images.partition(2, 1));

  @Test
  public void anImageIsVerifiedUnlessARollbackIsPending() {
    assertTrue(VerifiedImage.of(LIVE).isPresent());
    assertFalse(VerifiedImage.of(rolledBack(LIVE)).isPresent());
    assertTrue(VerifiedImage.of(accepted(rolledBack(LIVE))).isPresent());
  }

  @Test
  public void aReplicaThatIsRemovedAfterTheRollbackMayBeErased() {
    ClusterImage pending = rolledBack(LIVE);
    assertTrue(isRemoved(pending, deleted(pending), 1));
    assertFalse(isRemoved(pending, pending, 1));
    assertFalse("it had no replica", isRemoved(pending, deleted(pending), 3));
  }

  @Test
  public void aRemovalThatALostChangeMayHaveUndoneNeedsAVerifiedImage() {
    ClusterImage pending = rolledBack(deleted(LIVE));
    assertFalse(isRemoved(pending, pending, 1));
    assertFalse(isRemoved(LIVE, pending, 1));
    assertTrue(isRemoved(LIVE, accepted(pending), 1));
  }

  @Test
  public void aPurgeAfterTheRollbackEndsTheGracePeriod() {
    ClusterImage kept = rolledBack(deleted(LIVE));
    assertFalse(hasEnded(kept, kept));
    assertTrue(hasEnded(kept, purged(kept)));

    ClusterImage live = rolledBack(LIVE);
    assertFalse(hasEnded(live, deleted(live)));
    assertTrue("the broker has skipped the deletion", hasEnded(live, purged(deleted(live))));
  }

  @Test
  public void aGracePeriodThatEndedBeforeTheRollbackPermitsNothing() {
    ClusterImage pending = rolledBack(purged(deleted(LIVE)));
    assertFalse(hasEnded(pending, pending));
    assertFalse(hasEnded(deleted(LIVE), pending));
  }

  @Test
  public void neitherALostTopicNorAnUndeletedOneHasAnEndedGracePeriod() {
    ClusterImage unknown = rolledBack(Images.brokers(3));
    assertFalse(hasEnded(unknown, unknown));

    ClusterImage kept = rolledBack(deleted(LIVE));
    var undeletion = new TopicEvent.TopicCreated(ID, "t", LIVE.topic(ID).partitions());
    assertFalse(hasEnded(kept, purged(kept).apply(undeletion)));
  }

  private static boolean isRemoved(ClusterImage before, ClusterImage now, int broker) {
    return DeletionPermit.ofRemovedReplica(before, now, new TopicIdPartition(ID, 0), broker)
        .isPresent();
  }

  private static boolean hasEnded(ClusterImage before, ClusterImage now) {
    return DeletionPermit.ofEndedGracePeriod(before, now, ID).isPresent();
  }

  private static ClusterImage deleted(ClusterImage image) {
    return image
        .apply(DeletedTopic.of(image, image.topic(ID), 0).stored())
        .apply(new TopicEvent.TopicDeleted(ID));
  }

  private static ClusterImage purged(ClusterImage image) {
    return image.applyAll(new DeletionGrace(100, false).purge(image, ID, Set.of("t")).events());
  }

  private static ClusterImage rolledBack(ClusterImage image) {
    return image.applyAll(Rollback.declare(image, 0, 0, "it was restored"));
  }

  private static ClusterImage accepted(ClusterImage image) {
    return image.apply(Rollback.of(image).accepted());
  }
}
