package milena.metadata.decision;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;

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

  /** For each broker that has failed under this controller, when it was last seen unfenced. */
  private final Map<Integer, Long> failedMs = new HashMap<>();

  private Map<Integer, BrokerImage> brokers = Map.of();
  private long brokersSeenMs;

  public LogEndWaits(long sessionMs, LongSupplier clockMs) {
    this.sessionMs = sessionMs;
    this.clockMs = clockMs;
  }

  /** Call it before each decision. */
  public void onImage(ClusterImage image) {
    if (image.brokers() != brokers) {
      for (BrokerImage before : brokers.values()) {
        BrokerImage now = image.brokers().get(before.id());
        if (now == null) {
          failedMs.remove(before.id());
        } else if (!before.fenced() && now.fenced()) {
          failedMs.put(before.id(), brokersSeenMs);
        }
      }
      brokers = image.brokers();
    }
    brokersSeenMs = clockMs.getAsLong();
  }

  /**
   * Whether the broker may have lost power together with the other, and may still be booting. One
   * that was fenced before this controller took over has failed earlier.
   */
  boolean mayHaveFailedWith(int broker, int other) {
    if (brokers.containsKey(broker) && !brokers.get(broker).fenced()) {
      return true;
    }
    return failedMs.containsKey(broker)
        && failedMs.get(broker) + sessionMs >= failedMs.getOrDefault(other, Long.MIN_VALUE);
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
