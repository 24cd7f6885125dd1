package milena.streams;

import akka.Done;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.streams.core.Position;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Defines the elements of committable sources, which committers accept. */
public final class ConsumerMessage {
  private ConsumerMessage() {}

  /** A record and its offset, to be committed after processing. */
  public record CommittableMessage<K, V>(
      ConsumerRecord<K, V> record, CommittableOffset committableOffset) {}

  /**
   * A record and its offset, which a transactional sink commits together with the results.
   *
   * @param partitionOffset to be passed through with the results
   */
  public record TransactionalMessage<K, V>(
      ConsumerRecord<K, V> record, CommittableOffset partitionOffset) {}

  /** One or more offsets that can be committed. */
  public sealed interface Committable {
    /** The number of offsets. */
    long batchSize();

    /** Commits immediately; a {@code Committer} is more efficient. */
    CompletionStage<Done> commitInternal();

    /** The same as {@link #commitInternal}. */
    default CompletionStage<Done> commitJavadsl() {
      return commitInternal();
    }
  }

  /**
   * For internal use: commits offsets for the source that they come from.
   *
   * @hidden
   */
  @FunctionalInterface
  public interface OffsetKeeper {
    /** Completes when the offsets are committed, or their partitions belong to another member. */
    CompletionStage<Done> commit(Collection<Position> positions);

    /** Whether the offset belongs to the present assignment of its partition. Thread-safe. */
    default boolean isCurrent(Position position) {
      return true;
    }

    /** Whether the application has stopped the source with its control. Thread-safe. */
    default boolean isStopRequested() {
      return false;
    }

    /** Whether the source can no longer commit. Thread-safe. */
    default boolean isClosed() {
      return false;
    }
  }

  /**
   * For internal use: the offsets to commit, by the source that they come from.
   *
   * @hidden
   */
  public static Map<OffsetKeeper, List<Position>> positions(Committable committable) {
    if (committable instanceof CommittableOffset offset) {
      return Map.of(offset.keeper, List.of(offset.next));
    }
    if (committable instanceof PartitionOffset offset) {
      throw offset.withoutSource();
    }
    Map<OffsetKeeper, List<Position>> all = new HashMap<>();
    ((CommittableOffsetBatch) committable)
        .offsets.forEach(
            (keeper, last) -> all.put(keeper, last.values().stream().map(o -> o.next).toList()));
    return all;
  }

  /**
   * For internal use: the last offset of each partition.
   *
   * @hidden
   */
  public static List<CommittableOffset> lastOffsets(Committable committable) {
    if (committable instanceof CommittableOffset offset) {
      return List.of(offset);
    }
    if (committable instanceof PartitionOffset offset) {
      throw offset.withoutSource();
    }
    List<CommittableOffset> all = new ArrayList<>();
    ((CommittableOffsetBatch) committable).offsets.values().forEach(of -> all.addAll(of.values()));
    return all;
  }

  /**
   * For internal use: whether an offset follows another one of its partition that arrived earlier.
   *
   * @hidden
   */
  public static boolean isAfter(CommittableOffset offset, CommittableOffset earlier) {
    return offset.keeper == earlier.keeper
        ? offset.next.isAfter(earlier.next)
        : offset.offset() > earlier.offset();
  }

  /**
   * For internal use: see {@link OffsetKeeper#isCurrent}.
   *
   * @hidden
   */
  public static boolean isCurrent(CommittableOffset offset) {
    return offset.keeper.isCurrent(offset.next);
  }

  /** A partition with the consumer group that reads it. */
  public record GroupTopicPartition(String groupId, String topic, int partition) {
    /** The topic and partition, without the group. */
    public TopicPartition topicPartition() {
      return new TopicPartition(topic, partition);
    }
  }

  /**
   * A record's offset, with its partition and consumer group. Only those that sources emit, which
   * are {@link CommittableOffset}s, can be committed.
   */
  public static sealed class PartitionOffset implements Committable {
    private final GroupTopicPartition key;
    private final long offset;

    /** The offset of a record in this partition. */
    public PartitionOffset(GroupTopicPartition key, long offset) {
      this.key = key;
      this.offset = offset;
    }

    /** The group, topic and partition. */
    public GroupTopicPartition key() {
      return key;
    }

    /** The record's own offset; the committed one is the next. */
    public long offset() {
      return offset;
    }

    /** This offset, with a text that is committed with it. */
    public PartitionOffsetMetadata withMetadata(String metadata) {
      return new PartitionOffsetMetadata(key, offset, metadata);
    }

    @Override
    public long batchSize() {
      return 1;
    }

    @Override
    public CompletionStage<Done> commitInternal() {
      throw withoutSource();
    }

    private IllegalArgumentException withoutSource() {
      return new IllegalArgumentException(this + " can't be committed: it is not from a source");
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof PartitionOffset that
          && Objects.equals(key, that.key)
          && offset == that.offset;
    }

    @Override
    public int hashCode() {
      return Objects.hash(key, offset);
    }

    @Override
    public String toString() {
      return "PartitionOffset[key=" + key + ", offset=" + offset + "]";
    }
  }

  /** A record's offset with the metadata that is committed with it. */
  public record PartitionOffsetMetadata(GroupTopicPartition key, long offset, String metadata) {}

  /** An offset that is committed with metadata, as every {@link CommittableOffset} is. */
  public sealed interface CommittableOffsetMetadata extends Committable {
    /** The record's group, partition and offset. */
    PartitionOffset partitionOffset();

    /** Empty unless the source adds metadata. */
    String metadata();
  }

  /** The offset of one record. */
  public static final class CommittableOffset extends PartitionOffset
      implements Committable, CommittableOffsetMetadata {
    private final Position next;
    private final OffsetKeeper keeper;

    /**
     * For internal use.
     *
     * @hidden
     */
    public CommittableOffset(GroupTopicPartition key, Position next, OffsetKeeper keeper) {
      super(key, next.offset() - 1);
      this.next = next;
      this.keeper = keeper;
    }

    /** Only the {@link #key} and the {@link #offset}. */
    @Override
    public PartitionOffset partitionOffset() {
      return new PartitionOffset(key(), offset());
    }

    @Override
    public String metadata() {
      return next.metadata();
    }

    @Override
    public CompletionStage<Done> commitInternal() {
      return keeper.commit(List.of(next));
    }

    @Override
    public String toString() {
      return "CommittableOffset(" + partitionOffset() + ")";
    }
  }

  /**
   * One assignment of a partition. When a partition was lost and read again, a batch keeps the
   * offsets of both, since a transaction must not have results of the lost one.
   */
  private record Reading(TopicPartition partition, long number) {}

  /** The offsets of many records; the last of each partition is committed. */
  public static final class CommittableOffsetBatch implements Committable {
    private final Map<OffsetKeeper, Map<Reading, CommittableOffset>> offsets;
    private final long size;

    private CommittableOffsetBatch(
        Map<OffsetKeeper, Map<Reading, CommittableOffset>> offsets, long size) {
      this.offsets = offsets;
      this.size = size;
    }

    /** Returns a batch with further offsets. */
    public CommittableOffsetBatch updated(Committable more) {
      return createCommittableOffsetBatch(List.of(this, more));
    }

    /** Whether the batch has no offset. */
    public boolean isEmpty() {
      return offsets.isEmpty();
    }

    /** The last record's offset in each partition. */
    public Map<GroupTopicPartition, Long> offsets() {
      Map<GroupTopicPartition, Long> all = new HashMap<>();
      for (Map<Reading, CommittableOffset> each : offsets.values()) {
        each.values().forEach(last -> all.put(last.key(), last.offset()));
      }
      return all;
    }

    /**
     * The same as {@link #offsets}.
     *
     * @param <T> {@code Long}, or {@code Object} as in Alpakka Kafka's signature
     */
    @SuppressWarnings("unchecked")
    public <T> Map<GroupTopicPartition, T> getOffsets() {
      return (Map<GroupTopicPartition, T>) offsets();
    }

    @Override
    public long batchSize() {
      return size;
    }

    @Override
    public CompletionStage<Done> commitInternal() {
      List<CompletableFuture<Done>> commits = new ArrayList<>();
      positions(this)
          .forEach((keeper, next) -> commits.add(keeper.commit(next).toCompletableFuture()));
      return CompletableFuture.allOf(commits.toArray(CompletableFuture[]::new))
          .thenApply(all -> Done.getInstance());
    }

    @Override
    public String toString() {
      return "CommittableOffsetBatch(" + offsets() + ")";
    }
  }

  /** An empty batch. */
  public static CommittableOffsetBatch emptyCommittableOffsetBatch() {
    return new CommittableOffsetBatch(Map.of(), 0);
  }

  /** A batch of one offset. */
  public static CommittableOffsetBatch createCommittableOffsetBatch(CommittableOffset first) {
    return createCommittableOffsetBatch(List.of(first));
  }

  /** Combines offsets in their order. */
  public static CommittableOffsetBatch createCommittableOffsetBatch(
      Collection<? extends Committable> committables) {
    Map<OffsetKeeper, Map<Reading, CommittableOffset>> all = new HashMap<>();
    long size = 0;
    for (Committable each : committables) {
      size += each.batchSize();
      lastOffsets(each).forEach(offset -> add(all, offset));
    }
    return new CommittableOffsetBatch(all, size);
  }

  private static void add(
      Map<OffsetKeeper, Map<Reading, CommittableOffset>> all, CommittableOffset offset) {
    all.computeIfAbsent(offset.keeper, keeper -> new LinkedHashMap<>())
        .merge(
            new Reading(offset.next.partition(), offset.next.reading()),
            offset,
            (one, other) -> Position.later(one.next, other.next) == one.next ? one : other);
  }
}
