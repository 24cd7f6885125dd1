package milena.cli.client.groups;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import milena.cli.client.ClusterOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Reads single records by partition and offset. Ascending offsets of one partition share fetches.
 */
final class SeekingConsumer implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(100);

  private final Consumer<byte[], byte[]> consumer;
  private final long timeoutNanos;

  /** All records from the offset that was last asked for up to the consumer's position. */
  private final Deque<ConsumerRecord<byte[], byte[]>> fetched = new ArrayDeque<>();

  private long requestedOffset;

  SeekingConsumer(ClusterOptions cluster, IsolationLevel isolation) {
    Properties config = cluster.properties();
    config.remove("group.id");
    config.put("allow.auto.create.topics", "false");
    config.put("auto.offset.reset", "earliest"); // retention may pass an offset at any time
    config.put("isolation.level", isolation.name().toLowerCase(Locale.ROOT));
    config.put("fetch.max.wait.ms", "1"); // a fetch that waits at the end would hold up the next
    consumer = ClusterOptions.consumer(config);
    timeoutNanos = TimeUnit.SECONDS.toNanos(cluster.timeoutSeconds());
  }

  /**
   * The first record from an offset on and before an end; null if there is none.
   *
   * @param end at most the partition's end, or its last stable offset if only committed records are
   *     read
   * @throws org.apache.kafka.common.KafkaException when the partition can't be read in time
   */
  ConsumerRecord<byte[], byte[]> first(TopicPartition partition, long offset, long end) {
    if (offset >= end) {
      return null;
    }
    if (!consumer.assignment().equals(Set.of(partition))
        || offset < requestedOffset
        || offset > consumer.position(partition)) {
      fetched.clear();
      consumer.assign(List.of(partition));
      consumer.seek(partition, offset);
    }
    requestedOffset = offset;
    while (!fetched.isEmpty() && fetched.peek().offset() < offset) {
      fetched.remove();
    }
    long begunNanos = System.nanoTime();
    while (fetched.isEmpty() && consumer.position(partition) < end) {
      if (System.nanoTime() - begunNanos > timeoutNanos) {
        throw new TimeoutException(partition + " can't be read at offset " + offset);
      }
      // After a truncation, the consumer restarts at earlier records.
      consumer.poll(POLL).records(partition).stream()
          .filter(record -> record.offset() >= offset)
          .forEach(fetched::add);
    }
    return fetched.isEmpty() || fetched.peek().offset() >= end ? null : fetched.peek();
  }

  @Override
  public void close() {
    consumer.close();
  }
}
