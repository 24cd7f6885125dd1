package milena.streams.core;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Tracks the topics to which a source's end offsets belong. A group revokes the partitions of a
 * deleted topic like any others, so an empty assignment doesn't show that they were read.
 */
public final class JobTopics {
  private final Map<String, Uuid> ids = new HashMap<>();
  private final Set<TopicPartition> unfinished = new HashSet<>();

  /** Adds a partition that has records. Brokers before Kafka 2.8 have no topic ids to compare. */
  public void add(TopicPartition partition, Uuid topicId) {
    if (!topicId.equals(Uuid.ZERO_UUID)) {
      ids.put(partition.topic(), topicId);
      unfinished.add(partition);
    }
  }

  /** The topic's id when the source started; {@link Uuid#ZERO_UUID} if it doesn't matter. */
  public Uuid idOf(String topic) {
    return ids.getOrDefault(topic, Uuid.ZERO_UUID);
  }

  public void onFinished(TopicPartition partition) {
    unfinished.remove(partition);
  }

  /** The topics with partitions that this source has left to other members. */
  public Set<String> unfinished() {
    return unfinished.stream().map(TopicPartition::topic).collect(Collectors.toSet());
  }

  /**
   * @param current the ids of those topics that exist now
   * @throws KafkaException if one of these topics was deleted
   */
  public void require(Set<String> topics, Map<String, Uuid> current) {
    for (String topic : topics) {
      if (!idOf(topic).equals(current.get(topic))) {
        throw deletedBeforeEnd(topic);
      }
    }
  }

  public static KafkaException deletedBeforeEnd(String topic) {
    return new KafkaException(
        "The topic " + topic + " was deleted before the source reached its end offsets");
  }
}
