package milena.testkit.inside;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;
import milena.common.config.LogConfig;
import milena.lag.GroupDescription;
import milena.metadata.TopicImage;
import milena.testkit.Contents;
import milena.testkit.TopicRecord;
import milena.testkit.inside.Wait.NotYet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/** Checks a test's assertions from the logs and coordinators of its brokers. It is thread-safe. */
record LocalContents(LiveBrokers brokers, Transactions transactions, ResetStarts starts)
    implements Contents {
  private static final long RECORDS_MAX_BYTES = 64 << 20;

  /** The heap of a record or a header beside its bytes. */
  private static final int OVERHEAD_BYTES = 100;

  @Override
  public List<TopicRecord> records(String topic) {
    return read(topic, true, new Wait("the records of " + topic));
  }

  @Override
  public List<TopicRecord> uncommittedRecords(String topic) {
    return read(topic, false, new Wait("the records of " + topic));
  }

  @Override
  public List<TopicRecord> awaitRecords(String topic, int count, Duration timeout) {
    Wait wait = new Wait(count + " records in " + topic, timeout);
    return wait.get(
        () -> {
          if (brokers.image().topic(topic) == null) {
            throw new NotYet("there is no such topic");
          }
          List<TopicRecord> records = read(topic, true, wait);
          if (records.size() < count) {
            throw new NotYet("it has " + records.size());
          }
          return records;
        });
  }

  private List<TopicRecord> read(String topic, boolean committedOnly, Wait wait) {
    awaitMarkers(topic, wait);
    return wait.get(
        () -> {
          BoundedRecords all = new BoundedRecords(topic);
          List<PartitionRecords> partitions = partitions(topic);
          Function<Record, String> toJson =
              brokers.image().topic(LogConfig.SCHEMAS_TOPIC) == null
                  ? record -> null
                  : new ValueDecoder(brokers.any(), topic)::toJson;
          partitions.forEach(partition -> partition.forEach(committedOnly, toJson, all));
          return List.copyOf(all.records);
        });
  }

  /** A producer's commit returns before the partitions have their markers. */
  private void awaitMarkers(String topic, Wait wait) {
    if (wait.get(() -> partitions(topic)).stream().anyMatch(PartitionRecords::isUnstable)) {
      transactions.awaitMarkers(wait);
    }
  }

  private List<PartitionRecords> partitions(String name) {
    TopicImage topic = brokers.topic(name);
    List<PartitionRecords> all = new ArrayList<>();
    for (int partition = 0; partition < topic.partitions().size(); partition++) {
      PartitionHandle replica = brokers.replica(topic, partition);
      PartitionView leader = replica.view();
      long start = Math.max(leader.log().logStartOffset(), starts.of(leader.id()));
      all.add(new PartitionRecords(replica, leader, start));
    }
    return all;
  }

  @Override
  public void awaitConsumed(String group, String topic, Duration timeout) {
    Wait wait = new Wait("the group " + group + " to consume " + topic, timeout);
    awaitMarkers(topic, wait);
    Map<TopicPartition, Long> ends = new LinkedHashMap<>();
    wait.until(
        () ->
            partitions(topic).forEach(each -> ends.put(each.leader().name(), each.committedEnd())));
    wait.until(() -> requireConsumed(group, ends));
  }

  private void requireConsumed(String name, Map<TopicPartition, Long> ends) {
    Set<String> groups = brokers.groups();
    if (!groups.contains(name)) {
      throw new NotYet("there is no such group, only " + groups);
    }
    GroupDescription group = brokers.group(name);
    Map<TopicPartition, Long> positions = new HashMap<>();
    brokers.lag(group).partitions().forEach(each -> positions.put(each.name(), each.position()));
    List<String> behind = new ArrayList<>();
    ends.forEach(
        (partition, end) -> {
          Long position = positions.get(partition);
          if (end > (position == null ? 0 : position)) {
            String at = position == null ? "no offset" : "offset " + position;
            behind.add(at + " of " + end + " in " + partition);
          }
        });
    if (!behind.isEmpty()) {
      throw new NotYet(
          "it has %s (state %s, members: %d)"
              .formatted(
                  String.join(", ", behind), group.listing().state(), group.members().size()));
    }
  }

  @Override
  public Outcome awaitTransaction(String transactionalId, Duration timeout) {
    Wait wait = new Wait("the end of a transaction of " + transactionalId, timeout);
    return transactions.awaitOutcome(transactionalId, wait);
  }

  /** Collects a topic's records, and fails before they fill the heap. */
  private static final class BoundedRecords implements Consumer<TopicRecord> {
    private final String topic;
    private final List<TopicRecord> records = new ArrayList<>();
    private long bytes;

    BoundedRecords(String topic) {
      this.topic = topic;
    }

    @Override
    public void accept(TopicRecord record) {
      bytes += OVERHEAD_BYTES + length(record.keyBytes()) + length(record.valueBytes());
      bytes += record.valueJson() == null ? 0 : record.valueJson().length();
      for (TopicRecord.Header header : record.headers()) {
        bytes += OVERHEAD_BYTES + header.name().length() + length(header.valueBytes());
      }
      if (bytes > RECORDS_MAX_BYTES) {
        throw new IllegalStateException(
            "The records of %s take more than %d MiB; read them with a consumer"
                .formatted(topic, RECORDS_MAX_BYTES >> 20));
      }
      records.add(record);
    }

    private static long length(byte[] bytes) {
      return bytes == null ? 0 : bytes.length;
    }
  }
}
