package milena.broker.reconciler;

import java.util.HashMap;
import java.util.Map;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/**
 * Tracks which replica owns a partition's name, and with it the directory's name, and which one
 * waits for it. A topic may be created again under the same name while the old replica is still
 * closing its files.
 */
final class NameClaims {
  private final Map<TopicPartition, TopicIdPartition> holders = new HashMap<>();
  private final Map<TopicPartition, TopicIdPartition> waiting = new HashMap<>();

  /**
   * Takes the name. If another replica has it, returns false; this one then waits, instead of any
   * earlier one.
   */
  boolean take(TopicPartition name, TopicIdPartition id) {
    TopicIdPartition holder = holders.putIfAbsent(name, id);
    if (holder != null && !holder.equals(id)) {
      waiting.put(name, id);
      return false;
    }
    return true;
  }

  /** Releases the name and returns the replica that waited for it, or null. */
  TopicIdPartition release(TopicPartition name, TopicIdPartition id) {
    holders.remove(name, id);
    return waiting.remove(name);
  }
}
