package milena.group.record;

import static milena.common.Codec.INT32;
import static milena.common.Codec.INT64;
import static milena.common.Codec.STRING;
import static milena.common.Codec.UUID;

import java.util.List;
import milena.common.Codec;
import milena.common.FieldCursor;
import milena.group.message.CommittedOffset;
import milena.group.message.GroupEvent;
import milena.group.message.GroupEvent.OffsetPending;
import milena.group.message.GroupEvent.OffsetRemoved;
import milena.group.message.GroupEvent.OffsetStored;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Defines the record format of committed offsets. Offsets of a transaction are stored like others,
 * in batches of its producer; its marker is not a group record. Writes version 4, or 1 for offsets
 * with their own expiry, as Kafka 4 does.
 */
final class OffsetFormat {
  private static final int WITH_EXPIRY = 1;
  private static final int WITH_LEADER_EPOCH = 3;
  private static final int FLEXIBLE = 4;

  /** Key 0 is an older name for key 1. */
  static final List<RecordType<?, ?>> TYPES = List.of(type(1), type(0));

  private OffsetFormat() {}

  private static RecordType<TopicPartition, CommittedOffset> type(int keyType) {
    return new RecordType<>(
        keyType,
        GroupEvent.class,
        Codec.struct(OffsetFormat::partition),
        OffsetFormat::partitionOf,
        Codec.struct(OffsetFormat::offset),
        event -> stored(event).offset(),
        (at, offset) ->
            offset == null
                ? new OffsetRemoved(at.topic(), at.partition())
                : new OffsetStored(at.topic(), at.partition(), offset));
  }

  private static TopicPartition partitionOf(GroupEvent event) {
    return event instanceof OffsetRemoved removed
        ? new TopicPartition(removed.topic(), removed.partition())
        : new TopicPartition(stored(event).topic(), stored(event).partition());
  }

  private static OffsetStored stored(GroupEvent event) {
    return event instanceof OffsetPending pending ? pending.offset() : (OffsetStored) event;
  }

  private static TopicPartition partition(FieldCursor<TopicPartition> fields) {
    return new TopicPartition(
        fields.next(STRING, TopicPartition::topic), fields.next(INT32, TopicPartition::partition));
  }

  private static CommittedOffset offset(FieldCursor<CommittedOffset> fields) {
    int version =
        fields.version(
            each -> each.expireTimestampMs() == CommittedOffset.NEVER ? FLEXIBLE : WITH_EXPIRY,
            FLEXIBLE);
    return new CommittedOffset(
        fields.next(INT64, CommittedOffset::offset),
        version >= WITH_LEADER_EPOCH ? fields.next(INT32, CommittedOffset::leaderEpoch) : -1,
        fields.next(STRING, CommittedOffset::metadata),
        fields.next(INT64, CommittedOffset::commitTimestampMs),
        version == WITH_EXPIRY
            ? fields.next(INT64, CommittedOffset::expireTimestampMs)
            : CommittedOffset.NEVER,
        fields.tag(0, UUID, CommittedOffset::topicId, Uuid.ZERO_UUID));
  }
}
