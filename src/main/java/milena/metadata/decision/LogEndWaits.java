package milena.metadata.decision;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import milena.common.TopicIdPartition;

/**
 * Limits how long partitions wait for further replicas after a power loss. It is in memory only, so
 * a new controller starts the waits again.
 */
public final class LogEndWaits {
  /** Machines that lost power together take different times to boot. */
  static final int SESSIONS_FOR_STOPPED_BROKER = 3;

  /** A registered broker may still be recovering its logs. */
  static final int SESSIONS_FOR_RUNNING_BROKER = 100;

  private record Wait(int leaderEpoch, long sinceMs) {}

  private final long sessionMs;
  private final LongSupplier clockMs;
  private final Map<TopicIdPartition, Wait> waits = new HashMap<>();

  public LogEndWaits(long sessionMs, LongSupplier clockMs) {
    this.sessionMs = sessionMs;
    this.clockMs = clockMs;
  }

  /** The first call in a leader epoch starts the partition's wait. */
  boolean isOver(TopicIdPartition id, int leaderEpoch, boolean awaitsRunningBroker) {
    long nowMs = clockMs.getAsLong();
    Wait wait =
        waits.merge(
            id,
            new Wait(leaderEpoch, nowMs),
            (old, now) -> old.leaderEpoch == leaderEpoch && old.sinceMs <= nowMs ? old : now);
    return nowMs - wait.sinceMs
        >= sessionMs
            * (awaitsRunningBroker ? SESSIONS_FOR_RUNNING_BROKER : SESSIONS_FOR_STOPPED_BROKER);
  }

  void end(TopicIdPartition id) {
    waits.remove(id);
  }
}
