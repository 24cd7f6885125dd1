package milena.streams.testkit;

import akka.Done;
import java.util.concurrent.CompletableFuture;
import milena.streams.ConsumerMessage.CommittableMessage;
import milena.streams.ConsumerMessage.CommittableOffset;
import milena.streams.ConsumerMessage.GroupTopicPartition;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.ConsumerMessage.PartitionOffset;
import milena.streams.ConsumerMessage.TransactionalMessage;
import milena.streams.core.Position;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Creates the elements of sources. Commits of their offsets succeed at once and store nothing. */
public final class ConsumerResultFactory {
  private static final OffsetKeeper ACCEPTS_ALL =
      positions -> CompletableFuture.completedFuture(Done.getInstance());

  private ConsumerResultFactory() {}

  /** A record's offset in a group's partition. */
  public static PartitionOffset partitionOffset(
      String groupId, String topic, int partition, long offset) {
    return partitionOffset(new GroupTopicPartition(groupId, topic, partition), offset);
  }

  /** A record's offset in a group's partition. */
  public static PartitionOffset partitionOffset(GroupTopicPartition key, long offset) {
    return new PartitionOffset(key, offset);
  }

  /** A record's offset, with the metadata to commit. */
  public static CommittableOffset committableOffset(
      String groupId, String topic, int partition, long offset, String metadata) {
    return committableOffset(partitionOffset(groupId, topic, partition, offset), metadata);
  }

  /** A record's offset, with the metadata to commit. */
  public static CommittableOffset committableOffset(PartitionOffset offset, String metadata) {
    Position next =
        new Position(offset.key().topicPartition(), 0, offset.offset() + 1, -1, metadata);
    return new CommittableOffset(offset.key(), next, ACCEPTS_ALL);
  }

  /** An element of a committable source. */
  public static <K, V> CommittableMessage<K, V> committableMessage(
      ConsumerRecord<K, V> record, CommittableOffset offset) {
    return new CommittableMessage<>(record, offset);
  }

  /** An element of a transactional source. */
  public static <K, V> TransactionalMessage<K, V> transactionalMessage(
      ConsumerRecord<K, V> record, PartitionOffset offset) {
    return new TransactionalMessage<>(record, committableOffset(offset, ""));
  }
}
