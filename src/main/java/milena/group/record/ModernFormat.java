package milena.group.record;

import static milena.common.Codec.INT32;
import static milena.common.Codec.INT64;
import static milena.common.Codec.INT8;
import static milena.common.Codec.STRING;

import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import milena.common.Codec;
import milena.common.FieldCursor;
import milena.common.TopicIdPartition;
import milena.group.message.GroupEvent;
import milena.group.message.GroupType;
import milena.group.modern.CurrentAssignment;
import milena.group.modern.ModernEvent;
import milena.group.modern.ModernEvent.AssignedStored;
import milena.group.modern.ModernEvent.EpochStored;
import milena.group.modern.ModernEvent.GroupEpoch;
import milena.group.modern.ModernEvent.MemberStored;
import milena.group.modern.ModernEvent.TargetEpoch;
import milena.group.modern.ModernEvent.TargetEpochStored;
import milena.group.modern.ModernEvent.TargetStored;

/**
 * Builds the record types that consumer, share and streams groups have in common. Each method takes
 * the number of the key and the layout of the value. Values have version 0; later versions would
 * add tags.
 */
record ModernFormat(GroupType kind) {

  RecordType<?, ?> epoch(int keyType, Function<FieldCursor<GroupEpoch>, GroupEpoch> layout) {
    return ofGroup(keyType, EpochStored.class, layout, epoch -> new EpochStored(kind, epoch));
  }

  <M> RecordType<?, ?> member(int keyType, Function<FieldCursor<M>, M> layout) {
    return named(
        keyType,
        MemberStored.class,
        stored -> stored.memberId(),
        layout,
        (id, member) -> new MemberStored<>(kind, id, member));
  }

  RecordType<?, ?> targetEpoch(int keyType) {
    return ofGroup(
        keyType,
        TargetEpochStored.class,
        ModernFormat::targetEpochLayout,
        epoch -> new TargetEpochStored(kind, epoch));
  }

  private static TargetEpoch targetEpochLayout(FieldCursor<TargetEpoch> fields) {
    return new TargetEpoch(
        fields.next(INT32, TargetEpoch::epoch), fields.tag(0, INT64, TargetEpoch::computedMs, 0L));
  }

  <P> RecordType<?, ?> target(int keyType, Function<FieldCursor<Set<P>>, Set<P>> layout) {
    return named(
        keyType,
        TargetStored.class,
        stored -> stored.memberId(),
        layout,
        (id, target) -> new TargetStored<>(kind, id, target));
  }

  /** The layout of a target for kinds that assign partitions. */
  static Set<TopicIdPartition> partitions(FieldCursor<Set<TopicIdPartition>> fields) {
    return fields
        .next(AssignmentFormat.PARTITIONS.codec(false, 0), AssignmentFormat::withoutEpochs)
        .keySet();
  }

  <P> RecordType<?, ?> assigned(
      int keyType, Function<FieldCursor<CurrentAssignment<P>>, CurrentAssignment<P>> layout) {
    return named(
        keyType,
        AssignedStored.class,
        stored -> stored.memberId(),
        layout,
        (id, assignment) -> new AssignedStored<>(kind, id, assignment));
  }

  /** Records of which a group has only one. */
  <V> RecordType<?, ?> ofGroup(
      int keyType,
      Class<? extends ModernEvent> events,
      Function<FieldCursor<V>, V> layout,
      Function<V, GroupEvent> event) {
    return new RecordType<>(
        keyType,
        events,
        RecordType.WHOLE_GROUP,
        any -> null,
        versioned(layout),
        ModernFormat::<V>valueOf,
        (none, value) -> event.apply(value));
  }

  /** Records whose keys continue with a name, such as a member's id. */
  <E extends ModernEvent, V> RecordType<?, ?> named(
      int keyType,
      Class<E> events,
      Function<E, String> name,
      Function<FieldCursor<V>, V> layout,
      BiFunction<String, V, GroupEvent> event) {
    return new RecordType<>(
        keyType,
        events,
        STRING,
        name.compose(events::cast),
        versioned(layout),
        ModernFormat::<V>valueOf,
        event);
  }

  @SuppressWarnings("unchecked") // an event's kind and class decide the type of its value
  private static <V> V valueOf(GroupEvent event) {
    return (V) ((ModernEvent) event).value();
  }

  private static <V> Codec<V> versioned(Function<FieldCursor<V>, V> layout) {
    return Codec.struct(
        fields -> {
          fields.version(any -> 0, Short.MIN_VALUE); // flexible in any version

          return layout.apply(fields);
        });
  }

  /**
   * The state of a member. Kafka also has one for unknown numbers; the next heartbeat finds out
   * what is right.
   *
   * @param first the number of the first state
   */
  static Codec<CurrentAssignment.State> state(int first) {
    return INT8.as(
        id ->
            CurrentAssignment.State.values()[
                Math.min(id - first, CurrentAssignment.State.UNRELEASED.ordinal())],
        state -> (byte) (state.ordinal() + first));
  }
}
