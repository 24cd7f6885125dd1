package milena.balancer.core;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;

/** Remembers since when brokers are down, and when one last started or stopped. */
final class BrokerWatch {
  private final Map<Integer, Long> downSinceMs = new HashMap<>();

  /** The epochs of the active brokers; null before the first image. */
  private Map<Integer, Long> epochs;

  /** Those that still have replicas. An operator has given them up, so they are down for ever. */
  private Set<Integer> unregistered = Set.of();

  private long changedMs;

  void observe(ClusterImage image, long nowMs) {
    Map<Integer, Long> active = new HashMap<>();
    for (BrokerImage broker : image.brokers().values()) {
      if (broker.active()) {
        active.put(broker.id(), broker.epoch());
      } else {
        downSinceMs.putIfAbsent(broker.id(), nowMs);
      }
    }
    downSinceMs.keySet().removeIf(id -> active.containsKey(id) || !image.brokers().containsKey(id));
    unregistered = new TreeSet<>();
    image
        .totals()
        .replicas()
        .forEach(
            (id, count) -> {
              if (count > 0 && !image.brokers().containsKey(id)) {
                unregistered.add(id);
              }
            });
    changedMs = active.equals(epochs) ? changedMs : nowMs;
    epochs = active;
  }

  Set<Integer> active() {
    return epochs.keySet();
  }

  Set<Integer> downSince(long latestMs) {
    Set<Integer> down = new TreeSet<>(unregistered);
    downSinceMs.keySet().stream().filter(id -> downSinceMs.get(id) <= latestMs).forEach(down::add);
    return down;
  }

  long changedMs() {
    return changedMs;
  }
}
