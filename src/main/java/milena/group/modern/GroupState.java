package milena.group.modern;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import milena.group.message.Assignment;

/**
 * The members of a group, as its records say. Each setter mirrors one record, and null removes it.
 * They may come in any order, and any earlier one may be missing, because compaction has removed
 * it.
 *
 * <p>There are three kinds of epochs. The group epoch grows when members, subscriptions or topics
 * change. The target epoch is the group epoch for which the last target assignment was computed. A
 * member's epoch is the target epoch that it has reached.
 *
 * @param <M> what a member says about itself
 * @param <P> a partition, or a task in a streams group
 */
public class GroupState<M, P> {
  private int epoch;
  private long metadataHash;
  private int targetEpoch;
  private long targetComputedMs;
  private final SortedMap<String, M> members = new TreeMap<>();
  private final Map<String, Set<P>> targets = new HashMap<>();
  private final Map<String, Assignment<P>> assignments = new HashMap<>();

  /**
   * Where to look who has something. The members' assignments decide: a count that is kept beside
   * them may go wrong (KAFKA-16147).
   */
  private final Map<P, String> holders = new HashMap<>();

  /** The members that lack their target. Null after a new target, until somebody asks. */
  private Set<String> unreconciled;

  /** Whether any record of the members is there. */
  public boolean isStored() {
    return epoch > 0
        || targetEpoch > 0
        || !members.isEmpty()
        || !targets.isEmpty()
        || !assignments.isEmpty();
  }

  /** The group epoch; 0 if the group isn't stored. */
  public int epoch() {
    return epoch;
  }

  /** A hash of the subscribed topics as of the group epoch. */
  public long metadataHash() {
    return metadataHash;
  }

  public int targetEpoch() {
    return targetEpoch;
  }

  /** All members, by id. */
  public SortedMap<String, M> members() {
    return Collections.unmodifiableSortedMap(members);
  }

  /** The ids of members and of records that a member has left behind. */
  protected SortedSet<String> storedIds() {
    SortedSet<String> ids = new TreeSet<>(members.keySet());
    ids.addAll(targets.keySet());
    ids.addAll(assignments.keySet());
    return ids;
  }

  /** What the member said about itself; null if it isn't a member. */
  public M member(String id) {
    return id == null ? null : members.get(id);
  }

  /** What the member shall have; empty if no target was computed since it joined. */
  public Set<P> target(String memberId) {
    return targets.getOrDefault(memberId, Set.of());
  }

  /** What the member has. */
  public Assignment<P> assignment(String memberId) {
    return assignments.getOrDefault(memberId, Assignment.none());
  }

  /** Whether the member has its target of the current target epoch. */
  public boolean isReconciled(String memberId) {
    Assignment<P> assignment = assignment(memberId);
    return assignment.state() == Assignment.State.STABLE && assignment.epoch() == targetEpoch;
  }

  /** Whether all members have their target of the current target epoch. */
  public boolean isSettled() {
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

  /**
   * Whether a new target is due. Targets are computed at intervals, so that many members that join
   * together cause few rebalances.
   *
   * @param wallMs milliseconds since 1970
   */
  public boolean needsTarget(long wallMs, int intervalMs) {
    long sinceMs = wallMs - targetComputedMs;
    return targetEpoch < epoch && (sinceMs < 0 || sinceMs >= intervalMs);
  }

  /** Whether no other member has this, not even pending revocation. */
  public boolean isFree(P unit, String memberId) {
    String holder = holders.get(unit);
    return holder == null
        || holder.equals(memberId)
        || !members.containsKey(holder) // its record was damaged, and nobody will let go
        || !assignment(holder).holds(unit);
  }

  public void setEpoch(int newEpoch, long newMetadataHash) {
    epoch = newEpoch;
    metadataHash = newMetadataHash;
  }

  /**
   * @param computedMs milliseconds since 1970; 0 if the next target needn't wait
   */
  public void setTargetEpoch(int newEpoch, long computedMs) {
    targetEpoch = newEpoch;
    targetComputedMs = computedMs;
    unreconciled = null;
  }

  public void setMember(String memberId, M member) {
    set(members, memberId, member);
    checkReconciled(memberId);
  }

  public void setTarget(String memberId, Set<P> target) {
    set(targets, memberId, target);
  }

  public void setAssignment(String memberId, Assignment<P> assignment) {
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

  private static <V> void set(Map<String, V> map, String key, V value) {
    if (value == null) {
      map.remove(key);
    } else {
      map.put(key, value);
    }
  }
}
