package milena.group.streams;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import milena.group.message.Assignment;
import milena.group.message.ConsumerEvent.TargetEpoch;
import milena.group.message.GroupTurn;
import milena.group.modern.Reconciliation;
import milena.group.streams.StickyAssignor.Candidate;
import milena.group.streams.StreamsEvent.AssignedStored;
import milena.group.streams.StreamsEvent.EpochStored;
import milena.group.streams.StreamsEvent.GroupEpoch;
import milena.group.streams.StreamsEvent.TargetEpochStored;
import milena.group.streams.StreamsEvent.TargetStored;

/** The changes of one turn. Each event takes effect at once. */
final class StreamsChange {
  private final StreamsState state;
  private final GroupTurn<?> turn;

  StreamsChange(StreamsState state, GroupTurn<?> turn) {
    this.state = state;
    this.turn = turn;
  }

  void write(StreamsEvent event) {
    state.apply(event);
    turn.write(event);
  }

  void remove(Collection<String> memberIds) {
    StreamsState.removal(memberIds).forEach(this::write);
    GroupEpoch group = state.group();
    int epoch = group.epoch() + 1;
    write(
        new EpochStored(
            new GroupEpoch(epoch, group.metadataHash(), group.validTopology(), group.settings())));
    if (state.members().isEmpty()) {
      write(new TargetEpochStored(new TargetEpoch(epoch, 0))); // there is nobody to compute one for
    }
  }

  /**
   * Begins a new group epoch if the tasks may have to be divided anew.
   *
   * @param isChanged whether a member has changed
   */
  void updateEpoch(ConfiguredTopology topology, boolean isChanged) {
    GroupEpoch old = state.group();
    SortedMap<String, String> settings =
        new TreeMap<>(Map.of("num.standby.replicas", Integer.toString(standbys())));
    GroupEpoch now =
        new GroupEpoch(old.epoch(), topology.metadataHash(), topology.validEpoch(), settings);
    if (isChanged || !now.equals(old)) {
      write(
          new EpochStored(
              new GroupEpoch(
                  now.epoch() + 1, now.metadataHash(), now.validTopology(), now.settings())));
    }
  }

  private int standbys() {
    return turn.setting("streams.num.standby.replicas");
  }

  /** Computes a target assignment for the group epoch. Without valid topics, nobody gets a task. */
  void computeTarget(ConfiguredTopology topology) {
    SortedMap<String, Candidate> members = new TreeMap<>();
    state
        .members()
        .forEach(
            (id, member) -> members.put(id, new Candidate(member.processId(), state.target(id))));
    SortedMap<String, Set<Task>> target =
        topology.isReady() ? StickyAssignor.assign(members, topology, standbys()) : new TreeMap<>();
    members.forEach(
        (id, member) -> {
          Set<Task> tasks = target.getOrDefault(id, Set.of());
          if (!tasks.equals(member.former())) {
            write(new TargetStored(id, tasks));
          }
        });
    write(new TargetEpochStored(new TargetEpoch(state.group().epoch(), turn.wallMs())));
  }

  /**
   * Lets a member take its next step towards its target.
   *
   * @param owned null if the member hasn't said what it has
   */
  Assignment<Task> reconcile(String memberId, Set<Task> owned) {
    Assignment<Task> current = state.assignment(memberId);
    String processId = state.member(memberId).processId();
    Assignment<Task> next =
        Reconciliation.step(
            current,
            state.targetEpoch(),
            state.target(memberId),
            owned,
            task -> state.isFree(task, memberId, processId));
    if (next != current) {
      write(new AssignedStored(memberId, next));
    }
    return next;
  }
}
