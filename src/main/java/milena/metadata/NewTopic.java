package milena.metadata;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Carries a request to create a topic.
 *
 * @param partitions -1 for the cluster's default or with assignments
 * @param replicationFactor -1 for the cluster's default or with assignments
 * @param assignments the replicas, if the client chose them
 * @param configs the topic's own settings; values may be null if a client sent them so
 */
public record NewTopic(
    String name,
    int partitions,
    short replicationFactor,
    List<Assignment> assignments,
    Map<String, String> configs) {

  public NewTopic {
    assignments = List.copyOf(assignments);
    configs = Collections.unmodifiableMap(new LinkedHashMap<>(configs));
  }

  /** The brokers of one partition, the preferred leader first. */
  public record Assignment(int partition, List<Integer> brokers) {
    public Assignment {
      brokers = List.copyOf(brokers);
    }
  }
}
