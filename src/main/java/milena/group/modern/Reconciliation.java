package milena.group.modern;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import milena.group.modern.Assignment.State;

/**
 * A member's next step towards its target. Members take their steps in their own heartbeats, and
 * nobody waits for all others:
 *
 * <ol>
 *   <li>The member lets go of what isn't in its target any more. It keeps its epoch until it has
 *       said that it no longer owns any of that.
 *   <li>It takes over the target's epoch, and gets of its target what is free.
 *   <li>It gets the rest in later steps, when others have let go of it.
 * </ol>
 *
 * <p>So something is always taken from one member before another gets it.
 */
final class Reconciliation {
  private Reconciliation() {}

  /**
   * @param targetEpoch the epoch of the group's target assignment
   * @param owned what the member says it has; null if it doesn't say
   * @param isFree whether no other member has this, not even pending revocation
   * @return an equal assignment if there is nothing to do
   */
  static <P> Assignment<P> step(
      Assignment<P> current, int targetEpoch, Set<P> target, Set<P> owned, Predicate<P> isFree) {
    Map<P, Integer> assigned = new HashMap<>();
    Map<P, Integer> pending = new HashMap<>(current.pendingRevocation());
    current
        .assigned()
        .forEach((unit, since) -> (target.contains(unit) ? assigned : pending).put(unit, since));
    if (owned != null) {
      // This must count for what is revoked only now, too: a member that has missed an answer never
      // knew what was in it, and won't say later that it has let go.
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

  private static <P> Assignment<P> next(
      Assignment<P> current,
      int epoch,
      State state,
      Map<P, Integer> assigned,
      Map<P, Integer> pending) {
    boolean isSame =
        epoch == current.epoch()
            && state == current.state()
            && assigned.equals(current.assigned())
            && pending.equals(current.pendingRevocation());
    return isSame ? current : new Assignment<>(epoch, current.epoch(), state, assigned, pending);
  }
}
