package milena.group.record;

import static milena.common.Codec.BYTES;
import static milena.common.Codec.INT32;
import static milena.common.Codec.INT64;
import static milena.common.Codec.STRING;

import java.util.List;
import java.util.Map;
import java.util.Set;
import milena.common.Codec;
import milena.common.FieldCursor;
import milena.common.TopicIdPartition;
import milena.group.consumer.ConsumerMember;
import milena.group.consumer.ConsumerMember.ClassicMember;
import milena.group.consumer.PatternStored;
import milena.group.consumer.PatternStored.MatchedTopics;
import milena.group.message.GroupRequest.Protocol;
import milena.group.message.GroupType;
import milena.group.modern.CurrentAssignment;
import milena.group.modern.ModernEvent.GroupEpoch;

/**
 * Defines the record formats of consumer groups (KIP-848). Key 4 was used by Kafka 4.0 and means
 * nothing any more.
 */
final class ConsumerFormat {
  private static final ModernFormat FORMAT = new ModernFormat(GroupType.CONSUMER);

  static final List<RecordType<?, ?>> TYPES =
      List.of(
          FORMAT.epoch(3, ConsumerFormat::epoch),
          FORMAT.member(5, ConsumerFormat::member),
          FORMAT.targetEpoch(6),
          FORMAT.target(7, ModernFormat::partitions),
          FORMAT.assigned(8, ConsumerFormat::assignment),
          FORMAT.named(
              16,
              PatternStored.class,
              PatternStored::pattern,
              ConsumerFormat::matchedTopics,
              PatternStored::new));

  private ConsumerFormat() {}

  private static GroupEpoch epoch(FieldCursor<GroupEpoch> fields) {
    return new GroupEpoch(
        fields.next(INT32, GroupEpoch::epoch), fields.tag(0, INT64, GroupEpoch::metadataHash, 0L));
  }

  private static ConsumerMember member(FieldCursor<ConsumerMember> fields) {
    Codec<ClassicMember> classic = Codec.struct(ConsumerFormat::classicMember).orNull(0);
    return new ConsumerMember(
        fields.next(STRING, ConsumerMember::instanceId),
        fields.next(STRING, ConsumerMember::rackId),
        fields.next(STRING, ConsumerMember::clientId),
        fields.next(STRING, ConsumerMember::clientHost),
        fields.next(STRING.list(), ConsumerMember::topics),
        fields.next(STRING, ConsumerMember::pattern),
        fields.next(INT32, ConsumerMember::rebalanceTimeoutMs),
        fields.next(STRING, ConsumerMember::assignor),
        // Kafka takes a member without this tag for a classic one.
        fields.tagAlways(0, classic, ConsumerMember::classic, null));
  }

  private static ClassicMember classicMember(FieldCursor<ClassicMember> fields) {
    return new ClassicMember(
        fields.next(INT32, ClassicMember::sessionTimeoutMs),
        fields.next(Codec.struct(ConsumerFormat::protocol).list(), ClassicMember::protocols));
  }

  private static Protocol protocol(FieldCursor<Protocol> fields) {
    return new Protocol(
        fields.next(STRING, Protocol::name), fields.next(BYTES, Protocol::metadata));
  }

  private static CurrentAssignment<TopicIdPartition> assignment(
      FieldCursor<CurrentAssignment<TopicIdPartition>> fields) {
    int epoch = fields.next(INT32, CurrentAssignment::epoch);
    Codec<Map<TopicIdPartition, Integer>> partitions =
        AssignmentFormat.PARTITIONS.codec(true, Math.max(epoch, 0));
    return new CurrentAssignment<>(
        epoch,
        fields.next(INT32, CurrentAssignment::previousEpoch),
        fields.next(ModernFormat.state(0), CurrentAssignment::state),
        fields.next(partitions, CurrentAssignment::assigned),
        fields.next(partitions, CurrentAssignment::pendingRevocation));
  }

  private static MatchedTopics matchedTopics(FieldCursor<MatchedTopics> fields) {
    return new MatchedTopics(
        Set.copyOf(fields.next(STRING.list(), each -> each.topics().stream().sorted().toList())),
        fields.next(INT64, MatchedTopics::version),
        fields.next(INT64, MatchedTopics::matchedMs));
  }
}
