package milena.streams.processing;

import java.nio.ByteBuffer;
import milena.streams.core.LockedDeserializer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordDeserializationException;
import org.apache.kafka.common.errors.RecordDeserializationException.DeserializationExceptionOrigin;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;

/**
 * Deserializes copies of a record's bytes and headers. Deserializers and steps may change the
 * copies, and a retry or a dead-letter record needs the originals.
 */
public record RecordDeserializer<K, V>(Deserializer<K> keys, Deserializer<V> values) {
  /** The flows of several partitions may have got the same instances. */
  public RecordDeserializer {
    keys = LockedDeserializer.of(keys, keys);
    values = LockedDeserializer.of(values, values);
  }

  public ConsumerRecord<K, V> deserialize(ConsumerRecord<byte[], byte[]> raw) {
    Headers headers = new RecordHeaders(raw.headers().toArray());
    return new ConsumerRecord<>(
        raw.topic(),
        raw.partition(),
        raw.offset(),
        raw.timestamp(),
        raw.timestampType(),
        raw.serializedKeySize(),
        raw.serializedValueSize(),
        part(DeserializationExceptionOrigin.KEY, keys, raw.key(), raw, headers),
        part(DeserializationExceptionOrigin.VALUE, values, raw.value(), raw, headers),
        headers,
        raw.leaderEpoch(),
        raw.deliveryCount());
  }

  private static <T> T part(
      DeserializationExceptionOrigin origin,
      Deserializer<T> deserializer,
      byte[] bytes,
      ConsumerRecord<byte[], byte[]> raw,
      Headers headers) {
    try {
      return bytes == null ? null : deserializer.deserialize(raw.topic(), headers, bytes.clone());
    } catch (Exception e) { // Scala and Kotlin throw checked exceptions, too
      TopicPartition partition = new TopicPartition(raw.topic(), raw.partition());
      throw new RecordDeserializationException(
          origin,
          partition,
          raw.offset(),
          raw.timestamp(),
          raw.timestampType(),
          raw.key() == null ? null : ByteBuffer.wrap(raw.key()),
          raw.value() == null ? null : ByteBuffer.wrap(raw.value()),
          raw.headers(),
          "The %s at offset %d of %s can't be deserialized"
              .formatted(origin, raw.offset(), partition),
          e);
    }
  }
}
