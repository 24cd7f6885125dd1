package milena.group.history;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import milena.group.message.ChangeCause;
import milena.group.message.GroupNotice.MemberChange;

/**
 * Detects a group that keeps rebalancing. The number of rebalances can't tell, because a rolling
 * deployment causes some for each instance. So this counts rounds: a round begins when the group
 * loses a member that has joined since the previous round began. A deployment of any size is one
 * round and a scale-out is none, but a member that fails and returns begins a round each time.
 *
 * <p>Members that keep requesting rebalances while nobody joins or leaves begin rounds, too.
 */
final class RebalanceLoop {
  private static final int ROUNDS_MIN = 4;

  /** Three times the default of {@code max.poll.interval.ms}. */
  private static final long QUIET_MS_MAX = 15 * 60_000;

  private static final long QUIET_MS_MIN = 60_000;

  /** Cooperative assignors and Kafka Streams follow up on a change with rebalances of their own. */
  private static final int FOLLOW_UPS_MAX = 3;

  /** Shorter than the interval of the probing rebalances of Kafka Streams. */
  private static final long FOLLOW_UP_MS = 5 * 60_000;

  private static final int NEWCOMERS_MAX = 100;
  private static final int NEWCOMER_BYTES = 64;

  /** The hashes of the latest member ids that have joined in this round. */
  private final Set<Integer> newcomers = new LinkedHashSet<>();

  private int rounds;
  private long roundMs;

  /** The loop is over after this long without another round. */
  private long quietMs;

  private MemberChange cause;
  private int followUps;
  private long followUpMs;

  /**
   * @param starts whether the change starts a rebalance
   * @param isEmpty whether the group has no members afterwards
   */
  void add(MemberChange change, boolean starts, boolean isEmpty, long nowMs) {
    if (change.member() == null) {
      return;
    }
    ChangeCause its = change.cause();
    if (its == ChangeCause.REJOINED || its == ChangeCause.RESUBSCRIBED) {
      if (starts) {
        followUp(change, nowMs);
      }
      return;
    }
    followUps = 0;
    int id = change.member().memberId().hashCode();
    // A job that runs now and then leaves an empty group, and disturbs nobody.
    boolean isLoss = its.removesMember() && !(its == ChangeCause.LEFT && isEmpty);
    if ((isLoss || its == ChangeCause.RETURNED) && newcomers.contains(id)) {
      beginRound(change, nowMs);
    } else if (its == ChangeCause.RETURNED) {
      cause = change; // it explains why the member has left
    }
    if (!its.removesMember() && newcomers.add(id) && newcomers.size() > NEWCOMERS_MAX) {
      newcomers.remove(newcomers.iterator().next());
    }
  }

  private void followUp(MemberChange change, long nowMs) {
    followUps = nowMs - followUpMs < FOLLOW_UP_MS ? followUps + 1 : 1;
    followUpMs = nowMs;
    if (followUps > FOLLOW_UPS_MAX) {
      beginRound(change, nowMs);
    }
  }

  private void beginRound(MemberChange change, long nowMs) {
    long gapMs = nowMs - roundMs;
    if (rounds == 0 || gapMs >= (rounds < ROUNDS_MIN ? QUIET_MS_MAX : quietMs)) {
      rounds = 0;
      quietMs = QUIET_MS_MIN;
    } else {
      quietMs = Math.min(QUIET_MS_MAX, Math.max(quietMs, 3 * gapMs));
    }
    rounds++;
    roundMs = nowMs;
    cause = change;
    newcomers.clear();
  }

  Optional<MemberChange> recurring(long nowMs) {
    return rounds >= ROUNDS_MIN && nowMs - roundMs < quietMs
        ? Optional.of(cause)
        : Optional.empty();
  }

  int bytes() {
    return newcomers.size() * NEWCOMER_BYTES;
  }
}
