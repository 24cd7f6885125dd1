package milena.metadata.decision;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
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

  /** The brokers that were unfenced when this controller took over; null before its first image. */
  private Set<Integer> inherited;

  private long takeoverMs;

  public LogEndWaits(long sessionMs, LongSupplier clockMs) {
    this.sessionMs = sessionMs;
    this.clockMs = clockMs;
  }

  /** Call it before each decision. */
  public void onImage(ClusterImage image) {
    if (inherited == null) {
      takeoverMs = clockMs.getAsLong();
      inherited =
          image.brokers().values().stream()
              .filter(broker -> !broker.fenced())
              .map(BrokerImage::id)
              .collect(Collectors.toSet());
    }
  }

  /** Whether the broker may have failed together with the previous controller, and still boots. */
  boolean mayBeBooting(int broker) {
    return inherited != null
        && inherited.contains(broker)
        && clockMs.getAsLong() - takeoverMs < sessionMs * SESSIONS_FOR_RUNNING_BROKER;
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
