package milena.metadata.recovery;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Derives sets of broker ids from others. */
final class BrokerSets {
  private BrokerSets() {}

  static Set<Integer> plus(Collection<Integer> brokers, int added) {
    return plus(brokers, List.of(added));
  }

  static Set<Integer> plus(Collection<Integer> brokers, Collection<Integer> added) {
    Set<Integer> all = new HashSet<>(brokers);
    all.addAll(added);
    return all;
  }

  static Set<Integer> minus(Collection<Integer> brokers, int removed) {
    return minus(brokers, List.of(removed));
  }

  static Set<Integer> minus(Collection<Integer> brokers, Collection<Integer> removed) {
    Set<Integer> rest = new HashSet<>(brokers);
    rest.removeAll(removed);
    return rest;
  }
}
