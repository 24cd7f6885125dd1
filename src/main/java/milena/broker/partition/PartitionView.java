package milena.broker.partition;

import milena.common.TopicIdPartition;
import milena.log.LogView;
import milena.tier.SegmentChain;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds a replica's published state. The replica replaces this immutable value after each change,
 * and any thread reads it without sending a message.
 *
 * @param leading whether this replica leads the partition in {@code leaderEpoch}
 * @param leaderId the leader that this replica knows; -1 for none
 * @param highWatermark records below it are committed and visible to consumers
 * @param lastStableOffset records below it belong to no open transaction and are visible to
 *     read_committed consumers
 * @param stored the segments in remote storage, which only a leader knows
 * @param awaited whether a client waits for the followers: an acks=all producer, or a consumer that
 *     has all committed records
 * @param offline whether the replica or its directory has failed: requests get KAFKA_STORAGE_ERROR
 */
public record PartitionView(
    TopicIdPartition id,
    TopicPartition name,
    boolean leading,
    int leaderId,
    int leaderEpoch,
    int partitionEpoch,
    long highWatermark,
    long lastStableOffset,
    LogView log,
    SegmentChain stored,
    boolean awaited,
    boolean offline) {

  /** The same view without leadership; {@code offline} marks a failed replica. */
  PartitionView stepDown(boolean offline) {
    return new PartitionView(
        id,
        name,
        false,
        leaderId,
        leaderEpoch,
        partitionEpoch,
        highWatermark,
        lastStableOffset,
        log,
        SegmentChain.UNLISTED,
        false,
        offline);
  }
}
