package milena.metadata;

import java.util.List;
import java.util.Optional;

/**
 * Carries a request to move a partition to other brokers.
 *
 * @param brokers the preferred leader first; empty cancels the current reassignment
 */
public record NewReplicas(String topic, int partition, Optional<List<Integer>> brokers) {
  public NewReplicas {
    brokers = brokers.map(List::copyOf);
  }
}
