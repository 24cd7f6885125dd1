package milena.group.modern;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import milena.group.message.ChangeCause;
import milena.group.message.GroupNotice.MemberChange;
import milena.group.message.GroupTopics;
import milena.group.message.GroupTurn;
import milena.group.modern.ModernEvent.AssignedStored;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.modern.ModernEvent.GroupEpoch;
import milena.group.modern.ModernEvent.GroupEpoch.Inputs;
import milena.group.modern.ModernEvent.MemberStored;
import milena.group.modern.ModernEvent.TargetEpoch;
import milena.group.modern.ModernEvent.TargetEpochStored;
import milena.group.modern.ModernEvent.TargetStored;

/**
 * Collects the changes of one turn. Each event takes effect at once, so that the next step of the
 * same turn builds on it.
 */
public final class GroupDelta<M extends ModernMember, P> {
  private final GroupState<M, P> state;
  private final Timers timers;
  private final GroupTurn<?> turn;

  GroupDelta(GroupState<M, P> state, Timers timers, GroupTurn<?> turn) {
    this.state = state;
    this.timers = timers;
    this.turn = turn;
  }

  public GroupTurn<?> turn() {
    return turn;
  }

  public GroupTopics topics() {
    return turn.topics();
  }

  /** Writes an event of the group's kind. */
  public void write(ModernEvent event) {
    state.apply(event);
    turn.write(event);
  }

  /**
   * Notes a member's metadata.
   *
   * @return whether it is new or has changed its subscription, so that a new target is due
   */
  public boolean setMember(String id, M said) {
    M known = state.member(id);
    if (said.equals(known)) {
      return false;
    }
    write(new MemberStored<>(state.type(), id, said));
    return known == null || !said.subscription().equals(known.subscription());
  }

  /** Removes a member with its deadlines. What it had is free at once. */
  public void removeMember(String id) {
    timers.remove(id);
    state.memberRemoval(id).forEach(this::write);
  }

  /** A static member leaves for a while. It revokes nothing that it may still use. */
  void pauseMember(String id) {
    turn.note(new MemberChange(ChangeCause.PAUSED, state.member(id).name(id), null));
    Map<P, Integer> kept = new HashMap<>(state.assignment(id).assigned());
    kept.replaceAll((unit, since) -> 0); // its successor commits with any epoch
    int epoch = MemberHeartbeat.LEAVES_FOR_A_WHILE;
    setAssignment(
        id, new CurrentAssignment<>(epoch, epoch, CurrentAssignment.State.STABLE, kept, Map.of()));
    timers.stepDone(id);
  }

  /** A static member is back under another id, and continues with all it had. */
  public void replaceMember(String oldId, String newId) {
    M member = state.member(oldId);
    Set<P> target = state.target(oldId);
    CurrentAssignment<P> had = state.assignment(oldId);
    turn.note(new MemberChange(ChangeCause.REPLACED, member.name(oldId), null));
    removeMember(oldId);
    write(new MemberStored<>(state.type(), newId, member));
    write(new TargetStored<>(state.type(), newId, target));
    setAssignment(
        newId, new CurrentAssignment<>(0, 0, had.state(), had.assigned(), had.pendingRevocation()));
  }

  /**
   * Raises the group epoch if members or subscribed topics have changed.
   *
   * @param isChanged whether something has changed for sure
   */
  public void raiseEpoch(boolean isChanged) {
    raiseEpoch(isChanged, topics().hash(state.subscribedTopics()), null);
  }

  /**
   * Bumps the epoch for group types whose target depends on other topics, or on more than topics.
   */
  public void raiseEpoch(boolean isChanged, long metadataHash, Inputs inputs) {
    if (isChanged
        || metadataHash != state.metadataHash()
        || !Objects.equals(inputs, state.inputs())) {
      write(new EpochStored(state.type(), new GroupEpoch(state.epoch() + 1, metadataHash, inputs)));
    }
  }

  /** Sets the target of the group epoch, by member id. A member that is missing gets nothing. */
  public void setTarget(Map<String, Set<P>> target) {
    for (String id : state.members().keySet()) {
      Set<P> its = target.getOrDefault(id, Set.of());
      if (!its.equals(state.target(id))) {
        write(new TargetStored<>(state.type(), id, its));
      }
    }
    write(new TargetEpochStored(state.type(), new TargetEpoch(state.epoch(), turn.wallMs())));
  }

  /** An empty group has the target that it needs. The next member gets its own at once. */
  public void setEmptyTarget() {
    write(new TargetEpochStored(state.type(), new TargetEpoch(state.epoch(), 0)));
  }

  public void setAssignment(String id, CurrentAssignment<P> assignment) {
    write(new AssignedStored<>(state.type(), id, assignment));
  }
}
