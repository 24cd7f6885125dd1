package milena.broker.reconciler;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import milena.common.TopicIdPartition;

/**
 * Limits how many replicas start at the same time. Cluster sharding buffers a limited number of
 * messages for replicas that have not started, and drops the rest silently.
 */
final class OpeningQueue {
  private final int limit;
  private final Consumer<TopicIdPartition> start;
  private final Set<TopicIdPartition> waiting = new LinkedHashSet<>();
  private final Set<TopicIdPartition> opening = new HashSet<>();

  /**
   * @param limit how many replicas may be starting at once
   * @param start starts a replica
   */
  OpeningQueue(int limit, Consumer<TopicIdPartition> start) {
    this.limit = limit;
    this.start = start;
  }

  void add(TopicIdPartition id) {
    waiting.add(id);
    startNext();
  }

  /** The replica has started or stopped. */
  void done(TopicIdPartition id) {
    waiting.remove(id);
    if (opening.remove(id)) {
      startNext();
    }
  }

  /** Whether the replica has not been started yet. */
  boolean isWaiting(TopicIdPartition id) {
    return waiting.contains(id);
  }

  /** Starts no more replicas. */
  void close() {
    waiting.clear();
  }

  private void startNext() {
    while (opening.size() < limit && !waiting.isEmpty()) {
      TopicIdPartition next = waiting.iterator().next();
      waiting.remove(next);
      opening.add(next);
      start.accept(next);
    }
  }
}
