package milena.streams;

import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Declares the callbacks of a {@code PartitionAssignmentHandler}. They are called one at a time and
 * may block: the source emits nothing and the rebalance waits, for at most {@code
 * max.poll.interval.ms}. An exception fails the source.
 */
public interface RebalanceHandler {
  /**
   * Called before partitions are given up, while their offsets can still be committed. With an
   * eager assignor these are all partitions; with a cooperative one, those that move.
   */
  void onRevoke(Set<TopicPartition> revoked, RestrictedConsumer consumer);

  /** Called after each rebalance, before the source emits a record of these partitions. */
  void onAssign(Set<TopicPartition> assigned, RestrictedConsumer consumer);

  /**
   * Called when the group has removed the member. Other members may already read the partitions.
   */
  void onLost(Set<TopicPartition> lost, RestrictedConsumer consumer);

  /** Called when the source shuts down, before the last {@link #onRevoke}. */
  void onStop(Set<TopicPartition> current, RestrictedConsumer consumer);
}
