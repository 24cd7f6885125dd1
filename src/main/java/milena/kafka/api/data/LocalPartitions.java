package milena.kafka.api.data;

import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.PartitionView;
import milena.common.TopicIdPartition;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.PartitionImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds this node's replicas of the partitions that requests name.
 *
 * @param images the cluster's metadata
 * @param registry this node's replicas
 * @param readers measures some of the consumers that read them
 * @param producers counts the clients that write them
 * @param followers tells which brokers have stopped replicating them
 */
public record LocalPartitions(
    ImageSource images,
    PartitionRegistry registry,
    ConsumerMeters readers,
    RecentProducers producers,
    FollowerFetchTimes followers) {
  /**
   * Limits the wait for the leader's own work, such as an fsync. As in Kafka, a request's timeout
   * limits only the wait for other replicas.
   */
  static final int LEADER_TIMEOUT_MS = 30_000;

  public LocalPartitions(ImageSource images, PartitionRegistry registry) {
    this(
        images,
        registry,
        new ConsumerMeters(),
        new RecentProducers(),
        new FollowerFetchTimes(id -> false, System::nanoTime));
  }

  public ClusterImage image() {
    return images.current();
  }

  /** This node's replica, or null: see {@link #whyMissing}. */
  public PartitionHandle find(TopicImage topic, int partition) {
    return topic == null || partition < 0
        ? null
        : registry.find(new TopicIdPartition(topic.id(), partition));
  }

  /** Whether this leader has lost the controller and an in-sync follower, as a replaced one has. */
  boolean seemsReplaced(PartitionHandle leader) {
    PartitionImage partition = leader.mayHaveSuccessor() ? image().partition(leader.id()) : null;
    return partition != null && partition.isr().stream().anyMatch(followers::mayHaveTakenOver);
  }

  /** The error if {@link #find} returns null. */
  public static Errors whyMissing(TopicImage topic, Uuid requestedId, int partition) {
    if (topic == null) {
      return requestedId.equals(Uuid.ZERO_UUID)
          ? Errors.UNKNOWN_TOPIC_OR_PARTITION
          : Errors.UNKNOWN_TOPIC_ID;
    }
    return topic.partition(partition) == null
        ? Errors.UNKNOWN_TOPIC_OR_PARTITION
        : Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /**
   * Whether this replica leads in the leader epoch that the client knows (KIP-320); -1 matches any
   * epoch.
   */
  public static Errors checkLeader(PartitionHandle handle, PartitionView view, int clientEpoch) {
    Errors error = checkReplica(handle, view, clientEpoch);
    return error != Errors.NONE || view.leading() ? error : Errors.NOT_LEADER_OR_FOLLOWER;
  }

  /** The same check for requests that followers serve as well (KIP-392). */
  static Errors checkReplica(PartitionHandle handle, PartitionView view, int clientEpoch) {
    if (handle.isOffline()) {
      return Errors.KAFKA_STORAGE_ERROR;
    }
    if (clientEpoch != -1 && clientEpoch < view.leaderEpoch()) {
      return Errors.FENCED_LEADER_EPOCH;
    }
    return clientEpoch > view.leaderEpoch() ? Errors.UNKNOWN_LEADER_EPOCH : Errors.NONE;
  }
}
