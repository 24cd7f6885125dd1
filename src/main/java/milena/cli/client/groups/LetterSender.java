package milena.cli.client.groups;

import static milena.cli.client.Results.await;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import milena.cli.client.ClusterOptions;
import milena.cli.client.Positions;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Finds the records that dead letters are about, and writes them to their topics again. */
final class LetterSender implements AutoCloseable {
  /** What became of a letter. */
  sealed interface Result {}

  record Sent(boolean isCopy) implements Result {}

  /**
   * @param mayPass whether a later try may succeed
   */
  record Unsent(String reason, boolean mayPass) implements Result {}

  /** Kafka's default for the largest request. Each topic has its own limit. */
  private static final int REQUEST_BYTES_MAX = 100 << 20;

  private final Admin admin;
  private final PartitionReader originals;

  /** Null in a dry run. */
  private final Producer<byte[], byte[]> producer;

  private final Map<String, Integer> partitionCounts = new HashMap<>();
  private final Map<TopicPartition, Long> ends = new HashMap<>();

  /** A partition that can't be read costs one time-out, not one for each letter. */
  private final Map<TopicPartition, Unsent> failures = new HashMap<>();

  LetterSender(ClusterOptions cluster, Admin admin, boolean isDryRun) {
    this.admin = admin;
    this.originals = new PartitionReader(cluster);
    this.producer = isDryRun ? null : ClusterOptions.producer(producerConfig(cluster), "all");
  }

  private static Properties producerConfig(ClusterOptions cluster) {
    Properties config = cluster.properties();
    config.putIfAbsent("compression.type", "gzip"); // a record may fit its topic only compressed
    config.putIfAbsent("max.request.size", REQUEST_BYTES_MAX);
    config.putIfAbsent("buffer.memory", REQUEST_BYTES_MAX);
    return config;
  }

  /** The result is there after {@link #flush}. */
  CompletableFuture<Result> send(DeadLetter dead) {
    if (!failures.containsKey(dead.source())) {
      try {
        return findAndSend(dead);
      } catch (KafkaException e) {
        failures.put(dead.source(), new Unsent(e.getMessage(), true));
      }
    }
    return CompletableFuture.completedFuture(failures.get(dead.source()));
  }

  private CompletableFuture<Result> findAndSend(DeadLetter dead) {
    int partitions = partitionCounts.computeIfAbsent(dead.source().topic(), this::partitionCount);
    if (partitions == 0) {
      return CompletableFuture.completedFuture(new Unsent("Its topic is gone.", false));
    }
    ConsumerRecord<byte[], byte[]> original =
        dead.source().partition() < partitions ? original(dead) : null;
    if (original == null && !dead.hasCopy()) {
      return CompletableFuture.completedFuture(
          new Unsent("The record is gone, and the letter has no copy.", false));
    }
    Sent sent = new Sent(original == null);
    if (producer == null) {
      return CompletableFuture.completedFuture(sent);
    }
    CompletableFuture<Result> result = new CompletableFuture<>();
    producer.send(
        dead.sentBack(original, partitions),
        (written, failure) -> result.complete(failure == null ? sent : refused(failure)));
    return result;
  }

  /** 0 if there is no such topic. */
  private int partitionCount(String topic) {
    try {
      return await(admin.describeTopics(List.of(topic)).allTopicNames())
          .get(topic)
          .partitions()
          .size();
    } catch (UnknownTopicOrPartitionException | InvalidTopicException e) {
      return 0;
    }
  }

  /** Null if the record is gone. */
  private ConsumerRecord<byte[], byte[]> original(DeadLetter dead) {
    long end =
        ends.computeIfAbsent(dead.source(), its -> Positions.ends(admin, List.of(its)).get(its));
    long offset = dead.sourceOffset();
    ConsumerRecord<byte[], byte[]> found =
        offset < end ? originals.first(dead.source(), offset, offset + 1) : null;
    return found != null && dead.mayBeAbout(found) ? found : null;
  }

  /** A record that its topic doesn't take must not hold up the letters behind it. */
  private static Unsent refused(Exception failure) {
    boolean isFinal =
        failure instanceof RecordTooLargeException
            || failure instanceof InvalidRecordException
            || failure instanceof InvalidTopicException;
    return new Unsent(failure.getMessage(), !isFinal);
  }

  void flush() {
    if (producer != null) {
      producer.flush();
    }
  }

  @Override
  public void close() {
    originals.close();
    if (producer != null) {
      producer.close();
    }
  }
}
