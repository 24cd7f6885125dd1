package milena.group.record;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import milena.common.Codec;
import milena.group.message.GroupEvent;
import milena.group.message.GroupType;

/**
 * Encodes a group's events as records of {@code __consumer_offsets}, in Apache Kafka's formats, so
 * that Kafka's tools can read the topic. A record without a value is a tombstone: it removes what
 * the key names.
 */
public final class GroupRecords {
  /** Null stands for offsets, as in {@link GroupEvent#type}. */
  private static final List<GroupType> KINDS =
      Stream.concat(Stream.of((GroupType) null), Stream.of(GroupType.values())).toList();

  private GroupRecords() {}

  /** An event and its group. */
  public record Read(String groupId, GroupEvent event) {}

  /** The key of the event's record. Compaction keeps the newest event of each key. */
  public static ByteBuffer key(String groupId, GroupEvent event) {
    return typeOf(event).key(groupId, event);
  }

  /** The value of the event's record; null for a tombstone. */
  public static ByteBuffer value(GroupEvent event) {
    return event.isRemoval() ? null : typeOf(event).value(event);
  }

  /** A table is built when it is first needed, so that other kinds don't delay a first commit. */
  private static List<RecordType<?, ?>> tableOf(GroupType kind) {
    if (kind == null) {
      return OffsetFormat.TYPES;
    }
    return switch (kind) {
      case CLASSIC -> ClassicFormat.TYPES;
      case CONSUMER -> ConsumerFormat.TYPES;
      case SHARE -> ShareFormat.TYPES;
      case STREAMS -> StreamsFormat.TYPES;
    };
  }

  private static RecordType<?, ?> typeOf(GroupEvent event) {
    for (RecordType<?, ?> type : tableOf(event.type())) {
      if (type.events().isInstance(event)) {
        return type;
      }
    }
    throw new IllegalArgumentException("No record holds " + event);
  }

  /**
   * Reads a record back.
   *
   * @return empty for records that mean nothing to this release
   * @throws RuntimeException when the record is damaged
   */
  public static Optional<Read> read(ByteBuffer key, ByteBuffer value) {
    short keyType = Codec.INT16.decode(key);
    for (GroupType kind : KINDS) {
      for (RecordType<?, ?> type : tableOf(kind)) {
        if (type.keyType() == keyType) {
          return Optional.of(type.read(key, value));
        }
      }
    }
    return Optional.empty();
  }
}
