package milena.metadata;

import java.util.List;
import java.util.Optional;

/**
 * Carries a request to add partitions to a topic.
 *
 * @param count the new total
 * @param assignments the brokers of each added partition, if the client chose them
 */
public record NewPartitions(String topic, int count, Optional<List<List<Integer>>> assignments) {

  public NewPartitions {
    assignments = assignments.map(lists -> lists.stream().map(List::copyOf).toList());
  }
}
