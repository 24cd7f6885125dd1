package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.FormatVersion;
import milena.metadata.Images;
import milena.metadata.MemberNode;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Only neighbouring releases run in one cluster. */
public class NodeReleasesTest extends JUnitSuite {
  private static final int OF_0_4 = 9;
  private static final int OF_0_6 = 11;
  private static final MemberNode UPGRADED = new MemberNode(1, "host", 1, 11, false);
  private static final MemberNode OTHER = new MemberNode(2, "host", 2, 20, true);

  private static ClusterImage withOtherAt(int version) {
    ClusterImage image = Images.brokers(2);
    return Images.after(
        image, MembershipDecisions.announce(image, OTHER, version, NodeSessions.Claim.GRANTED));
  }

  private static Outcome start(ClusterImage image, boolean isOtherRunning) {
    return NodeReleases.checkAnnouncement(
        image, UPGRADED, FormatVersion.LATEST, node -> isOtherRunning);
  }

  @Test
  public void aNodeRunsBesideThePreviousRelease() {
    ClusterImage image = withOtherAt(FormatVersion.OF_PREVIOUS_RELEASE);
    assertTrue(start(image, true).ok());
    assertFalse(NodeReleases.hasTooOld(image));
  }

  @Test
  public void aNodeThatMeetsAnOlderOneSaysWhichReleaseToInstallFirst() {
    for (int version : List.of(0, OF_0_4, OF_0_6)) {
      Outcome rejection = start(withOtherAt(version), true);
      assertEquals(Errors.DUPLICATE_BROKER_REGISTRATION, rejection.toError());
      assertTrue(
          rejection.message(),
          rejection.message().contains("before 0.7: 2. Install 0.7 on all nodes first"));
    }
  }

  @Test
  public void afterAFullStopANodeWaitsOnlyUntilTheOldRunsAreRemoved() {
    ClusterImage image = withOtherAt(OF_0_4);
    assertTrue(start(image, false).ok());
    assertTrue(NodeReleases.hasTooOld(image));
    image = Images.after(image, MembershipDecisions.gone(image, OTHER.id(), OTHER.uid()));
    assertFalse(NodeReleases.hasTooOld(image));
  }

  @Test
  public void anOlderNodeCannotJoinButOneThatWasThereFirstKeepsRunning() {
    Outcome rejection =
        NodeReleases.checkAnnouncement(Images.brokers(2), OTHER, OF_0_6, node -> true);
    assertTrue(rejection.message(), rejection.message().contains("Install 0.7 or later"));
    assertTrue(
        NodeReleases.checkAnnouncement(withOtherAt(OF_0_4), OTHER, OF_0_4, node -> true).ok());
  }
}
