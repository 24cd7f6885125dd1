package milena.streams.engine;

import java.util.function.Function;
import milena.streams.ConsumerMessage.CommittableMessage;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.core.Position;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Converts a record to the source's element.
 *
 * @param <M> type of the element
 */
public interface Emission<K, V, M> {
  /**
   * @param feed the record's partition
   * @param keeper commits the record's offset
   */
  M of(ConsumerRecord<K, V> record, PartitionFeed feed, OffsetKeeper keeper);

  /** Whether the elements can be committed. */
  default boolean commits() {
    return true;
  }

  static <K, V> Emission<K, V, ConsumerRecord<K, V>> plain() {
    return new Emission<>() {
      @Override
      public ConsumerRecord<K, V> of(
          ConsumerRecord<K, V> record, PartitionFeed feed, OffsetKeeper keeper) {
        return record;
      }

      @Override
      public boolean commits() {
        return false;
      }
    };
  }

  /**
   * Emits records with their offsets.
   *
   * @param metadata to be committed with the offset
   */
  static <K, V> Emission<K, V, CommittableMessage<K, V>> committable(
      Function<ConsumerRecord<K, V>, String> metadata) {
    return (record, feed, keeper) -> {
      Position next =
          new Position(
              feed.partition(),
              feed.reading(),
              record.offset() + 1,
              record.leaderEpoch().orElse(-1),
              metadata.apply(record));
      return new CommittableMessage<>(record, new CommittableOffset(feed.key(), next, keeper));
    };
  }
}
