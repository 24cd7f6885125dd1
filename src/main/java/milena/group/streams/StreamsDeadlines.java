package milena.group.streams;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import milena.group.message.Assignment;
import milena.group.message.Assignment.State;
import milena.group.message.GroupTurn;
import milena.group.modern.Deadlines;

/** What a streams group waits for, in monotonic time. */
final class StreamsDeadlines {
  private static final long NEVER = Long.MAX_VALUE;

  private final Deadlines sessions = new Deadlines();

  /** Until when members must let go of tasks that others wait for. */
  private final Deadlines revocations = new Deadlines();

  /** Until when a group that was empty waits for more members. */
  private long firstTargetMs = NEVER;

  /** A member was heard. */
  void heard(
      String memberId,
      StreamsMember member,
      Assignment<Task> before,
      Assignment<Task> now,
      GroupTurn<?> turn) {
    sessions.set(memberId, turn.nowMs() + turn.setting("streams.session.timeout.ms"));
    if (now.state() != State.UNREVOKED) {
      revocations.remove(memberId);
    } else if (!now.equals(before)) {
      revocations.set(memberId, turn.nowMs() + member.rebalanceTimeoutMs());
    }
  }

  void forget(Collection<String> memberIds) {
    memberIds.forEach(sessions::remove);
    memberIds.forEach(revocations::remove);
  }

  /** Removes the members that are late, and returns them. */
  Set<String> expire(long nowMs) {
    Set<String> late = new TreeSet<>(sessions.expire(nowMs));
    late.addAll(revocations.expire(nowMs));
    return late;
  }

  /** The first member joins. */
  void delayFirstTarget(GroupTurn<?> turn) {
    int delayMs = turn.setting("streams.initial.rebalance.delay.ms");
    if (delayMs > 0 && firstTargetMs == NEVER) {
      firstTargetMs = turn.nowMs() + delayMs;
    }
  }

  boolean isFirstTargetDelayed() {
    return firstTargetMs != NEVER;
  }

  /** Whether the delay of the first target has just ended. */
  boolean endDelay(long nowMs) {
    boolean ends = firstTargetMs <= nowMs;
    firstTargetMs = ends ? NEVER : firstTargetMs;
    return ends;
  }

  long nextMs() {
    return Math.min(firstTargetMs, Math.min(sessions.nextMs(), revocations.nextMs()));
  }

  void prolong(long byMs) {
    sessions.prolong(byMs);
    revocations.prolong(byMs);
  }

  /** Begins anew with these members. */
  void restart(StreamsState state, GroupTurn<?> turn) {
    firstTargetMs = NEVER;
    sessions.clear();
    revocations.clear();
    state
        .members()
        .forEach((id, member) -> heard(id, member, Assignment.none(), state.assignment(id), turn));
    if (!state.members().isEmpty() && !state.hadTarget()) {
      delayFirstTarget(turn);
    }
  }
}
