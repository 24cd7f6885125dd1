package milena.group.consumer;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.consumer.ConsumerRequest.Heartbeat;
import milena.group.modern.Admission;
import milena.group.modern.Assignment;
import milena.group.modern.Assignment.State;
import milena.group.modern.Draft;
import milena.group.modern.ModernEvent.MemberStored;
import milena.group.modern.ModernEvent.TargetStored;
import org.apache.kafka.common.protocol.Errors;

/**
 * Static members are known by their instance id, which only one process may use at a time. Each
 * process has a member id of its own, and takes over the partitions of the one before.
 */
record StaticMembers(ConsumerState state) {

  /** NONE if the sender may go on. A sender without an instance id is checked as in any group. */
  Errors check(Heartbeat request, Admission<ConsumerMember, TopicIdPartition> admission) {
    ConsumerMember member = state.member(request.memberId());
    boolean isMember =
        member != null
            && (request.instanceId() == null || request.instanceId().equals(member.instanceId()));
    String holder = isMember ? null : state.idOf(request.instanceId());
    if (holder == null) {
      return admission.check(request, isMember);
    }
    // Another member id has the sender's instance id: an earlier process, or a twin.
    if (!request.isJoining()) {
      return Errors.FENCED_INSTANCE_ID;
    }
    boolean mayReplace =
        state.assignment(holder).epoch() == Heartbeat.LEAVES_FOR_A_WHILE
            || state.member(holder).isClassic();
    return mayReplace ? Errors.NONE : Errors.UNRELEASED_INSTANCE_ID;
  }

  /** A static member leaves for a while. It lets go of nothing that it may still use. */
  void pause(String id, Draft<ConsumerMember, TopicIdPartition> draft) {
    Map<TopicIdPartition, Integer> kept = new HashMap<>(state.assignment(id).assigned());
    kept.replaceAll((partition, since) -> 0); // its successor commits with any epoch
    int epoch = Heartbeat.LEAVES_FOR_A_WHILE;
    draft.setAssignment(id, new Assignment<>(epoch, epoch, State.STABLE, kept, Map.of()));
  }

  /** A static member is back under another id, and goes on with all it had. */
  void replace(String oldId, String newId, Draft<ConsumerMember, TopicIdPartition> draft) {
    ConsumerMember member = state.member(oldId);
    Set<TopicIdPartition> target = state.target(oldId);
    Assignment<TopicIdPartition> had = state.assignment(oldId);
    draft.removeMember(oldId);
    draft.write(new MemberStored<>(state.type(), newId, member));
    draft.write(new TargetStored<>(state.type(), newId, target));
    draft.setAssignment(
        newId, new Assignment<>(0, 0, had.state(), had.assigned(), had.pendingRevocation()));
  }
}
