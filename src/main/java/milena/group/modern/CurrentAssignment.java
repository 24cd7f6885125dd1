package milena.group.modern;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Holds a member's current assignment and its progress towards the target assignment.
 *
 * @param <P> a partition, or a task in a streams group
 * @param epoch the member's epoch
 * @param previousEpoch its epoch before the last change, in case the response was lost
 * @param assigned the partitions or tasks that the member may use, with the epoch in which it got
 *     each
 * @param pendingRevocation the ones that the member must still revoke, likewise
 */
public record CurrentAssignment<P>(
    int epoch,
    int previousEpoch,
    State state,
    Map<P, Integer> assigned,
    Map<P, Integer> pendingRevocation) {

  /** Where a member stands on its way to its target. */
  public enum State {
    /** The member owns its whole target assignment. */
    STABLE,
    /** The member must revoke partitions or tasks, and keeps its epoch until then. */
    UNREVOKED,
    /** The member waits for partitions or tasks that other members still own. */
    UNRELEASED
  }

  public CurrentAssignment {
    assigned = Map.copyOf(assigned);
    pendingRevocation = Map.copyOf(pendingRevocation);
  }

  private static final CurrentAssignment<?> NONE =
      new CurrentAssignment<>(0, 0, State.STABLE, Map.of(), Map.of());

  /** The assignment of a member that has just joined. */
  @SuppressWarnings("unchecked") // it holds nothing of any type
  public static <P> CurrentAssignment<P> none() {
    return (CurrentAssignment<P>) NONE;
  }

  /** Whether the member may still use this. */
  public boolean holds(P unit) {
    return assigned.containsKey(unit) || pendingRevocation.containsKey(unit);
  }

  /** Whether the member has had this since that epoch, or longer. */
  boolean holdsSince(int thatEpoch, P unit) {
    Integer since = assigned.getOrDefault(unit, pendingRevocation.get(unit));
    return since != null && since <= thatEpoch;
  }

  /** All that the member may still use. */
  public Set<P> held() {
    Set<P> held = new HashSet<>(assigned.keySet());
    held.addAll(pendingRevocation.keySet());
    return held;
  }

  /**
   * Whether a request with this epoch comes from the member as the group knows it. With epoch 0,
   * the member rejoins, which it may always do. It repeats its previous epoch when the last
   * response was lost.
   *
   * @param owned the assignment that the member reports; null if it reports none
   */
  boolean accepts(int itsEpoch, Set<P> owned) {
    return itsEpoch == 0
        || itsEpoch == epoch
        || itsEpoch == previousEpoch
            && itsEpoch < epoch
            && owned != null
            && assigned.keySet().containsAll(owned);
  }
}
