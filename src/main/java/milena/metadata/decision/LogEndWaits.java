package milena.metadata.decision;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.recovery.LogEnd;
import milena.metadata.recovery.PartitionRecovery;
import milena.metadata.recovery.RecoveryEvent.EndReported;
import milena.metadata.recovery.RecoveryState.AfterPowerLoss;

/**
 * Measures how long partitions have waited for further replicas after a power loss. It is in memory
 * only, so a new controller starts the waits again.
 */
public final class LogEndWaits {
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

  /** Makes a report an event. The baseline's first report starts the partition's wait. */
  EndReported onReport(TopicIdPartition id, PartitionRecovery recovery, int broker, LogEnd end) {
    if (!(recovery.state() instanceof AfterPowerLoss state)) {
      return new EndReported(broker, end, 0, Set.of());
    }
    PartitionImage partition = recovery.partition();
    int baseline = state.baselineBroker();
    boolean hasBegun = broker == baseline || state.ends().reported().containsKey(baseline);
    return new EndReported(
        broker,
        end,
        hasBegun ? waitedMs(id, partition.leaderEpoch()) / sessionMs : 0,
        partition.replicas().stream()
            .filter(each -> mayHaveFailedWith(each, baseline))
            .collect(Collectors.toSet()));
  }

  /**
   * Whether the broker may have lost power together with the other, and may still be booting. One
   * that was fenced before this controller took over has failed earlier.
   */
  private boolean mayHaveFailedWith(int broker, int other) {
    if (brokers.containsKey(broker) && !brokers.get(broker).fenced()) {
      return true;
    }
    return failedMs.containsKey(broker)
        && failedMs.get(broker) + sessionMs >= failedMs.getOrDefault(other, Long.MIN_VALUE);
  }

  private long waitedMs(TopicIdPartition id, int leaderEpoch) {
    long nowMs = clockMs.getAsLong();
    Wait wait =
        waits.merge(
            id,
            new Wait(leaderEpoch, nowMs),
            (old, now) -> old.leaderEpoch == leaderEpoch && old.sinceMs <= nowMs ? old : now);
    return nowMs - wait.sinceMs;
  }

  void end(TopicIdPartition id) {
    waits.remove(id);
  }
}
