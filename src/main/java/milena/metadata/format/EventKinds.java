package milena.metadata.format;

import static milena.metadata.format.Layout.BOOLEAN;
import static milena.metadata.format.Layout.BYTE;
import static milena.metadata.format.Layout.ID;
import static milena.metadata.format.Layout.LONG;
import static milena.metadata.format.Layout.TEXT;
import static milena.metadata.format.Layout.VARINT;
import static milena.metadata.format.Layout.VARLONG;
import static milena.metadata.format.Layout.byName;
import static milena.metadata.format.Layout.constant;
import static milena.metadata.format.Layout.fields;
import static milena.metadata.format.Layout.list;
import static milena.metadata.format.Layout.map;
import static milena.metadata.format.Layout.optional;

import java.util.List;
import java.util.Objects;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerEvent;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterEvent;
import milena.metadata.Degradation;
import milena.metadata.DelegationToken;
import milena.metadata.MemberEvent;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import milena.metadata.PartitionImage;
import milena.metadata.PartitionImage.Reassignment;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityEvent;
import milena.metadata.TopicEvent;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** Lists the number and the fields of each kind of event. The number of a kind never changes. */
final class EventKinds {
  private static final Layout<List<Integer>> BROKER_IDS = list(VARINT);

  private static final Layout<BrokerImage> BROKER =
      fields(
          BrokerImage.class,
          VARINT,
          VARLONG,
          ID,
          byName(fields(BrokerImage.Endpoint.class, TEXT, VARINT, TEXT)),
          optional(TEXT),
          list(ID),
          BOOLEAN,
          BOOLEAN);

  private static final Layout<Degradation> DEGRADATION =
      fields(
          Degradation.class,
          constant(Degradation.Stage.class),
          constant(Degradation.Cause.class),
          VARLONG,
          VARINT,
          BROKER_IDS);

  private static final Layout<PartitionImage> PARTITION =
      fields(
          PartitionImage.class,
          BROKER_IDS,
          list(ID),
          BROKER_IDS,
          BROKER_IDS,
          VARINT,
          VARINT,
          VARINT,
          VARINT,
          fields(Reassignment.class, BROKER_IDS, BROKER_IDS).since(2, Reassignment.NONE));

  private static final Layout<TopicIdPartition> PARTITION_ID =
      fields(TopicIdPartition.class, ID, VARINT);

  private static final Layout<MemberNode> NODE =
      fields(MemberNode.class, VARINT, TEXT, VARINT, VARLONG, BOOLEAN);

  private static final Layout<ConfigResource> RESOURCE =
      new Layout<>(
          (out, resource) -> {
            BYTE.write(out, resource.type().id());
            TEXT.write(out, resource.name());
          },
          in -> new ConfigResource(ConfigResource.Type.forId(BYTE.read(in)), TEXT.read(in)));

  private static final Layout<AclBinding> RULE =
      new Layout<>(EventKinds::writeRule, EventKinds::readRule);

  private static final Layout<ScramMechanism> MECHANISM =
      TEXT.as(ScramMechanism::forMechanismName, ScramMechanism::mechanismName);

  private static final Layout<ScramKeys> KEYS = fields(ScramKeys.class, TEXT);

  /** An entity's default has no name. */
  private static final Layout<ClientQuotaEntity> ENTITY =
      byName(TEXT.as(name -> name.isEmpty() ? null : name, name -> Objects.toString(name, "")))
          .as(ClientQuotaEntity::new, ClientQuotaEntity::entries);

  private static final Layout<Double> LIMIT =
      LONG.as(Double::longBitsToDouble, Double::doubleToLongBits);

  private static final Layout<DelegationToken> TOKEN =
      fields(DelegationToken.class, TEXT, TEXT, TEXT, list(TEXT), LONG, LONG, LONG);

  record Kind(
      byte number, Class<? extends MetadataEvent> type, Layout<? extends MetadataEvent> layout) {}

  static final List<Kind> ALL =
      List.of(
          kind(1, ClusterEvent.ClusterNamed.class, TEXT),
          kind(2, ClusterEvent.ConfigsReplaced.class, RESOURCE, byName(TEXT)),
          kind(3, ClusterEvent.ProducerIdsAllocated.class, VARLONG),
          kind(10, BrokerEvent.BrokerRegistered.class, BROKER),
          kind(11, BrokerEvent.BrokerStateChanged.class, VARINT, VARLONG, BOOLEAN, BOOLEAN),
          kind(12, BrokerEvent.BrokerDirectoriesChanged.class, VARINT, VARLONG, list(ID)),
          kind(13, BrokerEvent.BrokerUnregistered.class, VARINT, VARLONG),
          kind(14, BrokerEvent.DegradationsReplaced.class, VARINT, map(ID, DEGRADATION)),
          kind(20, TopicEvent.TopicCreated.class, ID, TEXT, list(PARTITION)),
          kind(21, TopicEvent.TopicDeleted.class, ID),
          kind(22, TopicEvent.PartitionsAdded.class, ID, list(PARTITION)),
          kind(23, TopicEvent.PartitionChanged.class, PARTITION_ID, PARTITION),
          kind(30, MemberEvent.NodePresent.class, NODE),
          kind(31, MemberEvent.NodeGone.class, VARINT, VARLONG),
          kind(32, MemberEvent.SeedNamed.class, VARLONG),
          kind(40, SecurityEvent.AclCreated.class, RULE),
          kind(41, SecurityEvent.AclDeleted.class, RULE),
          kind(42, SecurityEvent.ScramKeysSet.class, TEXT, MECHANISM, KEYS),
          kind(43, SecurityEvent.ScramKeysRemoved.class, TEXT, MECHANISM),
          kind(44, SecurityEvent.QuotaReplaced.class, ENTITY, byName(LIMIT)),
          kind(45, SecurityEvent.TokenSet.class, TOKEN),
          kind(46, SecurityEvent.TokenRemoved.class, TEXT));

  private EventKinds() {}

  private static Kind kind(int number, Class<? extends MetadataEvent> type, Layout<?>... layouts) {
    return new Kind((byte) number, type, fields(type, layouts));
  }

  private static void writeRule(Layout.Output out, AclBinding rule) {
    BYTE.write(out, rule.pattern().resourceType().code());
    TEXT.write(out, rule.pattern().name());
    BYTE.write(out, rule.pattern().patternType().code());
    TEXT.write(out, rule.entry().principal());
    TEXT.write(out, rule.entry().host());
    BYTE.write(out, rule.entry().operation().code());
    BYTE.write(out, rule.entry().permissionType().code());
  }

  private static AclBinding readRule(Layout.Input in) {
    return new AclBinding(
        new ResourcePattern(
            ResourceType.fromCode(BYTE.read(in)),
            TEXT.read(in),
            PatternType.fromCode(BYTE.read(in))),
        new AccessControlEntry(
            TEXT.read(in),
            TEXT.read(in),
            AclOperation.fromCode(BYTE.read(in)),
            AclPermissionType.fromCode(BYTE.read(in))));
  }
}
