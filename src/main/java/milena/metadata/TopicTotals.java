package milena.metadata;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.internals.Topic;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Holds the cluster-wide counts that topic creation needs. The image keeps it up to date, so that a
 * request doesn't look at every partition. Immutable; a count of zero has no entry.
 *
 * @param replicas by broker, as they will be when the moves in progress have ended
 * @param leaders how many of them are preferred leaders
 * @param unifiedNames the topics with dots or underscores, by the name that metrics give them
 */
public record TopicTotals(
    PMap<Integer, Integer> replicas,
    PMap<Integer, Integer> leaders,
    PMap<String, Integer> unifiedNames) {

  static final TopicTotals EMPTY =
      new TopicTotals(HashTreePMap.empty(), HashTreePMap.empty(), HashTreePMap.empty());

  /** Adds a topic with the sign 1, and takes it out with -1. */
  TopicTotals plus(TopicImage topic, int sign) {
    PMap<String, Integer> names =
        Topic.hasCollisionChars(topic.name())
            ? sum(unifiedNames, Map.of(Topic.unifyCollisionChars(topic.name()), sign))
            : unifiedNames;
    return new TopicTotals(replicas, leaders, names).plus(topic.partitions(), sign);
  }

  /** Adds partitions with the sign 1, and takes them out with -1. */
  TopicTotals plus(List<PartitionImage> partitions, int sign) {
    Map<Integer, Integer> held = new HashMap<>();
    Map<Integer, Integer> led = new HashMap<>();
    for (PartitionImage partition : partitions) {
      List<Integer> brokers = partition.replicasWanted();
      brokers.forEach(broker -> held.merge(broker, sign, Integer::sum));
      if (!brokers.isEmpty()) {
        led.merge(brokers.get(0), sign, Integer::sum);
      }
    }
    return new TopicTotals(sum(replicas, held), sum(leaders, led), unifiedNames);
  }

  TopicTotals changed(PartitionImage old, PartitionImage now) {
    return old.replicasWanted().equals(now.replicasWanted())
        ? this
        : plus(List.of(old), -1).plus(List.of(now), 1);
  }

  private static <K> PMap<K, Integer> sum(PMap<K, Integer> counts, Map<K, Integer> more) {
    PMap<K, Integer> all = counts;
    for (Map.Entry<K, Integer> each : more.entrySet()) {
      int count = all.getOrDefault(each.getKey(), 0) + each.getValue();
      all = count == 0 ? all.minus(each.getKey()) : all.plus(each.getKey(), count);
    }
    return all;
  }
}
