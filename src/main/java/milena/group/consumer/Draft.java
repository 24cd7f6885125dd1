package milena.group.consumer;

import static java.util.Comparator.comparing;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.consumer.ConsumerRequest.Heartbeat;
import milena.group.consumer.assignor.Assignor;
import milena.group.consumer.assignor.Assignor.Subscriber;
import milena.group.message.Assignment;
import milena.group.message.Assignment.State;
import milena.group.message.ConsumerEvent;
import milena.group.message.ConsumerEvent.AssignedStored;
import milena.group.message.ConsumerEvent.ConsumerMember;
import milena.group.message.ConsumerEvent.EpochStored;
import milena.group.message.ConsumerEvent.GroupEpoch;
import milena.group.message.ConsumerEvent.MemberStored;
import milena.group.message.ConsumerEvent.PatternStored;
import milena.group.message.ConsumerEvent.TargetEpoch;
import milena.group.message.ConsumerEvent.TargetEpochStored;
import milena.group.message.ConsumerEvent.TargetStored;
import milena.group.message.GroupTopics;
import milena.group.message.GroupTopics.GroupTopic;
import milena.group.message.GroupTurn;
import milena.group.modern.Reconciliation;

/**
 * The changes of one turn. Each event takes effect at once, so that the next step of the same turn
 * builds on it.
 */
final class Draft {
  private final GroupTurn<?> turn;
  private final ConsumerState state;

  Draft(ConsumerState state, GroupTurn<?> turn) {
    this.turn = turn;
    this.state = state;
  }

  ConsumerState state() {
    return state;
  }

  void write(ConsumerEvent event) {
    state.apply(event);
    turn.write(event);
  }

  /**
   * Notes what a member says about itself.
   *
   * @return whether it is new or has changed its subscription, so that a new target is due
   */
  boolean describe(String id, ConsumerMember said) {
    ConsumerMember known = state.member(id);
    if (said.equals(known)) {
      return false;
    }
    write(new MemberStored(id, said));
    if (known == null) {
      return true;
    }
    forgetUnused(List.of(known));
    return !said.topics().equals(known.topics())
        || !Objects.equals(said.pattern(), known.pattern());
  }

  /** Removes members. What they had is free at once. */
  void remove(Collection<String> ids) {
    List<ConsumerMember> removed = ids.stream().map(state::member).toList();
    ids.forEach(id -> ConsumerState.removal(id).forEach(this::write));
    forgetUnused(removed);
    raiseEpoch(true);
    if (state.members().isEmpty()) {
      // An empty group has the target that it needs. The next member gets its own at once.
      write(new TargetEpochStored(new TargetEpoch(state.epoch(), 0)));
    }
  }

  private void forgetUnused(List<ConsumerMember> formerReaders) {
    for (ConsumerMember reader : formerReaders) {
      String pattern = reader.pattern();
      if (state.matched(pattern) != null && !state.subscribedPatterns().contains(pattern)) {
        write(new PatternStored(pattern, null));
      }
    }
  }

  /** A static member leaves for a while. It lets go of nothing that it may still use. */
  void pause(String id) {
    Map<TopicIdPartition, Integer> kept = new HashMap<>(state.assignment(id).assigned());
    kept.replaceAll((partition, since) -> 0); // its successor commits with any epoch
    int epoch = Heartbeat.LEAVES_FOR_A_WHILE;
    write(new AssignedStored(id, new Assignment<>(epoch, epoch, State.STABLE, kept, Map.of())));
  }

  /** A static member is back under another id, and goes on with all it had. */
  void replace(String oldId, String newId) {
    ConsumerMember member = state.member(oldId);
    Set<TopicIdPartition> target = state.target(oldId);
    Assignment<TopicIdPartition> had = state.assignment(oldId);
    ConsumerState.removal(oldId).forEach(this::write);
    write(new MemberStored(newId, member));
    write(new TargetStored(newId, target));
    write(
        new AssignedStored(
            newId, new Assignment<>(0, 0, had.state(), had.assigned(), had.pendingRevocation())));
  }

  /**
   * Raises the group epoch if members or topics have changed.
   *
   * @param isChanged whether members or subscriptions have changed for sure
   */
  void raiseEpoch(boolean isChanged) {
    long hash = turn.topics().hash(state.subscribedTopics());
    if (isChanged || hash != state.metadataHash()) {
      write(new EpochStored(new GroupEpoch(state.epoch() + 1, hash)));
    }
  }

  /** Computes the target assignment for the current group epoch. */
  void computeTarget(Assignor assignor) {
    Map<List<Object>, List<GroupTopic>> topics = new HashMap<>(); // most subscriptions are equal
    List<Subscriber> members =
        state.members().entrySet().stream()
            .map(
                member ->
                    new Subscriber(
                        member.getKey(),
                        member.getValue().instanceId(),
                        topics.computeIfAbsent(
                            Arrays.asList(member.getValue().topics(), member.getValue().pattern()),
                            equal -> existing(state.subscription(member.getValue()))),
                        state.target(member.getKey())))
            .toList();
    Map<String, Set<TopicIdPartition>> target = assignor.assign(members);
    for (Subscriber member : members) {
      Set<TopicIdPartition> its = target.get(member.memberId());
      if (!its.equals(member.previous())) {
        write(new TargetStored(member.memberId(), its));
      }
    }
    write(new TargetEpochStored(new TargetEpoch(state.epoch(), turn.wallMs())));
  }

  private List<GroupTopic> existing(Set<String> names) {
    return names.stream()
        .map(turn.topics()::find)
        .filter(Objects::nonNull)
        .sorted(comparing(GroupTopic::name))
        .toList();
  }

  /**
   * Takes a member's next step towards its target.
   *
   * @param owned what it says it has; null if it doesn't say
   */
  Assignment<TopicIdPartition> step(String id, Set<TopicIdPartition> owned) {
    Assignment<TopicIdPartition> current = state.assignment(id);
    Assignment<TopicIdPartition> next =
        Reconciliation.step(
            current,
            state.targetEpoch(),
            subscribedTarget(id),
            owned,
            partition -> state.isFree(partition, id));
    if (next != current) {
      write(new AssignedStored(id, next));
    }
    return next;
  }

  /** The target without topics that the member doesn't read any more. */
  private Set<TopicIdPartition> subscribedTarget(String id) {
    Set<String> subscription = state.subscription(state.member(id));
    GroupTopics topics = turn.topics();
    Set<TopicIdPartition> target = new HashSet<>(state.target(id));
    target.removeIf(
        partition -> {
          GroupTopic topic = topics.find(partition.topicId());
          return topic == null || !subscription.contains(topic.name());
        });
    return target;
  }
}
