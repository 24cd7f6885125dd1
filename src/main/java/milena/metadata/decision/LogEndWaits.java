package milena.metadata.decision;

import java.util.HashMap;
import java.util.List;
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
import milena.metadata.recovery.RecoveryCodec;
import milena.metadata.recovery.RecoveryEvent.EndReported;
import milena.metadata.recovery.RecoveryState.AfterPowerLoss;
import milena.metadata.recovery.RecoveryState.ComparingRunning;

/**
 * Measures how long partitions have waited for further replicas, after a power loss or in an
 * unclean election. It is in memory only, so a new controller starts the waits again.
 */
public final class LogEndWaits {
  /** Kafka would elect a sole running replica at once, so a long interval must not delay it. */
  private static final long SOLE_WAIT_MAX_MS = 3_000;

  /**
   * @param running those that an unclean election awaits; its wait starts again when they change
   */
  private record Occasion(int leaderEpoch, List<Integer> running) {}

  private record Wait(Occasion occasion, long sinceMs) {}

  private final long sessionMs;
  private final long detectionMs;
  private final LongSupplier clockMs;
  private final Map<TopicIdPartition, Wait> waits = new HashMap<>();

  /** For each broker that has failed under this controller, when it was last seen unfenced. */
  private final Map<Integer, Long> failedMs = new HashMap<>();

  private Map<Integer, BrokerImage> brokers = Map.of();
  private long brokersSeenMs;

  public LogEndWaits(long sessionMs, long detectionMs, LongSupplier clockMs) {
    this.sessionMs = sessionMs;
    this.detectionMs = detectionMs;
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
  EndReported onReport(ClusterImage image, TopicIdPartition id, int broker, LogEnd end) {
    PartitionRecovery recovery = RecoveryCodec.read(image, id);
    PartitionImage partition = recovery.partition();
    if (recovery.state() instanceof ComparingRunning) {
      List<Integer> running =
          partition.replicas().stream()
              .filter(each -> ElectionRules.canLead(image, partition, each))
              .toList();
      long waitedMs = waitedMs(id, new Occasion(partition.leaderEpoch(), running));
      long unitMs = running.size() == 1 ? Math.min(detectionMs, SOLE_WAIT_MAX_MS) : detectionMs;
      return new EndReported(broker, end, waitedMs / unitMs, Set.of());
    }
    if (!(recovery.state() instanceof AfterPowerLoss state)) {
      return new EndReported(broker, end, 0, Set.of());
    }
    int baseline = state.baselineBroker();
    boolean hasBegun = broker == baseline || state.ends().reported().containsKey(baseline);
    return new EndReported(
        broker,
        end,
        hasBegun ? waitedMs(id, new Occasion(partition.leaderEpoch(), List.of())) / detectionMs : 0,
        partition.replicas().stream()
            .filter(each -> mayHaveFailedWith(each, baseline))
            .collect(Collectors.toSet()));
  }

  /**
   * Whether the broker may have lost power together with the other, and may still be booting. One
   * that was fenced before this controller took over has failed earlier.
   */
  private boolean mayHaveFailedWith(int broker, int other) {
    if (isUnfenced(broker)) {
      return true;
    }
    return failedMs.containsKey(broker)
        && failedMs.get(broker) + sessionMs >= failedMs.getOrDefault(other, Long.MIN_VALUE);
  }

  private boolean isUnfenced(int broker) {
    return brokers.containsKey(broker) && !brokers.get(broker).fenced();
  }

  private long waitedMs(TopicIdPartition id, Occasion occasion) {
    long nowMs = clockMs.getAsLong();
    Wait wait =
        waits.merge(
            id,
            new Wait(occasion, nowMs),
            (old, now) -> old.occasion.equals(occasion) && old.sinceMs <= nowMs ? old : now);
    return nowMs - wait.sinceMs;
  }

  void end(TopicIdPartition id) {
    waits.remove(id);
  }
}
