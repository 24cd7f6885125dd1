package milena.broker.throttle;

import java.util.Map;
import java.util.function.LongSupplier;
import milena.common.TopicIdPartition;
import milena.common.config.ThrottleConfig.Windows;
import milena.common.config.ThrottledReplicas;
import org.apache.kafka.common.Uuid;

/**
 * Throttles replication on a node's leader side or follower side (KIP-73). All bytes of throttled
 * replicas count; only replicas that are not in sync are held back. It is thread-safe.
 */
public final class ReplicationThrottle {
  private final ReplicationQuota limit;
  private volatile Map<Uuid, ThrottledReplicas> replicas = Map.of();

  ReplicationThrottle(Windows windows, LongSupplier clockMs) {
    this.limit = new ReplicationQuota(windows, clockMs);
  }

  void change(long bytesPerSecond, Map<Uuid, ThrottledReplicas> throttled) {
    limit.bound(bytesPerSecond);
    replicas = Map.copyOf(throttled);
  }

  public boolean covers(TopicIdPartition id) {
    ThrottledReplicas ofTopic = replicas.get(id.topicId());
    return ofTopic != null && ofTopic.contains(id.partition());
  }

  /** Counts replicated bytes of throttled replicas. */
  public void moved(long bytes) {
    limit.moved(bytes);
  }

  /** How long a replica that is not in sync must wait, in ms; 0 for no wait, one second at most. */
  public long waitMs() {
    return replicas.isEmpty() ? 0 : limit.waitMs();
  }
}
