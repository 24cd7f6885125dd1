package milena.group.modern;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One deadline for each of many members. Most are moved long before they come, so moving one costs
 * next to nothing, and {@link #nextMs} may be too early.
 */
final class Deadlines {
  private static final long NEVER = Long.MAX_VALUE;

  private final Map<String, Long> byMember = new HashMap<>();
  private long nextMs = NEVER;

  /** Sets a member's deadline, or moves it. */
  void set(String memberId, long untilMs) {
    byMember.put(memberId, untilMs);
    nextMs = Math.min(nextMs, untilMs);
  }

  boolean has(String memberId) {
    return byMember.containsKey(memberId);
  }

  void remove(String memberId) {
    byMember.remove(memberId);
  }

  void clear() {
    byMember.clear();
    nextMs = NEVER;
  }

  /** No deadline comes before this time; Long.MAX_VALUE if there is none. */
  long nextMs() {
    return nextMs;
  }

  /** Removes the deadlines that have passed, and returns their members in order. */
  List<String> expire(long nowMs) {
    if (nowMs < nextMs) {
      return List.of();
    }
    List<String> expired = new ArrayList<>();
    nextMs = NEVER;
    byMember.forEach(
        (memberId, untilMs) -> {
          if (untilMs <= nowMs) {
            expired.add(memberId);
          } else {
            nextMs = Math.min(nextMs, untilMs);
          }
        });
    expired.forEach(byMember::remove);
    expired.sort(null);
    return expired;
  }

  /** Moves all deadlines by the time in which no heartbeats could arrive. */
  void prolong(long byMs) {
    byMember.replaceAll((memberId, untilMs) -> untilMs + byMs);
    nextMs = nextMs == NEVER ? NEVER : nextMs + byMs;
  }
}
