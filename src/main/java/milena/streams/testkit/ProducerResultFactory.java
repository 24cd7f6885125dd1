package milena.streams.testkit;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import milena.streams.ProducerMessage.Message;
import milena.streams.ProducerMessage.MultiMessage;
import milena.streams.ProducerMessage.MultiResult;
import milena.streams.ProducerMessage.MultiResultPart;
import milena.streams.ProducerMessage.PassThroughResult;
import milena.streams.ProducerMessage.Result;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Creates the results of producer flows, with the placeholder values of Alpakka Kafka's testkit.
 */
public final class ProducerResultFactory {
  private static final long TIMESTAMP_MS = 12_345;
  private static final int SERIALIZED_BYTES = 2;

  private ProducerResultFactory() {}

  /** Metadata without an offset. The partition and the timestamp are the record's, or 0. */
  public static RecordMetadata recordMetadata(ProducerRecord<?, ?> record) {
    return metadata(
        new TopicPartition(record.topic(), Objects.requireNonNullElse(record.partition(), 0)),
        -1,
        Objects.requireNonNullElse(record.timestamp(), 0L));
  }

  /** The metadata of a record that was written at this offset. */
  public static RecordMetadata recordMetadata(String topic, int partition, long offset) {
    return metadata(new TopicPartition(topic, partition), offset, TIMESTAMP_MS);
  }

  private static RecordMetadata metadata(TopicPartition partition, long offset, long timestampMs) {
    return new RecordMetadata(
        partition, offset, 0, timestampMs, SERIALIZED_BYTES, SERIALIZED_BYTES);
  }

  /** The result of a message, without an offset. */
  public static <K, V, P> Result<K, V, P> result(Message<K, V, P> message) {
    return result(recordMetadata(message.record()), message);
  }

  /** The result of a message, with this metadata. */
  public static <K, V, P> Result<K, V, P> result(
      RecordMetadata metadata, Message<K, V, P> message) {
    return new Result<>(metadata, message);
  }

  /** The result of one record of a multi-message. */
  public static <K, V> MultiResultPart<K, V> multiResultPart(
      RecordMetadata metadata, ProducerRecord<K, V> record) {
    return new MultiResultPart<>(metadata, record);
  }

  /** The result of a multi-message, from those of its records. */
  public static <K, V, P> MultiResult<K, V, P> multiResult(
      Collection<MultiResultPart<K, V>> parts, P passThrough) {
    return new MultiResult<>(List.copyOf(parts), passThrough);
  }

  /** The result of a multi-message, without offsets. */
  public static <K, V, P> MultiResult<K, V, P> multiResult(MultiMessage<K, V, P> message) {
    return multiResult(
        message.records().stream()
            .map(record -> multiResultPart(recordMetadata(record), record))
            .toList(),
        message.passThrough());
  }

  /** The result of an envelope without a record. */
  public static <K, V, P> PassThroughResult<K, V, P> passThroughResult(P passThrough) {
    return new PassThroughResult<>(passThrough);
  }
}
