package milena.common;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Identifies a partition by its topic's id and its index. A later topic of the same name has
 * another id.
 */
public record TopicIdPartition(Uuid topicId, int partition) {

  public TopicIdPartition {
    Objects.requireNonNull(topicId, "topicId");
    if (partition < 0) {
      throw new IllegalArgumentException("A partition index is never negative: " + partition);
    }
  }

  /** The indexes of these partitions by their topics, all in order. */
  public static SortedMap<Uuid, List<Integer>> byTopic(Collection<TopicIdPartition> partitions) {
    SortedMap<Uuid, List<Integer>> topics = new TreeMap<>();
    for (TopicIdPartition each : partitions) {
      topics.computeIfAbsent(each.topicId, id -> new ArrayList<>()).add(each.partition);
    }
    topics.values().forEach(indexes -> indexes.sort(null));
    return topics;
  }

  @Override
  public String toString() {
    return topicId + "-" + partition;
  }
}
