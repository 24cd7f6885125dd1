package milena.group.message;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks one deadline for each member. Most deadlines are extended long before they expire, so
 * extending is cheap, and {@link #nextMs} may be too early.
 */
public final class Deadlines {
  private static final long NEVER = Long.MAX_VALUE;

  private final Map<String, Long> byMember = new HashMap<>();
  private long nextMs = NEVER;

  /** Sets a member's deadline, or moves it. */
  public void set(String memberId, long untilMs) {
    byMember.put(memberId, untilMs);
    nextMs = Math.min(nextMs, untilMs);
  }

  /** Sets a member's deadline to the one that it has there, if any. */
  public void copy(String memberId, Deadlines from) {
    if (from.has(memberId)) {
      set(memberId, from.byMember.get(memberId));
    }
  }

  public boolean isEmpty() {
    return byMember.isEmpty();
  }

  public boolean has(String memberId) {
    return byMember.containsKey(memberId);
  }

  public void remove(String memberId) {
    byMember.remove(memberId);
  }

  public void clear() {
    byMember.clear();
    nextMs = NEVER;
  }

  /** No deadline comes before this time; Long.MAX_VALUE if there is none. */
  public long nextMs() {
    return nextMs;
  }

  /** Removes the deadlines that have passed, and returns their members in order. */
  public List<String> expire(long nowMs) {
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
  public void prolong(long byMs) {
    byMember.replaceAll((memberId, untilMs) -> untilMs + byMs);
    nextMs = nextMs == NEVER ? NEVER : nextMs + byMs;
  }
}
