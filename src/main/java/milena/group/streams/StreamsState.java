package milena.group.streams;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.group.message.GroupType;
import milena.group.modern.CurrentAssignment;
import milena.group.modern.GroupState;
import milena.group.modern.ModernEvent;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.modern.ModernEvent.MemberStored;
import milena.group.modern.ModernEvent.TargetEpochStored;
import milena.group.streams.Task.Role;

/**
 * Holds the stored state of a streams group's members, with their topology and the offsets that
 * they report.
 */
final class StreamsState extends GroupState<StreamsMember, Task> {

  /** The epoch of members that wait for the first target. With 0, they would have to join again. */
  private static final int BEFORE_TARGETS = 1;

  private Topology topology;

  /**
   * The task offsets by member id. They aren't stored: members resend them to a new coordinator.
   */
  private final Map<String, TaskOffsets> offsets = new HashMap<>();

  StreamsState() {
    super(GroupType.STREAMS);
  }

  /** Null before the first member has joined. */
  Topology topology() {
    return topology;
  }

  TaskOffsets offsets(String memberId) {
    return offsets.getOrDefault(memberId, TaskOffsets.NONE);
  }

  void setOffsets(String memberId, TaskOffsets its) {
    offsets.put(memberId, its);
  }

  @Override
  public int epoch() {
    return Math.max(super.epoch(), BEFORE_TARGETS);
  }

  @Override
  public int targetEpoch() {
    return Math.max(super.targetEpoch(), BEFORE_TARGETS);
  }

  /** Whether tasks were divided before. */
  boolean hadTarget() {
    return super.targetEpoch() > 0;
  }

  @Override
  public StreamsInputs inputs() {
    return super.inputs() instanceof StreamsInputs stored ? stored : StreamsInputs.NONE;
  }

  /**
   * Whether a member may get a task: no other member processes it, and the member's own process,
   * which has one state directory, doesn't have it in any role.
   */
  @Override
  public boolean isFree(Task task, String memberId) {
    String processId = member(memberId).processId();
    return members().entrySet().stream()
        .filter(other -> !other.getKey().equals(memberId))
        .noneMatch(
            other -> {
              CurrentAssignment<Task> its = assignment(other.getKey());
              return task.role() == Role.ACTIVE && its.holds(task)
                  || other.getValue().processId().equals(processId)
                      && Stream.of(Role.values()).map(task::as).anyMatch(its::holds);
            });
  }

  @Override
  public boolean isSubscribedTo(String topic) {
    return !members().isEmpty() && readerOf(topic) != null;
  }

  /** The subtopology that reads a topic; null if none does. */
  String readerOf(String topic) {
    return topology == null ? null : topology.readerOf(topic);
  }

  @Override
  public boolean isStored() {
    return super.isStored() || topology != null;
  }

  @Override
  protected void apply(ModernEvent event) {
    if (event instanceof TopologyStored stored) {
      topology = stored.value();
    } else if (event instanceof DescriptionNoted noted) {
      super.apply(new EpochStored(type(), noted.value()));
    } else {
      super.apply(event);
    }
    if (event instanceof MemberStored<?> stored && stored.isRemoval()) {
      offsets.remove(stored.memberId());
    }
  }

  @Override
  protected List<ModernEvent> groupRemoval(TargetEpochStored target, EpochStored group) {
    return List.of(target, group, new TopologyStored(null));
  }
}
