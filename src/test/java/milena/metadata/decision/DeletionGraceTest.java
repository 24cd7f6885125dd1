package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.DeletedTopic;
import milena.metadata.FormatVersion;
import milena.metadata.Images;
import milena.metadata.MemberNode;
import milena.metadata.Rollback;
import milena.metadata.TopicEvent;
import milena.metadata.VerifiedImage;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** How long a deleted topic keeps its files. */
public class DeletionGraceTest extends JUnitSuite {
  private static final Uuid ID = Images.topicId("t");

  private final DeletionGrace grace = new DeletionGrace(100, true);
  private ClusterImage image = Images.withTopic(Images.brokers(2), "t", Images.partition(2, 1));

  @Test
  public void thePeriodEndsOnTimeUnlessTheMetadataWasRolledBack() {
    delete(FormatVersion.LATEST);
    assertTrue(keepsFilesAt(99));
    assertFalse(keepsFilesAt(100));
    image = image.applyAll(Rollback.declare(image, 0, 0, "it was restored"));
    assertTrue(keepsFilesAt(100));
  }

  @Test
  public void theOldestOfTooManyTopicsGoesEarly() {
    delete(FormatVersion.LATEST);
    var assignment = DeletedTopic.all(image).get(0).assignment();
    for (int i = 0; i < DeletionGrace.TOPICS_MAX; i++) {
      image =
          image.apply(
              new DeletedTopic(new Uuid(77, i), "t" + i, 1, 1, 2, 0, Map.of(), assignment)
                  .stored());
    }
    assertEquals(1, grace.expire(VerifiedImage.of(image).orElseThrow(), 1).events().size());
    assertFalse(keepsFilesAt(1));
  }

  private void delete(int nodeVersion) {
    for (int id : List.of(1, 2)) {
      MemberNode node = new MemberNode(id, "host", 9093, id, true);
      image =
          Images.after(
              image,
              MembershipDecisions.announce(image, node, nodeVersion, NodeSessions.Claim.GRANTED));
    }
    var deletion = new Proposal<>(List.of(new TopicEvent.TopicDeleted(ID)), Outcome.SUCCESS);
    image = Images.after(image, grace.begin(image, deletion, 0));
  }

  private boolean keepsFilesAt(long nowMs) {
    ClusterImage after =
        VerifiedImage.of(image)
            .map(it -> Images.after(image, grace.expire(it, nowMs)))
            .orElse(image);
    return DeletedTopic.keepsFiles(after, ID);
  }
}
