package milena.streams;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;

/**
 * Gives a {@code PartitionAssignmentHandler} access to its source during a callback. The methods
 * are those of Kafka's consumer. They block, and throw Kafka's {@code TimeoutException} after the
 * settings' {@code partition-handler-warning}.
 */
public interface RestrictedConsumer {
  /** The partitions that the source has now. */
  Set<TopicPartition> assignment();

  /** The log start offsets. */
  Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions);

  /** The high watermarks; with {@code read_committed}, the last stable offsets. */
  Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions);

  /** The first record with at least each timestamp; null for a partition without one. */
  Map<TopicPartition, OffsetAndTimestamp> offsetsForTimes(Map<TopicPartition, Long> timestampsMs);

  /** Commits offsets of assigned partitions. */
  void commitSync(Map<TopicPartition, OffsetAndMetadata> offsets);

  /** The committed offsets; null for a partition without one. */
  Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions);

  /** The committed offset, or null. */
  default OffsetAndMetadata committed(TopicPartition partition) {
    return committed(Set.of(partition)).get(partition);
  }

  /** The offset of the next record that the source will emit. */
  long position(TopicPartition partition);

  /** Makes the source continue at this offset. */
  void seek(TopicPartition partition, long offset);

  /** Seeks in these partitions, or in all assigned ones if the collection is empty. */
  void seekToBeginning(Collection<TopicPartition> partitions);

  /** Seeks in these partitions, or in all assigned ones if the collection is empty. */
  void seekToEnd(Collection<TopicPartition> partitions);
}
