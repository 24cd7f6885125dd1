package milena.broker.partition;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import milena.common.TopicIdPartition;
import milena.record.RecordBatch;

/**
 * Remembers the idempotent producers whose first batch this broker has just rejected for a
 * transient reason. If a leader accepted their next batches, the first one could never follow. Any
 * other unknown producer has expired or outlived its topic, and not all clients survive its
 * rejection.
 *
 * <p>It is thread-safe, because batches are also rejected before their replica exists.
 */
public final class RejectedFirstBatches {
  public static final long NO_PRODUCER = -1;

  /** How long batches may still arrive behind a rejected one; they may wait for their replica. */
  private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Further producers are treated as in Kafka. */
  private static final int ENTRIES_MAX = 20_000;

  /** Only a hash is kept, because a client may send any name. */
  private record Key(int topicHash, int partition, long producerId) {}

  private final Map<Key, Long> rejectedNanos = new ConcurrentHashMap<>();
  private volatile long newestNanos;
  private volatile long sweptNanos;

  /** The idempotent producer whose first batch these records are. They may be invalid or null. */
  public static long producerOfFirst(ByteBuffer records) {
    if (records == null || records.remaining() < RecordBatch.HEADER_SIZE) {
      return NO_PRODUCER;
    }
    RecordBatch batch = RecordBatch.at(records, records.position());
    return batch.baseSequence() == 0 && batch.hasProducerId() ? batch.producerId() : NO_PRODUCER;
  }

  /** Does nothing unless the records are a first batch. */
  public void add(TopicIdPartition id, ByteBuffer records, long nowNanos) {
    long producerId = producerOfFirst(records);
    if (producerId != NO_PRODUCER) {
      add(id.topicId(), id.partition(), producerId, nowNanos);
    }
  }

  /**
   * @param topic the topic's id, or its name if this broker doesn't know the id yet
   */
  public void add(Object topic, int partition, long producerId, long nowNanos) {
    if (!isRecent(sweptNanos, nowNanos)) {
      sweptNanos = nowNanos;
      rejectedNanos.values().removeIf(each -> !isRecent(each, nowNanos));
    }
    if (rejectedNanos.size() < ENTRIES_MAX) {
      rejectedNanos.put(new Key(topic.hashCode(), partition, producerId), nowNanos);
      newestNanos = nowNanos;
    }
  }

  /** Whether the first batch of these valid records' producer was rejected a moment ago. */
  public boolean hasProducerOf(
      TopicIdPartition id, String topic, ByteBuffer records, long nowNanos) {
    if (!isRecent(newestNanos, nowNanos)) {
      return false;
    }
    long producerId = RecordBatch.at(records, records.position()).producerId();
    return has(new Key(id.topicId().hashCode(), id.partition(), producerId), nowNanos)
        || has(new Key(topic.hashCode(), id.partition(), producerId), nowNanos);
  }

  private boolean has(Key key, long nowNanos) {
    Long nanos = rejectedNanos.get(key);
    return nanos != null && isRecent(nanos, nowNanos);
  }

  /** Another thread may have read the clock later. */
  private static boolean isRecent(long nanos, long nowNanos) {
    return Math.abs(nowNanos - nanos) < MEMORY_NANOS;
  }
}
