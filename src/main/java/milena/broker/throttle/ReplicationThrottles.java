package milena.broker.throttle;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import milena.common.config.BalancerConfig;
import milena.common.config.ThrottleConfig;
import milena.common.config.ThrottledReplicas;
import milena.metadata.BalancerState;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** Keeps a node's replication quotas in line with its current settings. */
public final class ReplicationThrottles {
  private final int brokerId;
  private final ReplicationThrottle leaders;
  private final ReplicationThrottle followers;
  private final ReplicationThrottle copies;
  private final ReplicationQuota moves;

  /**
   * Throttles no topics until the first {@link #change}.
   *
   * @param started the settings at the node's start; the windows can't change at run time
   * @param clockMs milliseconds of a monotonic clock
   */
  public ReplicationThrottles(int brokerId, ThrottleConfig started, LongSupplier clockMs) {
    this.brokerId = brokerId;
    this.leaders = new ReplicationThrottle(started.ofReplication(), clockMs);
    this.followers = new ReplicationThrottle(started.ofReplication(), clockMs);
    this.copies = new ReplicationThrottle(started.ofReplication(), clockMs);
    this.moves = new ReplicationQuota(started.ofMoves(), clockMs);
    moves.bound(started.moveBytesPerSecond());
  }

  /** Limits what this node's leaders send to followers. */
  public ReplicationThrottle leaders() {
    return leaders;
  }

  /** Limits what this node's followers fetch. */
  public ReplicationThrottle followers() {
    return followers;
  }

  /** Limits what this node fetches for the balancer's moves, apart from an operator's throttle. */
  public ReplicationThrottle copies() {
    return copies;
  }

  /** Limits the moves between this node's log directories, all together. */
  public ReplicationQuota moves() {
    return moves;
  }

  /** Applies the topics' settings in this image and the broker's settings. */
  public void change(ClusterImage image, ThrottleConfig config, BalancerConfig balancer) {
    leaders.change(config.leaderBytesPerSecond(), throttled(image, ThrottledReplicas.LEADERS));
    followers.change(
        config.followerBytesPerSecond(), throttled(image, ThrottledReplicas.FOLLOWERS));
    copies.change(BalancerState.of(image).bytesPerSecond(image, balancer), received(image));
    moves.bound(config.moveBytesPerSecond());
  }

  /** The partitions that the balancer moves to this broker. */
  private Map<Uuid, ThrottledReplicas> received(ClusterImage image) {
    Map<Uuid, ThrottledReplicas> received = new HashMap<>();
    BalancerState.of(image)
        .moves()
        .forEach(
            (id, move) -> {
              PartitionImage partition = image.partition(id);
              if (move.isOf(partition) && partition.reassignment().adding().contains(brokerId)) {
                received.merge(
                    id.topicId(),
                    new ThrottledReplicas(false, Set.of(id.partition())),
                    ThrottledReplicas::plus);
              }
            });
    return received;
  }

  private Map<Uuid, ThrottledReplicas> throttled(ClusterImage image, String side) {
    Map<Uuid, ThrottledReplicas> throttled = new HashMap<>();
    image
        .configs()
        .forEach(
            (resource, settings) -> {
              if (resource.type() == ConfigResource.Type.TOPIC && settings.containsKey(side)) {
                TopicImage topic = image.topic(resource.name());
                ThrottledReplicas replicas = ThrottledReplicas.of(settings, side, brokerId);
                if (topic != null && !replicas.isEmpty()) {
                  throttled.put(topic.id(), replicas);
                }
              }
            });
    return throttled;
  }
}
