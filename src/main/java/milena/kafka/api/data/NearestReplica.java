package milena.kafka.api.data;

import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import milena.broker.partition.PartitionView;
import milena.common.TopicIdPartition;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.PartitionImage;

/**
 * Chooses a replica in the consumer's rack, as Kafka's {@code RackAwareReplicaSelector} does
 * (KIP-392).
 *
 * <p>Only in-sync replicas that still have the wanted record are chosen. Another would send the
 * consumer back to the leader, which would choose it again.
 */
final class NearestReplica {
  private NearestReplica() {}

  /**
   * The follower to read from. Empty if the leader is in the rack, or no follower there is
   * reachable through this listener.
   */
  static OptionalInt of(
      ClusterImage image,
      TopicIdPartition id,
      String rack,
      String listener,
      IntPredicate hasRecord) {
    PartitionImage partition = image.partition(id);
    if (partition == null || isIn(image.brokers().get(partition.leader()), rack)) {
      return OptionalInt.empty();
    }
    return followers(image, id, listener, hasRecord)
        .filter(broker -> isIn(broker, rack))
        .mapToInt(BrokerImage::id)
        .findFirst();
  }

  /** The followers that can serve a consumer of this listener, in any rack. */
  static Stream<BrokerImage> followers(
      ClusterImage image, TopicIdPartition id, String listener, IntPredicate hasRecord) {
    PartitionImage partition = image.partition(id);
    if (partition == null) {
      return Stream.empty();
    }
    return partition.isr().stream()
        .filter(replica -> replica != partition.leader() && hasRecord.test(replica))
        .map(image.brokers()::get)
        .filter(each -> each != null && each.active() && each.listeners().containsKey(listener));
  }

  /**
   * Whether followers may have left this record to remote storage, from which only the leader
   * reads. That can be any record while the leader doesn't know where the remote part ends.
   */
  static boolean mayLack(PartitionView leader, long offset) {
    long tieredEnd = leader.stored().tieredEnd();
    long localStart = leader.log().localStartOffset();
    return offset < tieredEnd
        || localStart > leader.log().logStartOffset() && localStart > tieredEnd;
  }

  private static boolean isIn(BrokerImage broker, String rack) {
    return broker != null && broker.rack().filter(rack::equals).isPresent();
  }
}
