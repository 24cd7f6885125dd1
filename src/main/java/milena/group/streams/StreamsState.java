package milena.group.streams;

import java.util.List;
import milena.group.message.GroupType;
import milena.group.modern.Assignment;
import milena.group.modern.GroupState;
import milena.group.modern.ModernEvent;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.modern.ModernEvent.TargetEpochStored;
import milena.group.streams.Task.Role;

/** What is stored of a streams group's members, with their topology. */
final class StreamsState extends GroupState<StreamsMember, Task> {

  /** The epoch of members that wait for the first target. With 0, they would have to join again. */
  private static final int BEFORE_TARGETS = 1;

  private Topology topology;

  StreamsState() {
    super(GroupType.STREAMS);
  }

  /** Null before the first member has joined. */
  Topology topology() {
    return topology;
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
              Assignment<Task> its = assignment(other.getKey());
              boolean isActive = its.holds(task.as(Role.ACTIVE));
              return isActive && task.role() == Role.ACTIVE
                  || other.getValue().processId().equals(processId)
                      && (isActive || its.holds(task.as(Role.STANDBY)));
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
    } else {
      super.apply(event);
    }
  }

  @Override
  protected List<ModernEvent> groupRemoval(TargetEpochStored target, EpochStored group) {
    return List.of(target, group, new TopologyStored(null));
  }
}
