package milena.group.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import milena.group.message.ChangeCause;
import milena.group.message.GroupNotice.MemberChange;
import milena.group.message.GroupNotice.MemberName;

/**
 * Remembers one group's last rebalances. A rebalance lasts from a change until the group is stable
 * or empty, so it includes the changes that happen meanwhile.
 */
public final class RebalanceHistory {
  static final int REBALANCES_MAX = 10;
  static final int CAUSES_MAX = 5;

  private static final int OWN_BYTES = 1_000;
  private static final int CAUSE_BYTES = 300;

  /** The newest first. */
  private final Deque<Entry> entries = new ArrayDeque<>(2);

  private final RebalanceLoop loop = new RebalanceLoop();

  private static final class Entry {
    final long startWallMs;
    final long startMs;
    final List<MemberChange> causes = new ArrayList<>(1);
    int omittedCauses;
    int bytes;
    Long durationMs;

    Entry(long startWallMs, long startMs) {
      this.startWallMs = startWallMs;
      this.startMs = startMs;
    }

    /** Keeps the first and the latest causes, since a rebalance may never end. */
    void add(MemberChange change) {
      int replaced = change.cause() == ChangeCause.LEFT ? resubscriptionOf(change.member()) : -1;
      if (replaced >= 0) {
        // A source unsubscribes first, and leaves after its last commits.
        bytes += bytes(change) - bytes(causes.set(replaced, change));
        return;
      }
      if (causes.size() == CAUSES_MAX) {
        bytes -= bytes(causes.remove(1));
        omittedCauses++;
      }
      causes.add(change);
      bytes += bytes(change);
    }

    /** The index of the member's last cause if that is a new subscription; otherwise -1. */
    private int resubscriptionOf(MemberName member) {
      for (int i = causes.size() - 1; i >= 0; i--) {
        if (member.equals(causes.get(i).member())) {
          return causes.get(i).cause() == ChangeCause.RESUBSCRIBED ? i : -1;
        }
      }
      return -1;
    }

    private static int bytes(MemberChange change) {
      return CAUSE_BYTES + Character.BYTES * change.text().length();
    }
  }

  private boolean isRebalancing() {
    return !entries.isEmpty() && entries.getFirst().durationMs == null;
  }

  /**
   * Starts a rebalance, or adds a cause to the current one.
   *
   * @param isEmpty whether the group has no members afterwards
   * @return the change, with a more precise cause if the history knows one
   */
  public MemberChange add(MemberChange reported, boolean isEmpty, long wallMs, long nowMs) {
    MemberChange change =
        reported.cause() == ChangeCause.JOINED && hasLeft(reported.member().memberId())
            ? new MemberChange(ChangeCause.RETURNED, reported.member(), reported.reason())
            : reported;
    boolean starts = !isRebalancing();
    if (starts) {
      entries.addFirst(new Entry(wallMs, nowMs));
      if (entries.size() > REBALANCES_MAX) {
        entries.removeLast();
      }
    }
    entries.getFirst().add(change);
    loop.add(change, starts, isEmpty, nowMs);
    return change;
  }

  /** Whether this member's last removal was at its own request. */
  private boolean hasLeft(String memberId) {
    for (Entry entry : entries) {
      for (int i = entry.causes.size() - 1; i >= 0; i--) {
        MemberChange change = entry.causes.get(i);
        if (change.cause().removesMember() && change.member().memberId().equals(memberId)) {
          return change.cause() == ChangeCause.LEFT;
        }
      }
    }
    return false;
  }

  /** Ends the current rebalance, if there is one, and returns its duration. */
  public OptionalLong end(long nowMs) {
    if (!isRebalancing()) {
      return OptionalLong.empty();
    }
    Entry current = entries.getFirst();
    current.durationMs = nowMs - current.startMs;
    return OptionalLong.of(current.durationMs);
  }

  /** The newest first. */
  public List<PastRebalance> rebalances() {
    return entries.stream()
        .map(
            each ->
                new PastRebalance(
                    each.startWallMs,
                    each.durationMs,
                    each.causes.stream().map(PastRebalance.Cause::of).toList(),
                    each.omittedCauses))
        .toList();
  }

  /** The change that keeps recurring; empty unless the group keeps rebalancing. */
  public Optional<MemberChange> recurring(long nowMs) {
    return loop.recurring(nowMs);
  }

  /** An estimate of the heap that this history takes. */
  public int bytes() {
    return OWN_BYTES + loop.bytes() + entries.stream().mapToInt(each -> each.bytes).sum();
  }
}
