package milena.group.streams;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import milena.group.message.Assignment;
import milena.group.message.ConsumerEvent.TargetEpoch;
import milena.group.message.GroupEvent;
import milena.group.modern.GroupState;
import milena.group.streams.StreamsEvent.AssignedStored;
import milena.group.streams.StreamsEvent.EpochStored;
import milena.group.streams.StreamsEvent.GroupEpoch;
import milena.group.streams.StreamsEvent.MemberStored;
import milena.group.streams.StreamsEvent.TargetEpochStored;
import milena.group.streams.StreamsEvent.TargetStored;
import milena.group.streams.StreamsEvent.TopologyStored;
import milena.group.streams.Task.Role;

/** What is stored of a streams group's members, with their topology. */
final class StreamsState extends GroupState<StreamsMember, Task> {
  /** The epoch of members that wait for the first target. With 0, they would have to join again. */
  private static final int BEFORE_TARGETS = 1;

  private static final GroupEpoch NEW_GROUP =
      new GroupEpoch(BEFORE_TARGETS, 0, -1, Collections.emptySortedMap());

  private Topology topology;
  private GroupEpoch group = NEW_GROUP;

  void apply(StreamsEvent event) {
    if (event instanceof EpochStored stored) {
      group = stored.value() == null ? NEW_GROUP : stored.value();
      setEpoch(stored.value() == null ? 0 : group.epoch(), group.metadataHash());
    } else if (event instanceof TargetEpochStored stored) {
      TargetEpoch value = stored.value() == null ? new TargetEpoch(0, 0) : stored.value();
      setTargetEpoch(value.epoch(), value.computedMs());
    } else if (event instanceof TopologyStored stored) {
      topology = stored.value();
    } else if (event instanceof MemberStored stored) {
      setMember(stored.memberId(), stored.value());
    } else if (event instanceof TargetStored stored) {
      setTarget(stored.memberId(), stored.value());
    } else if (event instanceof AssignedStored stored) {
      setAssignment(stored.memberId(), stored.value());
    }
  }

  @Override
  public boolean isStored() {
    return super.isStored() || topology != null;
  }

  @Override
  public int targetEpoch() {
    return Math.max(super.targetEpoch(), BEFORE_TARGETS);
  }

  /** Whether tasks were divided before. */
  boolean hadTarget() {
    return super.targetEpoch() > 0;
  }

  /** Null before the first member has joined. */
  Topology topology() {
    return topology;
  }

  GroupEpoch group() {
    return group;
  }

  /**
   * Whether a member may get a task: no other member processes it, and the member's own process,
   * which has one state directory, doesn't have it in any role.
   */
  boolean isFree(Task task, String memberId, String processId) {
    return members().entrySet().stream()
        .filter(other -> !other.getKey().equals(memberId))
        .noneMatch(
            other -> {
              Assignment<Task> its = assignment(other.getKey());
              boolean isActive = its.holds(task.as(Role.ACTIVE));
              return isActive && task.role() == Role.ACTIVE
                  || other.getValue().processId().equals(processId)
                      && (isActive || its.holds(task.as(Role.STANDBY)));
            });
  }

  /** The task that reads a partition; null if none does. */
  Task taskOf(String topic, int partition) {
    String reader = topology == null ? null : topology.readerOf(topic);
    return reader == null ? null : Task.active(reader, partition);
  }

  /** The state as Kafka's tools show it. */
  String stateName() {
    if (members().isEmpty()) {
      return "Empty";
    } else if (topology == null || topology.epoch() != group.validTopology()) {
      return "NotReady";
    } else if (group.epoch() > targetEpoch()) {
      return "Assigning";
    }
    return isSettled() ? "Stable" : "Reconciling";
  }

  /** The events that remove members, in Kafka's order. */
  static List<StreamsEvent> removal(Iterable<String> memberIds) {
    List<StreamsEvent> events = new ArrayList<>();
    for (String memberId : memberIds) {
      events.add(new AssignedStored(memberId, null));
      events.add(new TargetStored(memberId, null));
      events.add(new MemberStored(memberId, null));
    }
    return events;
  }

  /** The events that remove everything. */
  List<GroupEvent> removal() {
    List<GroupEvent> events = new ArrayList<>(removal(storedIds()));
    events.add(new TargetEpochStored(null));
    events.add(new EpochStored(null));
    events.add(new TopologyStored(null));
    return events;
  }
}
