package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.Outcome;
import milena.common.config.GroupDefaults;
import milena.metadata.BrokerEvent.BrokerRegistered;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.metadata.ConfigChange.Kind;
import milena.metadata.ConfigChange.Op;
import milena.metadata.FormatVersion;
import milena.metadata.HiddenConfig.Flag;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import milena.metadata.format.EventCodec;
import milena.metadata.format.ImageCodec;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class FeatureLevelsTest extends JUnitSuite {
  private static final ClusterImage NEW =
      ClusterImage.EMPTY.apply(FeatureLevels.withGroupProtocols());
  private static final ClusterImage OF_4_3 = announce(NEW, 2, FormatVersion.WITH_GROUP_PROTOCOLS);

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

  /** A node of an earlier release might coordinate a group whose members it can't serve. */
  @Test
  public void groupProtocolsAreTurnedOnWhenAllNodesKnowThem() {
    BrokerImage broker =
        new BrokerImage(1, 1, new Uuid(1, 2), Map.of(), Optional.empty(), List.of(), false, false);
    ClusterImage old = ClusterImage.EMPTY.apply(new BrokerRegistered(broker));
    Map<String, Short> on = Map.of(FeatureLevels.GROUP_VERSION, (short) 1);
    Proposal<Outcome> rejected = FeatureLevels.changeGroupProtocols(old, on);
    assertEquals(Errors.UNSUPPORTED_VERSION, rejected.reply().toError());
    assertTrue(rejected.events().isEmpty());
    ClusterImage fresh = ClusterImage.EMPTY.apply(FeatureLevels.withGroupProtocols());
    assertEquals(1, FeatureLevels.groupProtocol(fresh, FeatureLevels.GROUP_VERSION));
    Map<String, Short> off = Map.of(FeatureLevels.GROUP_VERSION, (short) 0);
    assertEquals(
        1,
        FeatureLevels.changeGroupProtocols(fresh.apply(new BrokerRegistered(broker)), off)
            .events()
            .size());
  }

  @Test
  public void aNodeOfAnEarlierReleaseTakesTheClusterBackToTheLevelsThatItKnows() {
    ClusterImage image = ClusterImage.EMPTY.apply(FeatureLevels.withGroupProtocols());
    image = announce(image, 1, FormatVersion.WITH_KAFKA_4_4);
    assertEquals(33, FeatureLevels.metadataVersion(image));
    assertTrue(FeatureLevels.allowsDeadLetters(image));
    for (int version : List.of(FormatVersion.WITH_GROUP_PROTOCOLS, FormatVersion.LATEST)) {
      image = announce(image, 2, version);
      assertEquals(30, FeatureLevels.metadataVersion(image));
      assertEquals(1, FeatureLevels.groupProtocol(image, FeatureLevels.SHARE_VERSION));
    }
  }

  @Test
  public void raisedLevelsAreFinal() {
    ClusterImage upgraded = announce(OF_4_3, 2, FormatVersion.LATEST);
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

  /** Such a node may also be the controller, so the metadata itself must stop it. */
  private static void assertAdmitsEarlierRelease(boolean admits, ClusterImage image) {
    int earlier = FormatVersion.WITH_GROUP_PROTOCOLS;
    assertEquals(admits, FormatVersion.of(ImageCodec.events(image)) <= earlier);
    Proposal<Outcome> announced = announcement(image, 3, earlier);
    assertEquals(admits, announced.reply().ok());
    assertEquals(admits, !announced.events().isEmpty());
    assertTrue(announcement(image, 3, FormatVersion.LATEST).reply().ok());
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

  private static ClusterImage announce(ClusterImage image, int nodeId, int version) {
    return image.applyAll(announcement(image, nodeId, version).events());
  }

  private static Proposal<Outcome> announcement(ClusterImage image, int nodeId, int version) {
    MemberNode node = new MemberNode(nodeId, "localhost", 9093, 10L * nodeId + version, false);
    return MembershipDecisions.announce(image, node, version, NodeSessions.Claim.GRANTED);
  }
}
