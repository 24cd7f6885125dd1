package milena.group.offsets;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;

/** Holds the offsets committed in open transactions, by producer id. */
final class PendingOffsets {
  private final Map<Long, Map<TopicPartition, PlacedOffset>> byProducer = new HashMap<>();

  boolean isEmpty() {
    return byProducer.isEmpty();
  }

  Set<Long> producers() {
    return Set.copyOf(byProducer.keySet());
  }

  /** Whether any open transaction has an offset of the partition. */
  boolean contains(TopicPartition at) {
    return byProducer.values().stream().anyMatch(offsets -> offsets.containsKey(at));
  }

  void forEach(BiConsumer<TopicPartition, PlacedOffset> action) {
    byProducer.values().forEach(offsets -> offsets.forEach(action));
  }

  void copyTo(PendingOffsets other) {
    byProducer.forEach((id, offsets) -> other.byProducer.put(id, new HashMap<>(offsets)));
  }

  void add(long producerId, TopicPartition at, PlacedOffset offset) {
    byProducer.computeIfAbsent(producerId, id -> new HashMap<>()).put(at, offset);
  }

  /** Drops the partition's offsets of all transactions. */
  void remove(TopicPartition at) {
    byProducer.values().removeIf(offsets -> offsets.remove(at) != null && offsets.isEmpty());
  }

  /** Removes and returns the offsets of the producer's transaction, which has ended. */
  Map<TopicPartition, PlacedOffset> end(long producerId) {
    Map<TopicPartition, PlacedOffset> ended = byProducer.remove(producerId);
    return ended == null ? Map.of() : ended;
  }
}
