package milena.streams.core;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;

/**
 * Remembers a source's topics beyond its assignments, since a group revokes the partitions of a
 * deleted topic like any others.
 */
public final class ReadTopics {
  private final Map<String, Set<Uuid>> idsByName = new HashMap<>();
  private final Map<String, Uuid> unfinished = new HashMap<>();

  /** Ignores an unknown id. */
  public void add(String name, Uuid id) {
    if (!id.equals(Uuid.ZERO_UUID)) {
      idsByName.computeIfAbsent(name, any -> new HashSet<>()).add(id);
    }
  }

  /** Whether the source has read only other topics of this name. */
  public boolean isSuccessor(String name, Uuid id) {
    return !id.equals(Uuid.ZERO_UUID) && !idsByName.getOrDefault(name, Set.of(id)).contains(id);
  }

  /** A partition of this topic was revoked before its end offset. */
  public void onUnfinished(String name, Uuid id) {
    if (!id.equals(Uuid.ZERO_UUID)) {
      unfinished.putIfAbsent(name, id);
    }
  }

  public Set<String> unfinished() {
    return Set.copyOf(unfinished.keySet());
  }

  /**
   * @param names {@link #unfinished} topics
   * @param ids of those that exist now
   * @throws KafkaException if no other member can finish one of them
   */
  public void requireUnfinishedIn(Set<String> names, Map<String, Uuid> ids) {
    for (String name : names) {
      if (!unfinished.get(name).equals(ids.get(name))) {
        throw deletedBeforeEnd(name);
      }
    }
  }

  static KafkaException deletedBeforeEnd(String name) {
    return new KafkaException(
        "The topic " + name + " was deleted before the source reached its end offsets");
  }
}
