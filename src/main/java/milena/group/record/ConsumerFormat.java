package milena.group.record;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import milena.common.Encoding;
import milena.common.TopicIdPartition;
import milena.group.consumer.ConsumerMember;
import milena.group.consumer.ConsumerMember.ClassicMember;
import milena.group.consumer.PatternStored;
import milena.group.consumer.PatternStored.MatchedTopics;
import milena.group.message.GroupEvent;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupType;
import milena.group.modern.Assignment;
import milena.group.modern.Assignment.State;
import milena.group.modern.ModernEvent.AssignedStored;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.modern.ModernEvent.GroupEpoch;
import milena.group.modern.ModernEvent.MemberStored;
import milena.group.modern.ModernEvent.TargetEpochStored;
import milena.group.modern.ModernEvent.TargetStored;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/**
 * Members of consumer groups (KIP-848). Keys 5, 7 and 8 go on with the member's id, 16 with the
 * pattern. The values have version 0 and compact fields; those with a default are tags.
 *
 * <pre>
 *   key   value
 *    3    epoch int32; tag 0: metadata hash int64
 *    5    instance?, rack?, client, host, topics [string], pattern?, rebalance timeout int32,
 *         assignor?; tag 0: classic member { session timeout int32, protocols [name, bytes] }
 *    6    epoch int32; tag 0: computed int64
 *    7    [topic id, partitions [int32]]
 *    8    epoch int32, previous epoch int32, state int8, assigned, pending revocation:
 *         [topic id, partitions [int32]; tag 0: their epochs [int32]]
 *   16    topics [string], version int64, matched int64
 * </pre>
 *
 * <p>Key 4 was used by Kafka 4.0 and means nothing any more.
 */
public final class ConsumerFormat implements RecordFormat {
  private static final short GROUP = 3;
  private static final short TOPICS_OF_KAFKA_4_0 = 4;
  private static final short MEMBER = 5;
  private static final short TARGET_EPOCH = 6;
  private static final short TARGET = 7;
  private static final short ASSIGNED = 8;
  private static final short PATTERN = 16;
  private static final short VERSION = 0;

  /** The only tag of each structure. */
  private static final int TAG = 0;

  @Override
  public boolean reads(short keyType) {
    return keyType >= GROUP && keyType <= ASSIGNED || keyType == PATTERN;
  }

  @Override
  public boolean writes(GroupEvent event) {
    return event.type() == GroupType.CONSUMER;
  }

  @Override
  public short keyType(GroupEvent event) {
    if (event instanceof EpochStored) {
      return GROUP;
    } else if (event instanceof MemberStored) {
      return MEMBER;
    } else if (event instanceof TargetEpochStored) {
      return TARGET_EPOCH;
    } else if (event instanceof TargetStored) {
      return TARGET;
    } else if (event instanceof AssignedStored) {
      return ASSIGNED;
    }
    return PATTERN;
  }

  @Override
  public void writeKey(GroupEvent event, Writable out) {
    if (event instanceof MemberStored<?> member) {
      Encoding.writeString(out, member.memberId(), false);
    } else if (event instanceof TargetStored<?> target) {
      Encoding.writeString(out, target.memberId(), false);
    } else if (event instanceof AssignedStored<?> assigned) {
      Encoding.writeString(out, assigned.memberId(), false);
    } else if (event instanceof PatternStored pattern) {
      Encoding.writeString(out, pattern.pattern(), false);
    }
  }

  @Override
  @SuppressWarnings("unchecked") // the kind of groups says what its units are
  public void writeValue(GroupEvent event, Writable out) {
    out.writeShort(VERSION);
    if (event instanceof EpochStored stored) {
      out.writeInt(stored.value().epoch());
      writeLongTag(out, stored.value().metadataHash());
    } else if (event instanceof MemberStored<?> stored) {
      writeMember(out, (ConsumerMember) stored.value());
    } else if (event instanceof TargetEpochStored stored) {
      TargetFields.writeEpoch(out, stored.value());
    } else if (event instanceof TargetStored<?> stored) {
      TargetFields.writePartitions(out, (Set<TopicIdPartition>) stored.value());
      writeNoTags(out);
    } else if (event instanceof AssignedStored<?> stored) {
      writeAssigned(out, (Assignment<TopicIdPartition>) stored.value());
    } else if (event instanceof PatternStored stored) {
      Encoding.writeStrings(out, new TreeSet<>(stored.value().topics()));
      out.writeLong(stored.value().version());
      out.writeLong(stored.value().matchedMs());
      writeNoTags(out);
    }
  }

  @Override
  public GroupEvent read(short keyType, Readable key, Readable value) {
    if (value != null) {
      value.readShort(); // there is only one version, and later ones would add tags
    }
    return switch (keyType) {
      case GROUP ->
          new EpochStored(
              GroupType.CONSUMER,
              value == null ? null : new GroupEpoch(value.readInt(), readLongTag(value)));
      case TOPICS_OF_KAFKA_4_0 -> null;
      case MEMBER ->
          new MemberStored<>(
              GroupType.CONSUMER,
              Encoding.readString(key, false),
              value == null ? null : readMember(value));
      case TARGET_EPOCH ->
          new TargetEpochStored(
              GroupType.CONSUMER, value == null ? null : TargetFields.readEpoch(value));
      case TARGET ->
          new TargetStored<>(
              GroupType.CONSUMER,
              Encoding.readString(key, false),
              value == null ? null : TargetFields.readPartitions(value));
      case ASSIGNED ->
          new AssignedStored<>(
              GroupType.CONSUMER,
              Encoding.readString(key, false),
              value == null ? null : readAssigned(value));
      default ->
          new PatternStored(
              Encoding.readString(key, false),
              value == null
                  ? null
                  : new MatchedTopics(
                      new HashSet<>(Encoding.readStrings(value)),
                      value.readLong(),
                      value.readLong()));
    };
  }

  // Members ---------------------------------------------------------------------------------

  private static void writeMember(Writable out, ConsumerMember member) {
    Encoding.writeString(out, member.instanceId(), true);
    Encoding.writeString(out, member.rackId(), true);
    Encoding.writeString(out, member.clientId(), true);
    Encoding.writeString(out, member.clientHost(), true);
    Encoding.writeStrings(out, member.topics());
    Encoding.writeString(out, member.pattern(), true);
    out.writeInt(member.rebalanceTimeoutMs());
    Encoding.writeString(out, member.assignor(), true);
    // Kafka takes a member without this tag for a classic one.
    writeTag(out, tag -> writeClassic(tag, member.classic()));
  }

  private static void writeClassic(Writable out, ClassicMember classic) {
    if (classic == null) {
      out.writeUnsignedVarint(0);
      return;
    }
    out.writeUnsignedVarint(1);
    out.writeInt(classic.sessionTimeoutMs());
    Encoding.writeArray(out, classic.protocols(), ConsumerFormat::writeProtocol);
    writeNoTags(out);
  }

  private static void writeProtocol(Writable out, Protocol protocol) {
    Encoding.writeString(out, protocol.name(), true);
    out.writeUnsignedVarint(protocol.metadata().length + 1);
    out.writeByteArray(protocol.metadata());
    writeNoTags(out);
  }

  private static ConsumerMember readMember(Readable in) {
    String instanceId = Encoding.readString(in, true);
    String rackId = Encoding.readString(in, true);
    String clientId = Encoding.readString(in, true);
    String clientHost = Encoding.readString(in, true);
    List<String> topics = Encoding.readStrings(in);
    String pattern = Encoding.readString(in, true);
    int rebalanceTimeoutMs = in.readInt();
    String assignor = Encoding.readString(in, true);
    ClassicMember[] classic = new ClassicMember[1];
    readTag(in, tag -> classic[0] = readClassic(tag));
    return new ConsumerMember(
        instanceId,
        rackId,
        clientId,
        clientHost,
        topics,
        pattern,
        rebalanceTimeoutMs,
        assignor,
        classic[0]);
  }

  private static ClassicMember readClassic(Readable in) {
    return in.readUnsignedVarint() == 0
        ? null
        : new ClassicMember(in.readInt(), Encoding.readArray(in, ConsumerFormat::readProtocol));
  }

  private static Protocol readProtocol(Readable in) {
    Protocol protocol =
        new Protocol(Encoding.readString(in, true), in.readArray(in.readUnsignedVarint() - 1));
    Encoding.skipTags(in);
    return protocol;
  }

  // Partitions ------------------------------------------------------------------------------

  private static void writeAssigned(Writable out, Assignment<TopicIdPartition> assigned) {
    out.writeInt(assigned.epoch());
    out.writeInt(assigned.previousEpoch());
    out.writeByte((byte) assigned.state().ordinal());
    writePartitions(out, assigned.assigned());
    writePartitions(out, assigned.pendingRevocation());
    writeNoTags(out);
  }

  private static void writePartitions(Writable out, Map<TopicIdPartition, Integer> partitions) {
    Map<Uuid, Map<Integer, Integer>> topics = new TreeMap<>();
    partitions.forEach(
        (each, epoch) ->
            topics
                .computeIfAbsent(each.topicId(), id -> new TreeMap<>())
                .put(each.partition(), epoch));
    Encoding.writeArray(
        out,
        topics.entrySet(),
        (each, topic) -> {
          each.writeUuid(topic.getKey());
          Encoding.writeArray(each, topic.getValue().keySet(), Writable::writeInt);
          writeTag(
              each, tag -> Encoding.writeArray(tag, topic.getValue().values(), Writable::writeInt));
        });
  }

  private static Assignment<TopicIdPartition> readAssigned(Readable in) {
    int epoch = in.readInt();
    int previousEpoch = in.readInt();
    // Kafka also has a state for unknown numbers. The next heartbeat finds out what is right.
    int state = Math.min(in.readByte(), State.UNRELEASED.ordinal());
    int sinceEpoch = Math.max(epoch, 0);
    return new Assignment<>(
        epoch,
        previousEpoch,
        State.values()[state],
        readPartitions(in, sinceEpoch),
        readPartitions(in, sinceEpoch));
  }

  /**
   * Reads partitions with their epochs.
   *
   * @param unknown the epoch of those that were stored without one
   */
  private static Map<TopicIdPartition, Integer> readPartitions(Readable in, int unknown) {
    Map<TopicIdPartition, Integer> partitions = new HashMap<>();
    int topics = in.readUnsignedVarint() - 1;
    for (int i = 0; i < topics; i++) {
      Uuid topic = in.readUuid();
      List<Integer> indexes = Encoding.readArray(in, Readable::readInt);
      indexes.forEach(k -> partitions.put(new TopicIdPartition(topic, k), unknown));
      readTag(
          in,
          tag -> {
            List<Integer> epochs = Encoding.readArray(tag, Readable::readInt);
            for (int k = 0; epochs != null && k < epochs.size(); k++) {
              partitions.put(new TopicIdPartition(topic, indexes.get(k)), epochs.get(k));
            }
          });
    }
    return partitions;
  }

  // Fields ----------------------------------------------------------------------------------

  private static void writeNoTags(Writable out) {
    out.writeUnsignedVarint(0);
  }

  private static void writeTag(Writable out, Consumer<Writable> fields) {
    out.writeUnsignedVarint(1);
    Encoding.writeTag(out, TAG, fields);
  }

  private static void readTag(Readable in, Consumer<Readable> fields) {
    Encoding.readTags(
        in,
        (tag, content) -> {
          if (tag == TAG) {
            fields.accept(content);
          }
        });
  }

  private static void writeLongTag(Writable out, long number) {
    if (number == 0) {
      writeNoTags(out);
    } else {
      writeTag(out, tag -> tag.writeLong(number));
    }
  }

  private static long readLongTag(Readable in) {
    long[] number = new long[1];
    readTag(in, tag -> number[0] = tag.readLong());
    return number[0];
  }
}
