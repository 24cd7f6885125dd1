package milena.cli.client.groups;

import static milena.cli.client.Results.await;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.cli.client.ClusterOptions;
import milena.cli.client.Configs;
import milena.cli.client.OffsetQueries;
import milena.log.compaction.KeyOffsets;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * Finds the original records that dead-letter records refer to. Share groups read uncommitted
 * records by default, so such a record may belong to a transaction that is aborted or still open.
 */
final class Originals implements AutoCloseable {
  /** What the source partition has at the offset. */
  sealed interface Original {}

  record Committed(ConsumerRecord<byte[], byte[]> record) implements Original {}

  enum Unavailable implements Original {
    GONE,
    ABORTED,
    /** At or after the last stable offset. */
    UNDECIDED
  }

  /** Whether a compacted topic has a newer value or a tombstone for a key. */
  enum NewerValue {
    NONE,
    COMMITTED,
    /** In or after a transaction that is still open. */
    UNDECIDED
  }

  private record Ends(long stable, long all) {}

  private static final int KEYS_MAX = 500_000;

  private final Admin admin;
  private final SeekingConsumer committed;
  private final SeekingConsumer uncommitted;
  private final Map<TopicPartition, Ends> ends = new HashMap<>();
  private final Map<String, Boolean> compacted = new HashMap<>();

  /** The last offsets of keys in the partition that was scanned last. */
  private KeyOffsets lastOffsets;

  private TopicPartition scanned;

  Originals(ClusterOptions cluster, Admin admin) {
    this.admin = admin;
    this.committed = new SeekingConsumer(cluster, IsolationLevel.READ_COMMITTED);
    this.uncommitted = new SeekingConsumer(cluster, IsolationLevel.READ_UNCOMMITTED);
  }

  /**
   * @throws org.apache.kafka.common.KafkaException when the partition can't be read in time
   */
  Original find(DeadLetter dead) {
    Ends end = ends.computeIfAbsent(dead.source(), this::endsOf);
    long offset = dead.sourceOffset();
    if (offset >= end.all()) {
      return Unavailable.GONE;
    } else if (offset >= end.stable()) {
      return Unavailable.UNDECIDED;
    }
    ConsumerRecord<byte[], byte[]> found = committed.first(dead.source(), offset, offset + 1);
    if (found != null) {
      return dead.mayBeAbout(found) ? new Committed(found) : Unavailable.GONE;
    }
    ConsumerRecord<byte[], byte[]> hidden = uncommitted.first(dead.source(), offset, offset + 1);
    return hidden != null && dead.mayBeAbout(hidden) ? Unavailable.ABORTED : Unavailable.GONE;
  }

  /**
   * Finds what a redrive would replace.
   *
   * @param original null if it is gone
   */
  NewerValue newerValue(DeadLetter dead, ConsumerRecord<byte[], byte[]> original) {
    byte[] key = (original == null ? dead.letter() : original).key();
    Ends end = ends.get(dead.source());
    if (key == null
        || end == null
        || !compacted.computeIfAbsent(dead.source().topic(), this::isCompacted)) {
      return NewerValue.NONE;
    }
    if (original == null) {
      return NewerValue.COMMITTED; // the tombstone that removed it may be gone too
    }
    if (!dead.source().equals(scanned) || lastOffsets.get(ByteBuffer.wrap(key)) < 0) {
      scanned = null; // the scan may fail
      lastOffsets = new KeyOffsets(KEYS_MAX);
      lastOffsets.put(ByteBuffer.wrap(key), dead.sourceOffset());
      scanKeys(committed, dead.source(), dead.sourceOffset() + 1, end.stable());
      scanKeys(uncommitted, dead.source(), end.stable(), end.all());
      scanned = dead.source();
    }
    long lastOffset = lastOffsets.get(ByteBuffer.wrap(key));
    if (lastOffset <= dead.sourceOffset()) {
      return NewerValue.NONE;
    }
    return lastOffset < end.stable() ? NewerValue.COMMITTED : NewerValue.UNDECIDED;
  }

  private void scanKeys(SeekingConsumer consumer, TopicPartition partition, long from, long end) {
    var next = consumer.first(partition, from, end);
    for (; next != null; next = consumer.first(partition, next.offset() + 1, end)) {
      if (next.key() != null) {
        lastOffsets.put(ByteBuffer.wrap(next.key()), next.offset());
      }
    }
  }

  private boolean isCompacted(String topic) {
    try {
      Config config =
          await(admin.describeConfigs(List.of(Configs.topic(topic))).all())
              .get(Configs.topic(topic));
      return config
          .get(TopicConfig.CLEANUP_POLICY_CONFIG)
          .value()
          .contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    } catch (AuthorizationException e) {
      return false; // a redrive needs no DescribeConfigs ACL
    }
  }

  /** Reads the end offset first, so that new records don't look like an open transaction. */
  private Ends endsOf(TopicPartition partition) {
    long all = OffsetQueries.ends(admin, List.of(partition)).get(partition);
    ListOffsetsOptions stable = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
    var offsets = admin.listOffsets(Map.of(partition, OffsetSpec.latest()), stable);
    return new Ends(await(offsets.partitionResult(partition)).offset(), all);
  }

  @Override
  public void close() {
    committed.close();
    uncommitted.close();
  }
}
