package milena.cli.client.groups;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import milena.share.deadletter.DeadLetterBatch;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/**
 * Represents a record of a dead-letter topic (KIP-1191).
 *
 * @param source with {@code sourceOffset}, the place of the record that the group gave up
 */
record DeadLetter(ConsumerRecord<byte[], byte[]> letter, TopicPartition source, long sourceOffset) {
  private static final String PREFIX = "__dlq.errors.";
  private static final List<String> NAMES =
      List.of("topic", "partition", "offset", "group", "delivery.count", "message");

  /** Several groups may share a dead-letter topic. */
  static boolean isOf(String group, ConsumerRecord<?, ?> letter) {
    return group.equals(header(letter, "group"));
  }

  /** Empty if the headers name no record. */
  static Optional<DeadLetter> read(ConsumerRecord<byte[], byte[]> letter) {
    try {
      String topic = header(letter, "topic");
      int partition = Integer.parseInt(header(letter, "partition"));
      long offset = Long.parseLong(header(letter, "offset"));
      return topic == null || partition < 0 || offset < 0
          ? Optional.empty()
          : Optional.of(new DeadLetter(letter, new TopicPartition(topic, partition), offset));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  private static String header(ConsumerRecord<?, ?> letter, String name) {
    Header last = letter.headers().lastHeader(PREFIX + name);
    return last == null || last.value() == null
        ? null
        : new String(last.value(), StandardCharsets.UTF_8);
  }

  /** Equal for the dead letters that two leaders have written about one record. */
  List<Object> identity() {
    return List.of(
        source, sourceOffset, Arrays.hashCode(letter.key()), Arrays.hashCode(letter.value()));
  }

  /** Whether the broker has noted that the record's transaction was not committed at the time. */
  boolean isCopyUncommitted() {
    return letter.headers().lastHeader(DeadLetterBatch.UNCOMMITTED_HEADER) != null;
  }

  boolean hasCopy() {
    return letter.key() != null || letter.value() != null;
  }

  /** False if the copy shows that a new topic of the same name has another record at the offset. */
  boolean mayBeAbout(ConsumerRecord<byte[], byte[]> record) {
    return !hasCopy()
        || Arrays.equals(letter.key(), record.key())
            && Arrays.equals(letter.value(), record.value());
  }

  /**
   * The record to send back. It gets a new time, or retention might delete it at once.
   *
   * @param original null to take the dead letter's copy
   * @param partitions of the topic as it is now
   */
  ProducerRecord<byte[], byte[]> sentBack(ConsumerRecord<byte[], byte[]> original, int partitions) {
    Integer partition = source.partition() < partitions ? source.partition() : null;
    return original == null
        ? new ProducerRecord<>(
            source.topic(), partition, letter.key(), letter.value(), copiedHeaders())
        : new ProducerRecord<>(
            source.topic(), partition, original.key(), original.value(), original.headers());
  }

  /** Drops only the last header of each name, since the original may be a dead letter itself. */
  private List<Header> copiedHeaders() {
    List<Header> headers = new ArrayList<>(List.of(letter.headers().toArray()));
    for (String name : NAMES) {
      Header added = letter.headers().lastHeader(PREFIX + name);
      if (added != null) {
        headers.remove(headers.lastIndexOf(added));
      }
    }
    return headers;
  }
}
