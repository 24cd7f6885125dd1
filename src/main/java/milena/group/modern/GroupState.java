package milena.group.modern;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import milena.group.message.GroupEvent;
import milena.group.message.GroupType;
import milena.group.modern.ModernEvent.AssignedStored;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.modern.ModernEvent.GroupEpoch;
import milena.group.modern.ModernEvent.GroupEpoch.Inputs;
import milena.group.modern.ModernEvent.MemberStored;
import milena.group.modern.ModernEvent.TargetEpoch;
import milena.group.modern.ModernEvent.TargetEpochStored;
import milena.group.modern.ModernEvent.TargetStored;

/**
 * Holds the members of a group, built from its events. Events may come in any order, and any
 * earlier one may be missing, because compaction has removed it. A kind with events of its own
 * extends this class.
 *
 * <p>There are three kinds of epochs. The group epoch grows when members, subscriptions or topics
 * change. The target epoch is the group epoch for which the last target assignment was computed. A
 * member's epoch is the target epoch that it has reached.
 *
 * @param <M> a member's metadata
 * @param <P> a partition, or a task in a streams group
 */
public class GroupState<M extends ModernMember, P> {
  private static final GroupEpoch NO_EPOCH = new GroupEpoch(0, 0);
  private static final TargetEpoch NO_TARGET = new TargetEpoch(0, 0);

  private final GroupType type;
  private GroupEpoch groupEpoch = NO_EPOCH;
  private TargetEpoch targetEpoch = NO_TARGET;
  private final SortedMap<String, M> members = new TreeMap<>();
  private final Map<String, Set<P>> targets = new HashMap<>();
  private final Map<String, CurrentAssignment<P>> assignments = new HashMap<>();

  /** How many members name each topic, so that no heartbeat reads all members. */
  private final Map<String, Integer> topicReaders = new HashMap<>();

  private final Map<String, SortedSet<String>> idsByInstance = new HashMap<>();

  /**
   * Where to look who has something. The members' assignments decide: a count that is kept beside
   * them may go wrong (KAFKA-16147).
   */
  private final Map<P, String> holders = new HashMap<>();

  /** The members that lack their target. Null after a new target, until first needed. */
  private Set<String> unreconciled;

  public GroupState(GroupType type) {
    this.type = type;
  }

  public GroupType type() {
    return type;
  }

  /** Whether any record of the members is there. */
  public boolean isStored() {
    return groupEpoch.epoch() > 0
        || targetEpoch.epoch() > 0
        || !members.isEmpty()
        || !targets.isEmpty()
        || !assignments.isEmpty();
  }

  // Epochs ----------------------------------------------------------------------------------

  /** The group epoch; 0 if the group isn't stored. */
  public int epoch() {
    return groupEpoch.epoch();
  }

  /** A hash of the topics that the group needs, as of the group epoch. */
  public long metadataHash() {
    return groupEpoch.metadataHash();
  }

  /** The other inputs that the group epoch covers; null if there are none. */
  public Inputs inputs() {
    return groupEpoch.inputs();
  }

  public int targetEpoch() {
    return targetEpoch.epoch();
  }

  /** Whether the target was computed for an earlier group epoch. */
  public boolean isTargetBehind() {
    return targetEpoch() < epoch();
  }

  /** When the target was computed, in milliseconds since 1970. */
  public long targetComputedMs() {
    return targetEpoch.computedMs();
  }

  // Members ---------------------------------------------------------------------------------

  /** All members, by id. */
  public SortedMap<String, M> members() {
    return Collections.unmodifiableSortedMap(members);
  }

  /** The member's metadata; null for an unknown member. */
  public M member(String id) {
    return id == null ? null : members.get(id);
  }

  /** The id of the static member with this instance id; null if there is none, and for null. */
  public String idOf(String instanceId) {
    SortedSet<String> ids = idsByInstance.get(instanceId);
    return ids == null ? null : ids.first();
  }

  /** Whether this static member has left for a while. */
  public boolean isAway(String memberId) {
    return assignment(memberId).epoch() == MemberHeartbeat.LEAVES_FOR_A_WHILE;
  }

  /** The names of the topics that any member wants to read, as a new set. */
  public Set<String> subscribedTopics() {
    return new HashSet<>(topicReaders.keySet());
  }

  public boolean isSubscribedTo(String topic) {
    return topicReaders.containsKey(topic);
  }

  /** The member's target assignment; empty if no target was computed since it joined. */
  public Set<P> target(String memberId) {
    return targets.getOrDefault(memberId, Set.of());
  }

  /** The member's current assignment. */
  public CurrentAssignment<P> assignment(String memberId) {
    return assignments.getOrDefault(memberId, CurrentAssignment.none());
  }

  /** Whether the member may get this: no other member has it, not even pending revocation. */
  public boolean isFree(P unit, String memberId) {
    String holder = holders.get(unit);
    return holder == null
        || holder.equals(memberId)
        || !members.containsKey(holder) // its record was damaged, and no member will revoke it
        || !assignment(holder).holds(unit);
  }

  /** Whether the member has its target of the current target epoch. */
  boolean isReconciled(String memberId) {
    CurrentAssignment<P> assignment = assignment(memberId);
    return assignment.state() == CurrentAssignment.State.STABLE
        && assignment.epoch() == targetEpoch();
  }

  /** Whether all members have their target of the current target epoch. */
  boolean isSettled() {
    if (unreconciled == null) {
      unreconciled = new HashSet<>();
      members.keySet().forEach(this::checkReconciled);
    }
    return unreconciled.isEmpty();
  }

  private void checkReconciled(String memberId) {
    if (unreconciled == null) {
      return;
    }
    if (members.containsKey(memberId) && !isReconciled(memberId)) {
      unreconciled.add(memberId);
    } else {
      unreconciled.remove(memberId);
    }
  }

  // Events ----------------------------------------------------------------------------------

  /** Applies an event of this group type. A kind handles its own, and passes the rest on. */
  @SuppressWarnings("unchecked") // the event's kind says what its members and units are
  protected void apply(ModernEvent event) {
    if (event instanceof EpochStored stored) {
      groupEpoch = Objects.requireNonNullElse(stored.value(), NO_EPOCH);
    } else if (event instanceof TargetEpochStored stored) {
      targetEpoch = Objects.requireNonNullElse(stored.value(), NO_TARGET);
      unreconciled = null;
    } else if (event instanceof MemberStored<?> stored) {
      setMember(stored.memberId(), (M) stored.value());
    } else if (event instanceof TargetStored<?> stored) {
      set(targets, stored.memberId(), (Set<P>) stored.value());
    } else if (event instanceof AssignedStored<?> stored) {
      setAssignment(stored.memberId(), (CurrentAssignment<P>) stored.value());
    }
  }

  private void setMember(String memberId, M member) {
    M former = set(members, memberId, member);
    if (former != null) {
      index(memberId, former, -1);
    }
    if (member != null) {
      index(memberId, member, 1);
    }
    checkReconciled(memberId);
  }

  /** Adds a member to the indexes with 1, and takes it out with -1. */
  protected void index(String memberId, M member, int by) {
    member.topics().forEach(topic -> count(topicReaders, topic, by));
    if (member.instanceId() != null) {
      Set<String> ids = idsByInstance.computeIfAbsent(member.instanceId(), any -> new TreeSet<>());
      if (by > 0) {
        ids.add(memberId);
      } else if (ids.remove(memberId) && ids.isEmpty()) {
        idsByInstance.remove(member.instanceId());
      }
    }
  }

  private void setAssignment(String memberId, CurrentAssignment<P> assignment) {
    if (assignment == assignments.get(memberId)) {
      return;
    }
    assignment(memberId).held().forEach(unit -> holders.remove(unit, memberId));
    if (assignment != null) {
      assignment.held().forEach(unit -> holders.put(unit, memberId));
    }
    set(assignments, memberId, assignment);
    checkReconciled(memberId);
  }

  /** Puts a value, or removes the key for null. Returns the former value. */
  protected static <V> V set(Map<String, V> map, String key, V value) {
    return value == null ? map.remove(key) : map.put(key, value);
  }

  /** Changes a count, and removes the key at 0. */
  protected static void count(Map<String, Integer> counts, String key, int by) {
    counts.merge(key, by, (one, other) -> one + other == 0 ? null : one + other);
  }

  /** The events that remove everything, also records that former members have left behind. */
  public List<GroupEvent> removal() {
    SortedSet<String> ids = new TreeSet<>(members.keySet());
    ids.addAll(targets.keySet());
    ids.addAll(assignments.keySet());
    List<GroupEvent> events = new ArrayList<>();
    ids.forEach(id -> events.addAll(memberRemoval(id)));
    events.addAll(groupRemoval(new TargetEpochStored(type, null), new EpochStored(type, null)));
    return events;
  }

  /** The events that remove a member, in Kafka's order. */
  List<ModernEvent> memberRemoval(String id) {
    return List.of(
        new AssignedStored<P>(type, id, null),
        new TargetStored<P>(type, id, null),
        new MemberStored<M>(type, id, null));
  }

  /** The events that remove the rest: these two and the kind's own, in Kafka's order. */
  protected List<ModernEvent> groupRemoval(TargetEpochStored target, EpochStored group) {
    return List.of(target, group);
  }
}
