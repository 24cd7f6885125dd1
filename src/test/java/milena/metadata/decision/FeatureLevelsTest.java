package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.common.Outcome;
import milena.metadata.BrokerEvent.BrokerRegistered;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import milena.metadata.SecurityEvent.AclCreated;
import milena.metadata.format.EventCodec;
import milena.metadata.format.ImageCodec;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class FeatureLevelsTest extends JUnitSuite {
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
    Proposal<Outcome> refused = FeatureLevels.changeGroupProtocols(old, on);
    assertEquals(Errors.UNSUPPORTED_VERSION, refused.reply().toError());
    assertTrue(refused.events().isEmpty());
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
    image = announce(image, 1, ReadableMetadata.WITH_KAFKA_4_4);
    assertEquals(33, FeatureLevels.metadataVersion(image));
    assertTrue(FeatureLevels.allowsDeadLetters(image));
    for (int version : List.of(ReadableMetadata.WITH_GROUP_PROTOCOLS, ReadableMetadata.LATEST)) {
      image = announce(image, 2, version);
      assertEquals(30, FeatureLevels.metadataVersion(image));
      assertEquals(1, FeatureLevels.groupProtocol(image, FeatureLevels.SHARE_VERSION));
    }
  }

  @Test
  public void aNodeThatWouldIgnoreADeniedRangeIsRefused() {
    AclBinding rule =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
            new AccessControlEntry(
                "User:*", "10.0.0.0/8", AclOperation.ALL, AclPermissionType.DENY));
    ClusterImage image =
        ClusterImage.EMPTY.apply(FeatureLevels.withGroupProtocols()).apply(new AclCreated(rule));
    Proposal<Outcome> refused = announcement(image, 2, ReadableMetadata.WITH_GROUP_PROTOCOLS);
    assertTrue(refused.reply().message().contains("deny address ranges"));
    assertEquals(List.of(), refused.events());
    assertTrue(announcement(image, 2, ReadableMetadata.LATEST).reply().ok());
  }

  private static ClusterImage announce(ClusterImage image, int nodeId, int version) {
    return image.applyAll(announcement(image, nodeId, version).events());
  }

  private static Proposal<Outcome> announcement(ClusterImage image, int nodeId, int version) {
    MemberNode node = new MemberNode(nodeId, "localhost", 9093, 10L * nodeId + version, false);
    return MembershipDecisions.announce(image, node, version, NodeSessions.Claim.GRANTED);
  }
}
