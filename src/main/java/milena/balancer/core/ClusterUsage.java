package milena.balancer.core;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import milena.common.TopicIdPartition;

/** Holds the brokers' last reports, and measures each partition's traffic by its growth. */
final class ClusterUsage {
  /** Traffic is averaged over about this time, so that leaders don't follow a short burst. */
  private static final double TRAFFIC_WINDOW_MS = 300_000;

  private Map<Integer, DiskReport> reports = Map.of();
  private Map<TopicIdPartition, Long> sizes = Map.of();
  private final Map<TopicIdPartition, Double> bytesPerSecond = new HashMap<>();
  private long reportedMs = Long.MIN_VALUE / 2;

  void update(Map<Integer, DiskReport> now, long nowMs) {
    Map<TopicIdPartition, Long> largest = new HashMap<>();
    now.values().stream()
        .flatMap(report -> report.directories().stream())
        .forEach(each -> each.sizes().forEach((id, bytes) -> largest.merge(id, bytes, Math::max)));
    bytesPerSecond.keySet().retainAll(largest.keySet());
    double elapsedMs = Math.max(1, nowMs - reportedMs);
    double weight = elapsedMs / (elapsedMs + TRAFFIC_WINDOW_MS);
    largest.forEach(
        (id, bytes) -> {
          // A partition that has shrunk says nothing about its traffic.
          if (bytes >= sizes.getOrDefault(id, Long.MAX_VALUE)) {
            double measured = (bytes - sizes.get(id)) * 1000 / elapsedMs;
            bytesPerSecond.put(
                id, (1 - weight) * bytesPerSecond.getOrDefault(id, 0.0) + weight * measured);
          }
        });
    reports = now;
    sizes = largest;
    reportedMs = nowMs;
  }

  long reportedMs() {
    return reportedMs;
  }

  Set<Integer> reporters() {
    return reports.keySet();
  }

  DiskReport of(int broker) {
    return reports.getOrDefault(broker, DiskReport.NONE);
  }

  long bytes(TopicIdPartition id) {
    return sizes.getOrDefault(id, 0L);
  }

  long bytesPerSecond(TopicIdPartition id) {
    return Math.round(bytesPerSecond.getOrDefault(id, 0.0));
  }

  /** What a broker still has to copy of a partition. */
  long bytesLeft(TopicIdPartition id, int broker) {
    return bytes(id) - of(broker).bytes(id);
  }
}
