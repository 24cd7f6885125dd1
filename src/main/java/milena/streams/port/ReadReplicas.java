package milena.streams.port;

import java.util.HashMap;
import java.util.Map;
import milena.common.TopicIdPartition;

/** Remembers the followers that leaders have chosen for this client to fetch from (KIP-392). */
final class ReadReplicas {
  /**
   * How long fetches omit the rack after a follower has failed. Otherwise the leader would return
   * no records, and choose the same follower again.
   */
  static final int BACKOFF_MS = 10_000;

  private record Choice(int follower, int leaderEpoch, long chosenMs) {}

  private final Map<TopicIdPartition, Choice> choices = new HashMap<>();
  private final String rack;
  private final long maxAgeMs;
  private long backoffUntilMs;
  private long purgedMs;

  /**
   * @param maxAgeMs after this time, the leader chooses again
   */
  ReadReplicas(String rack, long maxAgeMs) {
    this.rack = rack;
    // A choice that expired before its first fetch would stop the partition.
    this.maxAgeMs = Math.max(maxAgeMs, 1_000);
  }

  /** The rack for the next fetch. */
  String rack(long nowMs) {
    return nowMs < backoffUntilMs ? "" : rack;
  }

  void prefer(TopicIdPartition partition, int follower, int leaderEpoch, long nowMs) {
    if (nowMs - purgedMs > maxAgeMs) {
      purgedMs = nowMs;
      choices.values().removeIf(choice -> isExpired(choice, nowMs));
    }
    choices.put(partition, new Choice(follower, leaderEpoch, nowMs));
  }

  /** The broker to fetch from. */
  int select(TopicIdPartition partition, int leader, int leaderEpoch, long nowMs) {
    Choice choice = choices.get(partition);
    return choice == null || choice.leaderEpoch() != leaderEpoch || isExpired(choice, nowMs)
        ? leader
        : choice.follower();
  }

  private boolean isExpired(Choice choice, long nowMs) {
    return nowMs - choice.chosenMs() > maxAgeMs;
  }

  /** Returns the partition to its leader. */
  void failed(TopicIdPartition partition, long nowMs) {
    choices.remove(partition);
    backoffUntilMs = nowMs + BACKOFF_MS;
  }
}
