package milena.broker.group;

import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import milena.common.ClientText;
import milena.common.Problem;
import milena.common.Problems;
import milena.group.history.PastRebalance;
import milena.group.history.RebalanceHistory;
import milena.group.message.GroupNotice.MemberChange;

/**
 * Holds the rebalance histories of this node's groups within one heap budget, and reports the
 * groups that keep rebalancing. The budget spans the groups' actors, so they share a lock, which no
 * heartbeat or commit of a stable group takes.
 */
public final class RebalanceHistories {
  /** Beyond this, the histories that have not changed for the longest time are dropped. */
  static final long BYTES_MAX = 8 << 20;

  /** Leaves room for the node's other problems. */
  private static final int REPORTED_MAX = 10;

  private static final int NAME_CHARS_MAX = 200;

  /** In the order of their last change. */
  private final Map<String, RebalanceHistory> byGroup = new LinkedHashMap<>();

  private final Set<String> reported = new HashSet<>();
  private long bytes;

  synchronized <T> T change(String groupId, Function<RebalanceHistory, T> change) {
    RebalanceHistory history =
        Optional.ofNullable(forget(groupId)).orElseGet(RebalanceHistory::new);
    T result = change.apply(history);
    byGroup.put(groupId, history);
    bytes += bytes(groupId, history);
    while (bytes > BYTES_MAX) {
      forget(byGroup.keySet().iterator().next());
    }
    return result;
  }

  /** Removes a group's history, and returns it; null if it has none. */
  synchronized RebalanceHistory forget(String groupId) {
    RebalanceHistory history = byGroup.remove(groupId);
    bytes -= history == null ? 0 : bytes(groupId, history);
    return history;
  }

  private static long bytes(String groupId, RebalanceHistory history) {
    return Character.BYTES * groupId.length() + history.bytes();
  }

  /** A group's last rebalances, the newest first. */
  public synchronized List<PastRebalance> of(String groupId) {
    RebalanceHistory history = byGroup.get(groupId);
    return history == null ? List.of() : history.rebalances();
  }

  /** Reports the groups that keep rebalancing, and clears those that have calmed down. */
  public synchronized void report(Problems problems, long nowMs) {
    for (Iterator<String> all = reported.iterator(); all.hasNext(); ) {
      String groupId = all.next();
      RebalanceHistory history = byGroup.get(groupId);
      if (history == null || history.recurring(nowMs).isEmpty()) {
        all.remove();
        problems.end(key(groupId), "Group " + shown(groupId) + " no longer keeps rebalancing.");
      }
    }
    byGroup.forEach(
        (groupId, history) -> {
          Optional<MemberChange> cause = history.recurring(nowMs);
          if (cause.isPresent() && reported.size() < REPORTED_MAX && reported.add(groupId)) {
            problems.report(key(groupId), problem(groupId, cause.get(), problems.nodeId()));
          }
        });
  }

  private static Problem problem(String groupId, MemberChange cause, int nodeId) {
    return new Problem(
        Problem.Kind.CLIENT,
        nodeId,
        "Group %s keeps rebalancing, and 'milena groups describe' shows why. For example, %s."
            .formatted(shown(groupId), cause.text()));
  }

  private static String key(String groupId) {
    return "rebalancing " + groupId;
  }

  private static String shown(String groupId) {
    return ClientText.escaped(ClientText.cut(groupId, NAME_CHARS_MAX));
  }
}
