package milena.group.record;

import static milena.common.Codec.INT16;
import static milena.common.Codec.STRING;

import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import java.util.function.Function;
import milena.common.Codec;
import milena.group.message.GroupEvent;

/**
 * Maps one record key type to the events that are stored under it.
 *
 * @param events which of its kind's events it stores; the first row that fits is written
 * @param subject what the key names after the group's id
 * @param valueOf not called for events that are stored as tombstones
 * @param event makes the event from its subject and its value, which is null in a tombstone
 */
record RecordType<S, V>(
    int keyType,
    Class<? extends GroupEvent> events,
    Codec<S> subject,
    Function<GroupEvent, S> subjectOf,
    Codec<V> value,
    Function<GroupEvent, V> valueOf,
    BiFunction<S, V, GroupEvent> event) {

  /** The subject of records of which a group has only one. */
  static final Codec<Void> WHOLE_GROUP = Codec.struct(fields -> null);

  /** The contents of a record key. */
  private record Key<S>(short type, String groupId, S subject) {}

  ByteBuffer key(String groupId, GroupEvent stored) {
    return keyCodec().encode(new Key<>((short) keyType, groupId, subjectOf.apply(stored)));
  }

  ByteBuffer value(GroupEvent stored) {
    return value.encode(valueOf.apply(stored));
  }

  GroupRecords.Read read(ByteBuffer keyBytes, ByteBuffer valueBytes) {
    Key<S> key = keyCodec().decode(keyBytes);
    V content = valueBytes == null ? null : value.decode(valueBytes);
    return new GroupRecords.Read(key.groupId(), event.apply(key.subject(), content));
  }

  private Codec<Key<S>> keyCodec() {
    return Codec.struct(
        fields ->
            new Key<>(
                fields.next(INT16, Key::type),
                fields.next(STRING, Key::groupId),
                fields.next(subject, Key::subject)));
  }
}
