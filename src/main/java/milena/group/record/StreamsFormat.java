package milena.group.record;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import milena.common.Encoding;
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
import milena.group.streams.StreamsInputs;
import milena.group.streams.StreamsMember;
import milena.group.streams.StreamsMember.Endpoint;
import milena.group.streams.Task;
import milena.group.streams.Task.Role;
import milena.group.streams.TopologyStored;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/**
 * Members of streams groups (KIP-1071). Keys 19, 21 and 22 go on with the member's id. The values
 * have version 0 and compact fields; those with a default are tags.
 *
 * <pre>
 *   key   value
 *   17    epoch int32, metadata hash int64; tag 0: epoch of the valid topology int32;
 *         tag 1: settings [key, value]
 *   19    instance?, rack?, client, host, rebalance timeout int32, topology epoch int32, process,
 *         endpoint? { host, port uint16 }, client tags [key, value]
 *   20    epoch int32; tag 0: computed int64
 *   21    active, standby, warm-up: [subtopology, partitions [int32]]
 *   22    epoch int32, previous epoch int32, state int8, assigned and pending revocation:
 *         each active, standby, warm-up: [subtopology, partitions [int32]; tag 0: epochs [int32]]
 *   23    see {@link TopologyFormat}
 * </pre>
 *
 * <p>There are no warm-up tasks yet, nor in Kafka 4.3.
 */
public final class StreamsFormat implements RecordFormat {
  private static final short GROUP = 17;
  private static final short MEMBER = 19;
  private static final short TARGET_EPOCH = 20;
  private static final short TARGET = 21;
  private static final short ASSIGNED = 22;
  private static final short TOPOLOGY = 23;
  private static final short VERSION = 0;

  private static final int TOPOLOGY_TAG = 0;
  private static final int SETTINGS_TAG = 1;
  private static final int EPOCHS_TAG = 0;

  /** The number of the first state; consumer groups count from 0. */
  private static final int FIRST_STATE = 1;

  @Override
  public boolean reads(short keyType) {
    return keyType == GROUP || keyType >= MEMBER && keyType <= TOPOLOGY;
  }

  @Override
  public boolean writes(GroupEvent event) {
    return event.type() == GroupType.STREAMS;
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
    return TOPOLOGY;
  }

  @Override
  public void writeKey(GroupEvent event, Writable out) {
    if (event instanceof MemberStored<?> stored) {
      Encoding.writeString(out, stored.memberId(), false);
    } else if (event instanceof TargetStored<?> stored) {
      Encoding.writeString(out, stored.memberId(), false);
    } else if (event instanceof AssignedStored<?> stored) {
      Encoding.writeString(out, stored.memberId(), false);
    }
  }

  @Override
  @SuppressWarnings("unchecked") // the kind of groups says what its units are
  public void writeValue(GroupEvent event, Writable out) {
    out.writeShort(VERSION);
    if (event instanceof EpochStored stored) {
      writeGroup(out, stored.value());
    } else if (event instanceof MemberStored<?> stored) {
      writeMember(out, (StreamsMember) stored.value());
    } else if (event instanceof TargetEpochStored stored) {
      TargetFields.writeEpoch(out, stored.value());
    } else if (event instanceof TargetStored<?> stored) {
      Map<Task, Integer> tasks =
          ((Set<Task>) stored.value())
              .stream().collect(Collectors.toMap(Function.identity(), task -> 0));
      writeTasks(out, tasks, false);
      out.writeUnsignedVarint(0);
    } else if (event instanceof AssignedStored<?> stored) {
      writeAssigned(out, (Assignment<Task>) stored.value());
    } else if (event instanceof TopologyStored stored) {
      TopologyFormat.write(out, stored.value());
    }
  }

  @Override
  public GroupEvent read(short keyType, Readable key, Readable value) {
    if (value != null) {
      value.readShort(); // there is only one version, and later ones would add tags
    }
    return switch (keyType) {
      case GROUP -> new EpochStored(GroupType.STREAMS, value == null ? null : readGroup(value));
      case TARGET_EPOCH ->
          new TargetEpochStored(
              GroupType.STREAMS, value == null ? null : TargetFields.readEpoch(value));
      case TOPOLOGY -> new TopologyStored(value == null ? null : TopologyFormat.read(value));
      case MEMBER ->
          new MemberStored<>(
              GroupType.STREAMS, memberId(key), value == null ? null : readMember(value));
      case TARGET ->
          new TargetStored<>(
              GroupType.STREAMS,
              memberId(key),
              value == null ? null : readTasks(value, 0).keySet());
      default ->
          new AssignedStored<>(
              GroupType.STREAMS, memberId(key), value == null ? null : readAssigned(value));
    };
  }

  private static String memberId(Readable key) {
    return Encoding.readString(key, false);
  }

  private static void writeGroup(Writable out, GroupEpoch group) {
    out.writeInt(group.epoch());
    out.writeLong(group.metadataHash());
    out.writeUnsignedVarint(2);
    StreamsInputs inputs = (StreamsInputs) group.inputs();
    Encoding.writeTag(out, TOPOLOGY_TAG, tag -> tag.writeInt(inputs.validTopology()));
    Encoding.writeTag(out, SETTINGS_TAG, tag -> writePairs(tag, inputs.settings()));
  }

  private static GroupEpoch readGroup(Readable in) {
    int epoch = in.readInt();
    long metadataHash = in.readLong();
    int[] validTopology = {-1};
    SortedMap<String, String> settings = new TreeMap<>();
    Encoding.readTags(
        in,
        (tag, content) -> {
          if (tag == TOPOLOGY_TAG) {
            validTopology[0] = content.readInt();
          } else if (tag == SETTINGS_TAG) {
            settings.putAll(readPairs(content));
          }
        });
    return new GroupEpoch(epoch, metadataHash, new StreamsInputs(validTopology[0], settings));
  }

  private static void writeMember(Writable out, StreamsMember member) {
    Encoding.writeString(out, null, true); // instance ids aren't supported yet
    Encoding.writeString(out, member.rackId(), true);
    Encoding.writeString(out, member.clientId(), true);
    Encoding.writeString(out, member.clientHost(), true);
    out.writeInt(member.rebalanceTimeoutMs());
    out.writeInt(member.topologyEpoch());
    Encoding.writeString(out, member.processId(), true);
    if (member.endpoint() == null) {
      out.writeByte((byte) -1);
    } else {
      out.writeByte((byte) 1);
      Encoding.writeString(out, member.endpoint().host(), true);
      out.writeUnsignedShort(member.endpoint().port());
      out.writeUnsignedVarint(0);
    }
    writePairs(out, member.clientTags());
    out.writeUnsignedVarint(0);
  }

  private static StreamsMember readMember(Readable in) {
    Encoding.readString(in, true);
    String rackId = Encoding.readString(in, true);
    String clientId = Encoding.readString(in, true);
    String clientHost = Encoding.readString(in, true);
    int rebalanceTimeoutMs = in.readInt();
    int topologyEpoch = in.readInt();
    String processId = Encoding.readString(in, true);
    Endpoint endpoint = null;
    if (in.readByte() > 0) {
      endpoint = new Endpoint(Encoding.readString(in, true), in.readUnsignedShort());
      Encoding.skipTags(in);
    }
    return new StreamsMember(
        rackId,
        clientId,
        clientHost,
        rebalanceTimeoutMs,
        topologyEpoch,
        processId,
        endpoint,
        readPairs(in));
  }

  private static void writeAssigned(Writable out, Assignment<Task> assignment) {
    out.writeInt(assignment.epoch());
    out.writeInt(assignment.previousEpoch());
    out.writeByte((byte) (assignment.state().ordinal() + FIRST_STATE));
    writeTasks(out, assignment.assigned(), true);
    writeTasks(out, assignment.pendingRevocation(), true);
    out.writeUnsignedVarint(0);
  }

  private static Assignment<Task> readAssigned(Readable in) {
    int epoch = in.readInt();
    int previousEpoch = in.readInt();
    // Kafka also has a state for unknown numbers. The next heartbeat finds out what is right.
    int state = Math.min(in.readByte() - FIRST_STATE, State.UNRELEASED.ordinal());
    return new Assignment<>(
        epoch, previousEpoch, State.values()[state], readTasks(in, epoch), readTasks(in, epoch));
  }

  /**
   * @param withEpochs whether to write the epochs in which a member got its active tasks
   */
  private static void writeTasks(Writable out, Map<Task, Integer> tasks, boolean withEpochs) {
    for (Role role : Role.values()) {
      Encoding.writeArray(
          out,
          Task.partitions(tasks.keySet(), role).entrySet(),
          (each, subtopology) -> {
            String id = subtopology.getKey();
            List<Integer> partitions = subtopology.getValue();
            Encoding.writeString(each, id, true);
            writeInts(each, partitions);
            if (withEpochs && role == Role.ACTIVE) {
              List<Integer> epochs =
                  partitions.stream().map(k -> tasks.get(Task.active(id, k))).toList();
              each.writeUnsignedVarint(1);
              Encoding.writeTag(each, EPOCHS_TAG, tag -> writeInts(tag, epochs));
            } else {
              each.writeUnsignedVarint(0);
            }
          });
    }
    Encoding.writeArray(out, List.of(), (each, warmUp) -> {});
  }

  private static void writeInts(Writable out, List<Integer> numbers) {
    Encoding.writeArray(out, numbers, Writable::writeInt);
  }

  /**
   * Reads tasks with the epochs in which the member got them.
   *
   * @param unknown the epoch of those that were stored without one
   */
  private static Map<Task, Integer> readTasks(Readable in, int unknown) {
    Map<Task, Integer> tasks = new HashMap<>();
    for (Role role : Role.values()) {
      Encoding.readArray(in, each -> readTasks(each, role, unknown)).forEach(tasks::putAll);
    }
    Encoding.readArray(in, each -> readTasks(each, Role.STANDBY, unknown)); // warm-up tasks
    return tasks;
  }

  private static Map<Task, Integer> readTasks(Readable in, Role role, int unknown) {
    String subtopology = Encoding.readString(in, true);
    List<Integer> partitions = Encoding.readArray(in, Readable::readInt);
    List<Integer> epochs = new ArrayList<>();
    Encoding.readTags(
        in,
        (tag, content) -> {
          if (tag == EPOCHS_TAG) {
            epochs.addAll(Encoding.readArray(content, Readable::readInt));
          }
        });
    Map<Task, Integer> tasks = new HashMap<>();
    for (int i = 0; i < partitions.size(); i++) {
      tasks.put(
          new Task(role, subtopology, partitions.get(i)),
          i < epochs.size() ? epochs.get(i) : unknown);
    }
    return tasks;
  }

  static void writePairs(Writable out, SortedMap<String, String> pairs) {
    Encoding.writeArray(
        out,
        pairs.entrySet(),
        (each, pair) -> {
          Encoding.writeString(each, pair.getKey(), true);
          Encoding.writeString(each, pair.getValue(), true);
          each.writeUnsignedVarint(0);
        });
  }

  static SortedMap<String, String> readPairs(Readable in) {
    SortedMap<String, String> pairs = new TreeMap<>();
    int size = in.readUnsignedVarint() - 1;
    for (int i = 0; i < size; i++) {
      pairs.put(Encoding.readString(in, true), Encoding.readString(in, true));
      Encoding.skipTags(in);
    }
    return pairs;
  }
}
