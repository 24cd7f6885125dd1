package milena.group.modern;

import java.util.SortedMap;
import java.util.TreeMap;
import milena.group.message.ChangeCause;
import milena.group.message.Deadlines;

/**
 * Tracks the members' deadlines. A member is removed when its session expires without a heartbeat,
 * or when it holds up a rebalance for longer than its rebalance timeout.
 */
public final class Timers {
  private final Deadlines sessions = new Deadlines();
  private final Deadlines steps = new Deadlines();

  /** A member has shown that it is alive. */
  public void extendSession(String memberId, long untilMs) {
    sessions.set(memberId, untilMs);
  }

  /** The rebalance waits for the member's next step from now on. */
  public void expectStep(String memberId, long untilMs) {
    steps.set(memberId, untilMs);
  }

  /** Whether the rebalance waits for the member's next step. */
  public boolean isStepExpected(String memberId) {
    return steps.has(memberId);
  }

  public void stepDone(String memberId) {
    steps.remove(memberId);
  }

  void inheritSession(String memberId, Timers former) {
    sessions.copy(memberId, former.sessions);
  }

  void remove(String memberId) {
    sessions.remove(memberId);
    steps.remove(memberId);
  }

  void clear() {
    sessions.clear();
    steps.clear();
  }

  /** No deadline comes before this time. */
  long nextMs() {
    return Math.min(sessions.nextMs(), steps.nextMs());
  }

  /** The members with a deadline that has passed, and which one it is. */
  SortedMap<String, ChangeCause> expire(long nowMs) {
    SortedMap<String, ChangeCause> expired = new TreeMap<>();
    steps.expire(nowMs).forEach(id -> expired.put(id, ChangeCause.REBALANCE_TIMEOUT));
    sessions.expire(nowMs).forEach(id -> expired.put(id, ChangeCause.SESSION_TIMEOUT));
    return expired;
  }

  void prolong(long byMs) {
    sessions.prolong(byMs);
    steps.prolong(byMs);
  }
}
