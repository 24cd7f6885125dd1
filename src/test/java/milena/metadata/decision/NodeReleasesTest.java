package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import milena.common.Outcome;
import milena.common.config.DeliveryDelay;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.FormatVersion;
import milena.metadata.Images;
import milena.metadata.MemberNode;
import milena.metadata.TopicEvent;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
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
    for (int version : List.of(0, FormatVersion.WITH_TIERING, OF_0_4, OF_0_6)) {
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

  @Test
  public void aDelayNeverMeetsANodeThatIgnoresIt() {
    Map<String, String> delay = Map.of(DeliveryDelay.SETTING, "1000");
    ClusterImage mixed = withOtherAt(OF_0_6);
    ClusterImage stopped =
        Images.after(mixed, MembershipDecisions.gone(mixed, OTHER.id(), OTHER.uid()));
    for (ClusterImage image : List.of(mixed, stopped)) {
      assertTrue(
          NodeReleases.checkDelay(image, delay).message().contains("Upgrade these first: 2."));
      assertTrue(NodeReleases.checkDelay(image, Map.of()).ok());
    }
    ClusterImage upgraded = withOtherAt(FormatVersion.LATEST);
    assertTrue(NodeReleases.checkDelay(upgraded, delay).ok());
    assertTrue(
        NodeReleases.checkAnnouncement(
                upgraded, UPGRADED, FormatVersion.OF_PREVIOUS_RELEASE, node -> false)
            .ok());

    ClusterImage delayed =
        upgraded
            .apply(new TopicEvent.TopicCreated(new Uuid(1, 1), "t", List.of()))
            .apply(
                new ClusterEvent.ConfigsReplaced(
                    new ConfigResource(ConfigResource.Type.TOPIC, "t"), delay));
    Outcome downgrade = NodeReleases.checkAnnouncement(delayed, UPGRADED, OF_0_6, node -> false);
    assertTrue(downgrade.message(), downgrade.message().contains("waiting records of t early"));
    assertTrue(start(delayed, false).ok());
  }
}
