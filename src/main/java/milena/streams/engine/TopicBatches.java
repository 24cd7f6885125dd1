package milena.streams.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.utils.Utils;

/**
 * Holds a sink's batches for one topic, and chooses each record's partition. It is owned by the
 * sink's actor.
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
  }

  Topic topic() {
    return topic;
  }

  /** Updates the partitions and leaders. A recreated topic may have fewer partitions. */
  void renewed(Topic now) {
    boolean isNew = topic == null || !topic.id().equals(now.id());
    topic = now;
    while (partitions.size() < now.partitions()) {
      partitions.add(opening.apply(partitions.size()));
    }
    if (isNew) {
      partitions.forEach(each -> each.window().sendNextAlone());
    }
    if (isNew || stuckTo >= now.partitions()) {
      stick();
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

  /** Chooses a random partition, among those with a leader if there are any. */
  private void stick() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    stuckTo = random.nextInt(topic.partitions());
    if (topic.leader(stuckTo) < 0) {
      int[] led =
          IntStream.range(0, topic.partitions()).filter(p -> topic.leader(p) >= 0).toArray();
      stuckTo = led.length == 0 ? stuckTo : led[random.nextInt(led.length)];
    }
    stuckSince = partitions.get(stuckTo).closedBatches();
  }
}
