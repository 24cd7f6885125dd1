package milena.cli.client.groups;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import milena.cli.client.ClusterOptions;
import milena.cli.client.Topics;
import milena.cli.client.groups.Originals.Committed;
import milena.cli.client.groups.Originals.NewerValue;
import milena.cli.client.groups.Originals.Original;
import milena.cli.client.groups.Originals.Unavailable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordTooLargeException;

/** Finds the original of each dead-letter record and produces it to its topic again. */
final class RedriveProducer implements AutoCloseable {
  /** The outcome for one dead-letter record. */
  sealed interface Result {}

  record Sent(boolean isCopy) implements Result {}

  /**
   * @param mayPass whether a later try may succeed
   */
  record Unsent(String reason, boolean mayPass) implements Result {}

  /** Kafka's default for the largest request. Each topic has its own limit. */
  private static final int REQUEST_BYTES_MAX = 100 << 20;

  private final Admin admin;
  private final Originals originals;

  /** Null in a dry run. */
  private final Producer<byte[], byte[]> producer;

  private final Map<String, Integer> partitionCounts = new HashMap<>();

  /** A partition that can't be read or written costs one timeout, not one for each record. */
  private final Map<TopicPartition, Unsent> failures = new ConcurrentHashMap<>();

  RedriveProducer(ClusterOptions cluster, Admin admin, boolean isDryRun) {
    this.admin = admin;
    this.originals = new Originals(cluster, admin);
    this.producer = isDryRun ? null : cluster.producer(producerConfig(cluster), "all");
  }

  private static Properties producerConfig(ClusterOptions cluster) {
    Properties config = cluster.producerProperties();
    config.putIfAbsent("compression.type", "gzip"); // a record may fit its topic only compressed
    config.putIfAbsent("max.request.size", REQUEST_BYTES_MAX);
    config.putIfAbsent("buffer.memory", REQUEST_BYTES_MAX);
    return config;
  }

  /** Reading and writing each take at most the timeout of the command. */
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
      return unsent("The source topic no longer exists.", false);
    }
    Original found =
        dead.source().partition() < partitions ? originals.find(dead) : Unavailable.GONE;
    if (found instanceof Committed committed) {
      return write(dead, committed.record(), partitions);
    } else if (found == Unavailable.ABORTED) {
      return unsent("The record's transaction was aborted.", false);
    } else if (found == Unavailable.UNDECIDED) {
      return unsent("The record is in or behind a transaction that is still open.", true);
    } else if (!dead.hasCopy()) {
      return unsent(
          "The original no longer exists, and the dead-letter record has no copy.", false);
    } else if (dead.isCopyUncommitted()) {
      return unsent(
          "The original no longer exists, and its transaction was aborted or open when it"
              + " was copied.",
          false);
    }
    return write(dead, null, partitions);
  }

  private static CompletableFuture<Result> unsent(String reason, boolean mayPass) {
    return CompletableFuture.completedFuture(new Unsent(reason, mayPass));
  }

  /**
   * @param original null to send the copy
   */
  private CompletableFuture<Result> write(
      DeadLetter dead, ConsumerRecord<byte[], byte[]> original, int partitions) {
    NewerValue newer = originals.newerValue(dead, original);
    if (newer == NewerValue.UNDECIDED) {
      return unsent("A newer value of the record's key is in or behind an open transaction.", true);
    } else if (newer == NewerValue.COMMITTED) {
      return unsent(
          "The topic is compacted, and has a newer value for the record's key, or has deleted it.",
          false);
    }
    Sent sent = new Sent(original == null);
    if (producer == null) {
      return CompletableFuture.completedFuture(sent);
    }
    CompletableFuture<Result> result = new CompletableFuture<>();
    producer.send(
        dead.sentBack(original, partitions),
        (written, failure) -> result.complete(failure == null ? sent : rejected(dead, failure)));
    return result;
  }

  /** 0 if there is no such topic. */
  private int partitionCount(String topic) {
    try {
      return Topics.partitions(Topics.existing(admin, List.of(topic))).size();
    } catch (InvalidTopicException e) {
      return 0;
    }
  }

  /** A record that its topic doesn't take must not hold up the dead letters behind it. */
  private Unsent rejected(DeadLetter dead, Exception failure) {
    boolean isFinal =
        failure instanceof RecordTooLargeException
            || failure instanceof InvalidRecordException
            || failure instanceof InvalidTopicException;
    Unsent unsent = new Unsent(failure.getMessage(), !isFinal);
    if (!isFinal) {
      failures.putIfAbsent(dead.source(), unsent);
    }
    return unsent;
  }

  @Override
  public void close() {
    originals.close();
    if (producer != null) {
      producer.close();
    }
  }
}
