package milena.group.record;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import milena.common.Encoding;
import milena.common.TopicIdPartition;
import milena.group.message.GroupEvent;
import milena.group.message.GroupType;
import milena.group.modern.Assignment;
import milena.group.modern.Assignment.State;
import milena.group.modern.ModernEvent.AssignedStored;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.modern.ModernEvent.GroupEpoch;
import milena.group.modern.ModernEvent.MemberStored;
import milena.group.modern.ModernEvent.TargetEpochStored;
import milena.group.modern.ModernEvent.TargetStored;
import milena.group.sharemembers.ShareMember;
import milena.group.sharemembers.TopicsStored;
import milena.group.sharemembers.TopicsStored.ShareTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/**
 * Members of share groups (KIP-932). Keys 10, 13 and 14 go on with the member's id. The values have
 * version 0 and compact fields.
 *
 * <pre>
 *   key   value
 *   10    rack?, client, host, topics [string]
 *   11    epoch int32, metadata hash int64
 *   12    epoch int32; tag 0: computed int64
 *   13    [topic id, partitions [int32]]
 *   14    epoch int32, previous epoch int32, state int8, assigned: as 13
 *   15    topics with states that are being created [topic id, name, partitions [int32]],
 *         that exist (likewise), that are being deleted [topic id, name]
 * </pre>
 */
public final class ShareFormat implements RecordFormat {
  private static final short MEMBER = 10;
  private static final short GROUP = 11;
  private static final short TARGET_EPOCH = 12;
  private static final short TARGET = 13;
  private static final short ASSIGNED = 14;
  private static final short TOPICS = 15;
  private static final short VERSION = 0;

  @Override
  public boolean reads(short keyType) {
    return keyType >= MEMBER && keyType <= TOPICS;
  }

  @Override
  public boolean writes(GroupEvent event) {
    return event.type() == GroupType.SHARE;
  }

  @Override
  public short keyType(GroupEvent event) {
    if (event instanceof MemberStored) {
      return MEMBER;
    } else if (event instanceof EpochStored) {
      return GROUP;
    } else if (event instanceof TargetEpochStored) {
      return TARGET_EPOCH;
    } else if (event instanceof TargetStored) {
      return TARGET;
    } else if (event instanceof AssignedStored) {
      return ASSIGNED;
    }
    return TOPICS;
  }

  @Override
  public void writeKey(GroupEvent event, Writable out) {
    if (event instanceof MemberStored<?> member) {
      Encoding.writeString(out, member.memberId(), false);
    } else if (event instanceof TargetStored<?> target) {
      Encoding.writeString(out, target.memberId(), false);
    } else if (event instanceof AssignedStored<?> assigned) {
      Encoding.writeString(out, assigned.memberId(), false);
    }
  }

  @Override
  @SuppressWarnings("unchecked") // the kind of groups says what its units are
  public void writeValue(GroupEvent event, Writable out) {
    out.writeShort(VERSION);
    if (event instanceof MemberStored<?> stored && stored.value() instanceof ShareMember member) {
      Encoding.writeString(out, member.rackId(), true);
      Encoding.writeString(out, member.clientId(), true);
      Encoding.writeString(out, member.clientHost(), true);
      Encoding.writeStrings(out, member.topics());
    } else if (event instanceof EpochStored stored) {
      out.writeInt(stored.value().epoch());
      out.writeLong(stored.value().metadataHash());
    } else if (event instanceof TargetEpochStored stored) {
      TargetFields.writeEpoch(out, stored.value());
      return;
    } else if (event instanceof TargetStored<?> stored) {
      TargetFields.writePartitions(out, (Set<TopicIdPartition>) stored.value());
    } else if (event instanceof AssignedStored<?> stored) {
      out.writeInt(stored.value().epoch());
      out.writeInt(stored.value().previousEpoch());
      out.writeByte((byte) stored.value().state().ordinal());
      TargetFields.writePartitions(out, (Set<TopicIdPartition>) stored.value().assigned().keySet());
    } else if (event instanceof TopicsStored stored) {
      writeTopics(out, new TreeMap<>(stored.value()));
    }
    out.writeUnsignedVarint(0);
  }

  @Override
  public GroupEvent read(short keyType, Readable key, Readable value) {
    if (value != null) {
      value.readShort(); // there is only one version, and later ones would add tags
    }
    return switch (keyType) {
      case MEMBER ->
          new MemberStored<>(
              GroupType.SHARE,
              Encoding.readString(key, false),
              value == null
                  ? null
                  : new ShareMember(
                      Encoding.readString(value, true),
                      Encoding.readString(value, true),
                      Encoding.readString(value, true),
                      Encoding.readStrings(value)));
      case GROUP ->
          new EpochStored(
              GroupType.SHARE,
              value == null ? null : new GroupEpoch(value.readInt(), value.readLong()));
      case TARGET_EPOCH ->
          new TargetEpochStored(
              GroupType.SHARE, value == null ? null : TargetFields.readEpoch(value));
      case TARGET ->
          new TargetStored<>(
              GroupType.SHARE,
              Encoding.readString(key, false),
              value == null ? null : TargetFields.readPartitions(value));
      case ASSIGNED ->
          new AssignedStored<>(
              GroupType.SHARE,
              Encoding.readString(key, false),
              value == null ? null : readAssigned(value));
      default -> new TopicsStored(value == null ? null : readTopics(value));
    };
  }

  private static Assignment<TopicIdPartition> readAssigned(Readable in) {
    int epoch = in.readInt();
    int previousEpoch = in.readInt();
    in.readByte(); // members of share groups are always stable
    Map<TopicIdPartition, Integer> assigned = new HashMap<>();
    TargetFields.readPartitions(in).forEach(each -> assigned.put(each, epoch));
    return new Assignment<>(epoch, previousEpoch, State.STABLE, assigned, Map.of());
  }

  // Topics with states ------------------------------------------------------------------------

  private static void writeTopics(Writable out, Map<Uuid, ShareTopic> topics) {
    writeTopics(out, topics, true);
    writeTopics(out, topics, false);
    List<Map.Entry<Uuid, ShareTopic>> deleting =
        topics.entrySet().stream().filter(topic -> topic.getValue().isDeleting()).toList();
    Encoding.writeArray(
        out,
        deleting,
        (each, topic) -> {
          each.writeUuid(topic.getKey());
          Encoding.writeString(each, topic.getValue().name(), true);
          each.writeUnsignedVarint(0);
        });
  }

  private static void writeTopics(
      Writable out, Map<Uuid, ShareTopic> topics, boolean isInitializing) {
    List<Map.Entry<Uuid, ShareTopic>> some =
        topics.entrySet().stream()
            .filter(topic -> !partitions(topic.getValue(), isInitializing).isEmpty())
            .toList();
    Encoding.writeArray(
        out,
        some,
        (each, topic) -> {
          each.writeUuid(topic.getKey());
          Encoding.writeString(each, topic.getValue().name(), true);
          Encoding.writeArray(
              each,
              new TreeSet<>(partitions(topic.getValue(), isInitializing)),
              Writable::writeInt);
          each.writeUnsignedVarint(0);
        });
  }

  private static Set<Integer> partitions(ShareTopic topic, boolean isInitializing) {
    return isInitializing ? topic.initializing() : topic.initialized();
  }

  private static Map<Uuid, ShareTopic> readTopics(Readable in) {
    Map<Uuid, ShareTopic> topics = new HashMap<>();
    for (int left = in.readUnsignedVarint() - 1; left > 0; left--) {
      Uuid id = in.readUuid();
      String name = Encoding.readString(in, true);
      topics.put(id, new ShareTopic(name, readPartitionsOfTopic(in), Set.of(), false));
    }
    for (int left = in.readUnsignedVarint() - 1; left > 0; left--) {
      Uuid id = in.readUuid();
      String name = Encoding.readString(in, true);
      ShareTopic known = topics.get(id);
      topics.put(
          id,
          new ShareTopic(
              name,
              known == null ? Set.of() : known.initializing(),
              readPartitionsOfTopic(in),
              false));
    }
    for (int left = in.readUnsignedVarint() - 1; left > 0; left--) {
      Uuid id = in.readUuid();
      ShareTopic deleting = new ShareTopic(Encoding.readString(in, true), Set.of(), Set.of(), true);
      topics.putIfAbsent(id, deleting);
      Encoding.skipTags(in);
    }
    return topics;
  }

  private static Set<Integer> readPartitionsOfTopic(Readable in) {
    Set<Integer> partitions = new HashSet<>(Encoding.readArray(in, Readable::readInt));
    Encoding.skipTags(in);
    return partitions;
  }
}
