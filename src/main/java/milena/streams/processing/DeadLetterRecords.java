package milena.streams.processing;

import java.nio.charset.StandardCharsets;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;

/** Builds dead-letter records, with the headers that brokers use for share groups (KIP-1191). */
final class DeadLetterRecords {
  private static final int REASON_CHARS_MAX = 1_000;

  private DeadLetterRecords() {}

  /** The record gets a new timestamp, or retention might delete it at once. */
  static ProducerRecord<byte[], byte[]> of(
      String topic,
      ConsumerRecord<byte[], byte[]> original,
      String groupId,
      int attempts,
      Throwable failure) {
    Headers headers = new RecordHeaders(original.headers().toArray());
    add(headers, "topic", original.topic());
    add(headers, "partition", original.partition());
    add(headers, "offset", original.offset());
    add(headers, "group", groupId);
    add(headers, "delivery.count", attempts);
    add(headers, "message", reason(failure));
    return new ProducerRecord<>(topic, null, original.key(), original.value(), headers);
  }

  private static void add(Headers headers, String name, Object value) {
    headers.add("__dlq.errors." + name, value.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** The length limit also ends a cycle of causes. */
  private static String reason(Throwable failure) {
    StringBuilder text = new StringBuilder().append(failure);
    for (Throwable cause = failure.getCause();
        cause != null && text.length() < REASON_CHARS_MAX;
        cause = cause.getCause()) {
      text.append("; caused by ").append(cause);
    }
    return text.substring(0, Math.min(text.length(), REASON_CHARS_MAX));
  }
}
