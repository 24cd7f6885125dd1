package milena.streams.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.utils.Utils;

/**
 * Holds a sink's batches for one topic, and chooses each record's partition. It is owned by its
 * stage.
 */
final class TopicBatches {
  private final List<PartitionBatches> partitions = new ArrayList<>();
  private final IntFunction<PartitionBatches> opening;
  private Topic topic;
  private int stuckTo;
  private int stuckSince;

  TopicBatches(Topic topic, IntFunction<PartitionBatches> opening) {
    this.opening = opening;
    renewed(topic);
    stick();
  }

  Topic topic() {
    return topic;
  }

  /** Updates the partitions and leaders. */
  void renewed(Topic now) {
    topic = now;
    while (partitions.size() < now.partitions()) {
      partitions.add(opening.apply(partitions.size()));
    }
  }

  /**
   * Chooses the partition: the record's own, or by its key as Kafka's clients do. Records without a
   * key use one partition until its batch is closed, then another.
   *
   * @throws KafkaException when the partition doesn't exist
   */
  PartitionBatches of(Integer partition, byte[] key) {
    int count = topic.partitions();
    if (partition != null) {
      if (partition < 0 || partition >= count) {
        throw new KafkaException(
            "%s has partitions 0 to %d, not %d".formatted(topic.name(), count - 1, partition));
      }
      return partitions.get(partition);
    }
    if (key != null) {
      return partitions.get(Utils.toPositive(Utils.murmur2(key)) % count);
    }
    if (count > 1 && partitions.get(stuckTo).closedBatches() != stuckSince) {
      stick();
    }
    return partitions.get(stuckTo);
  }

  /** Drops the open batches. */
  void abandon() {
    partitions.forEach(PartitionBatches::abandon);
  }

  private void stick() {
    stuckTo = ThreadLocalRandom.current().nextInt(topic.partitions());
    stuckSince = partitions.get(stuckTo).closedBatches();
  }
}
