package milena.kafka.api;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds the names that occur more than once in a request. */
public final class Duplicates {
  private Duplicates() {}

  /** The keys that several items have. */
  public static <T, K> Set<K> in(Collection<T> items, Function<T, K> key) {
    Set<K> seen = new HashSet<>();
    return items.stream().map(key).filter(each -> !seen.add(each)).collect(Collectors.toSet());
  }
}
