package milena.group.modern;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import milena.group.modern.CurrentAssignment.State;

/**
 * Computes a member's next step towards its target assignment. Each member advances in its own
 * heartbeats, without a group-wide barrier:
 *
 * <ol>
 *   <li>The member revokes the partitions that are no longer in its target. It keeps its epoch
 *       until it has acknowledged the revocation.
 *   <li>The member moves to the target epoch, and gets the partitions of its target that are free.
 *   <li>The member gets the rest in later steps, after other members have revoked them.
 * </ol>
 *
 * <p>So a partition or task is always revoked from one member before another gets it.
 */
final class Reconciliation {
  private Reconciliation() {}

  /**
   * @param targetEpoch the epoch of the group's target assignment
   * @param owned the assignment that the member reports; null if it reports none
   * @param isFree whether no other member has this, not even pending revocation
   * @return an equal assignment if there is nothing to do
   */
  static <P> CurrentAssignment<P> step(
      CurrentAssignment<P> current,
      int targetEpoch,
      Set<P> target,
      Set<P> owned,
      Predicate<P> isFree) {
    Map<P, Integer> assigned = new HashMap<>();
    Map<P, Integer> pending = new HashMap<>(current.pendingRevocation());
    current
        .assigned()
        .forEach((unit, since) -> (target.contains(unit) ? assigned : pending).put(unit, since));
    if (owned != null) {
      // This must count for what is revoked only now, too: a member that has missed a response
      // never knew what was in it, and won't acknowledge the revocation later.
      pending.keySet().retainAll(owned);
    }
    if (!pending.isEmpty()) {
      return next(current, current.epoch(), State.UNREVOKED, assigned, pending);
    }
    State state = State.STABLE;
    for (P unit : target) {
      if (!assigned.containsKey(unit)) {
        if (isFree.test(unit)) {
          assigned.put(unit, targetEpoch);
        } else {
          state = State.UNRELEASED;
        }
      }
    }
    return next(current, targetEpoch, state, assigned, pending);
  }

  private static <P> CurrentAssignment<P> next(
      CurrentAssignment<P> current,
      int epoch,
      State state,
      Map<P, Integer> assigned,
      Map<P, Integer> pending) {
    boolean isSame =
        epoch == current.epoch()
            && state == current.state()
            && assigned.equals(current.assigned())
            && pending.equals(current.pendingRevocation());
    return isSame
        ? current
        : new CurrentAssignment<>(epoch, current.epoch(), state, assigned, pending);
  }
}
