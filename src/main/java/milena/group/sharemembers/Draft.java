package milena.group.sharemembers;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.message.Assignment;
import milena.group.message.Assignment.State;
import milena.group.message.ConsumerEvent.GroupEpoch;
import milena.group.message.ConsumerEvent.TargetEpoch;
import milena.group.message.GroupTopics.GroupTopic;
import milena.group.message.GroupTurn;
import milena.group.sharemembers.ShareEvent.AssignedStored;
import milena.group.sharemembers.ShareEvent.EpochStored;
import milena.group.sharemembers.ShareEvent.MemberStored;
import milena.group.sharemembers.ShareEvent.ShareMember;
import milena.group.sharemembers.ShareEvent.ShareTopic;
import milena.group.sharemembers.ShareEvent.TargetEpochStored;
import milena.group.sharemembers.ShareEvent.TargetStored;
import milena.group.sharemembers.ShareEvent.TopicsStored;
import milena.group.sharemembers.SimpleAssignor.Reader;
import org.apache.kafka.common.Uuid;

/**
 * The changes of one turn. Each event takes effect at once, so that the next step of the same turn
 * builds on it.
 */
final class Draft {
  private final GroupTurn<?> turn;
  private final ShareGroupState state;

  Draft(ShareGroupState state, GroupTurn<?> turn) {
    this.turn = turn;
    this.state = state;
  }

  ShareGroupState state() {
    return state;
  }

  private void write(ShareEvent event) {
    state.apply(event);
    turn.write(event);
  }

  // Members ---------------------------------------------------------------------------------

  /**
   * Notes what a member says about itself.
   *
   * @return whether it is new or has changed its subscription, so that a new target is due
   */
  boolean describe(String id, ShareMember said) {
    ShareMember known = state.member(id);
    if (said.equals(known)) {
      return false;
    }
    write(new MemberStored(id, said));
    return known == null || !said.topics().equals(known.topics());
  }

  void remove(Collection<String> ids) {
    ids.forEach(id -> ShareGroupState.removal(id).forEach(this::write));
    raiseEpoch(true);
    if (state.members().isEmpty()) {
      // An empty group has the target that it needs. The next member gets its own at once.
      write(new TargetEpochStored(new TargetEpoch(state.epoch(), 0)));
    }
  }

  /**
   * Raises the group epoch if members, topics or states have changed.
   *
   * @param isChanged whether something has changed for sure
   */
  void raiseEpoch(boolean isChanged) {
    long hash = turn.topics().hash(state.subscribedTopics());
    if (isChanged || hash != state.metadataHash()) {
      write(new EpochStored(new GroupEpoch(state.epoch() + 1, hash)));
    }
  }

  /** Creates the group, if it doesn't exist, without a member. */
  void create() {
    if (state.epoch() == 0) {
      write(new EpochStored(new GroupEpoch(1, 0)));
      write(new TargetEpochStored(new TargetEpoch(1, 0)));
    }
  }

  // Assignment ------------------------------------------------------------------------------

  /** Whether members may read other partitions than their target has. */
  boolean isTargetOutdated() {
    Set<TopicIdPartition> readable = new HashSet<>();
    readable(state.subscribedTopics(), readable);
    Set<TopicIdPartition> assigned = new HashSet<>();
    state.members().keySet().forEach(id -> assigned.addAll(state.target(id)));
    return !readable.equals(assigned);
  }

  private void readable(Collection<String> topics, Set<TopicIdPartition> into) {
    for (String name : topics) {
      GroupTopic topic = turn.topics().find(name);
      ShareTopic known = topic == null ? null : state.topics().get(topic.id());
      if (known != null) {
        known.initialized().forEach(each -> into.add(new TopicIdPartition(topic.id(), each)));
      }
    }
  }

  /** Computes the target assignment for the current group epoch. */
  void computeTarget() {
    Map<List<String>, Set<TopicIdPartition>> bySubscription = new HashMap<>();
    List<Reader> readers =
        state.members().entrySet().stream()
            .map(
                member ->
                    new Reader(
                        member.getKey(),
                        bySubscription.computeIfAbsent(
                            member.getValue().topics(),
                            topics -> {
                              Set<TopicIdPartition> readable = new HashSet<>();
                              readable(topics, readable);
                              return readable;
                            }),
                        state.target(member.getKey())))
            .toList();
    SimpleAssignor.assign(readers)
        .forEach(
            (id, its) -> {
              if (!its.equals(state.target(id))) {
                write(new TargetStored(id, its));
              }
            });
    write(new TargetEpochStored(new TargetEpoch(state.epoch(), turn.wallMs())));
  }

  /** Gives a member its target. Others may have the same partitions, so it waits for nobody. */
  Assignment<TopicIdPartition> assign(String id) {
    Assignment<TopicIdPartition> had = state.assignment(id);
    int epoch = state.targetEpoch();
    Set<TopicIdPartition> target = state.target(id);
    if (had.epoch() == epoch && had.assigned().keySet().equals(target)) {
      return had;
    }
    Map<TopicIdPartition, Integer> assigned = new HashMap<>();
    target.forEach(each -> assigned.put(each, epoch));
    Assignment<TopicIdPartition> next =
        new Assignment<>(epoch, had.epoch(), State.STABLE, assigned, Map.of());
    write(new AssignedStored(id, next));
    return next;
  }

  // States at the share coordinator -----------------------------------------------------------

  /** Notes that states are being created. A partition keeps its former one until then. */
  void initialize(Set<TopicIdPartition> partitions) {
    change(partitions, true);
  }

  /** Notes that these states exist, except for those that were given up meanwhile. */
  void initialized(Set<TopicIdPartition> partitions) {
    change(partitions, false);
  }

  private void change(Set<TopicIdPartition> partitions, boolean isInitializing) {
    Map<Uuid, ShareTopic> topics = existingTopics();
    for (TopicIdPartition each : partitions) {
      GroupTopic topic = turn.topics().find(each.topicId());
      ShareTopic known = topics.get(each.topicId());
      Set<Integer> initializing = new HashSet<>(known == null ? Set.of() : known.initializing());
      Set<Integer> initialized = new HashSet<>(known == null ? Set.of() : known.initialized());
      boolean isAwaited = initializing.remove(each.partition());
      if (topic != null && (isInitializing || isAwaited)) {
        (isInitializing ? initializing : initialized).add(each.partition());
        topics.put(topic.id(), new ShareTopic(topic.name(), initializing, initialized, false));
      }
    }
    write(topics);
  }

  /** Notes that the states of these topics are being deleted. */
  void delete(Set<Uuid> ids) {
    Map<Uuid, ShareTopic> topics = existingTopics();
    topics.replaceAll(
        (id, topic) ->
            ids.contains(id) ? new ShareTopic(topic.name(), Set.of(), Set.of(), true) : topic);
    write(topics);
  }

  /** Notes that these topics have no state any more, unless somebody needs them again. */
  void deleted(Set<Uuid> ids) {
    Map<Uuid, ShareTopic> topics = existingTopics();
    topics.entrySet().removeIf(each -> ids.contains(each.getKey()) && each.getValue().isDeleting());
    write(topics);
  }

  /** The share coordinator forgets deleted topics by itself. */
  private Map<Uuid, ShareTopic> existingTopics() {
    Map<Uuid, ShareTopic> existing = new HashMap<>(state.topics());
    existing.keySet().removeIf(id -> turn.topics().find(id) == null);
    return existing;
  }

  private void write(Map<Uuid, ShareTopic> topics) {
    if (!topics.equals(state.topics())) {
      write(new TopicsStored(topics));
    }
  }
}
