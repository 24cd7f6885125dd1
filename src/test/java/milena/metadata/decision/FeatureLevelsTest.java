package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import milena.common.config.GroupDefaults;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.metadata.ConfigChange.Kind;
import milena.metadata.ConfigChange.Op;
import milena.metadata.FormatVersion;
import milena.metadata.HiddenConfig.Flag;
import milena.metadata.MetadataEvent;
import milena.metadata.format.EventCodec;
import milena.metadata.format.ImageCodec;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class FeatureLevelsTest extends JUnitSuite {
  private static final ClusterImage NEW =
      ClusterImage.EMPTY.apply(FeatureLevels.withGroupProtocols());
  private static final ClusterImage OF_4_3 =
      set(set(NEW, FeatureLevels.METADATA_VERSION, 30), FeatureLevels.SHARE_VERSION, 1);

  @Test
  public void aChangedLevelIsStored() {
    ClusterImage fresh = ClusterImage.EMPTY;
    assertEquals(2, FeatureLevels.transactionVersion(fresh));
    ClusterImage changed = fresh;
    for (short level : new short[] {1, 0}) {
      List<MetadataEvent> events = FeatureLevels.changeTransactionVersion(changed, level).events();
      events = EventCodec.decode(ByteBuffer.wrap(EventCodec.encode(events)));
      for (MetadataEvent event : events) {
        changed = changed.apply(event);
      }
      assertEquals(level, FeatureLevels.transactionVersion(changed));
    }
    assertEquals(
        0, FeatureLevels.transactionVersion(ImageCodec.decode(ImageCodec.encode(changed))));
    assertTrue(FeatureLevels.changeTransactionVersion(changed, (short) 0).events().isEmpty());
  }

  @Test
  public void raisedLevelsAreFinal() {
    ClusterImage upgraded = OF_4_3;
    assertAdmitsEarlierRelease(true, upgraded);
    assertAdmitsEarlierRelease(true, set(upgraded, FeatureLevels.SHARE_VERSION, 1));
    assertAdmitsEarlierRelease(false, set(upgraded, FeatureLevels.METADATA_VERSION, 33));
    ClusterImage raised = set(upgraded, FeatureLevels.SHARE_VERSION, 2);
    assertAdmitsEarlierRelease(false, raised);
    assertAdmitsEarlierRelease(false, set(raised, FeatureLevels.SHARE_VERSION, 1));
  }

  @Test
  public void aRangeMakesTheLevelsOfANewClusterFinal() {
    assertAdmitsEarlierRelease(true, deny(NEW, "10.0.0.1"));
    assertAdmitsEarlierRelease(false, deny(NEW, "10.0.0.0/8"));
    assertAdmitsEarlierRelease(true, deny(OF_4_3, "10.0.0.0/8"));
  }

  @Test
  public void aDeadLetterTopicMakesTheLevelsOfANewClusterFinal() {
    assertAdmitsEarlierRelease(true, nameDeadLetterTopic(NEW, ""));
    assertAdmitsEarlierRelease(false, nameDeadLetterTopic(NEW, "dlq.g"));
    assertAdmitsEarlierRelease(true, nameDeadLetterTopic(OF_4_3, "dlq.g"));
  }

  @Test
  public void aNodeThatCantReadAnEncryptingClusterLowersNothing() {
    assertAdmitsEarlierRelease(false, NEW.apply(Flag.ENCRYPTION.event()));
  }

  /** Release 0.2 rejects metadata of a later format version. */
  private static void assertAdmitsEarlierRelease(boolean admits, ClusterImage image) {
    assertEquals(admits, FormatVersion.of(ImageCodec.events(image)) < FormatVersion.WITH_KAFKA_4_4);
  }

  private static ClusterImage set(ClusterImage image, String feature, int level) {
    return image.applyAll(
        FeatureLevels.changeGroupProtocols(image, Map.of(feature, (short) level)).events());
  }

  private static ClusterImage deny(ClusterImage image, String host) {
    AclBinding rule =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
            new AccessControlEntry("User:*", host, AclOperation.ALL, AclPermissionType.DENY));
    return image.applyAll(SecurityDecisions.createAcls(image, List.of(rule)).events());
  }

  private static ClusterImage nameDeadLetterTopic(ClusterImage image, String topic) {
    ConfigChange change =
        new ConfigChange(
            new ConfigResource(ConfigResource.Type.GROUP, "g"),
            false,
            List.of(new Op(GroupDefaults.DEAD_LETTER_TOPIC, Kind.SET, topic)));
    ConfigDecisions configs =
        new ConfigDecisions(KeyDecisionsTest.RULES, new ElectionRules(1, false), Policies.NONE);
    return image.applyAll(configs.alter(image, List.of(change)).events());
  }
}
