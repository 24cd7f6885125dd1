package milena.group.record;

import static milena.common.Codec.BYTES;
import static milena.common.Codec.INT32;
import static milena.common.Codec.INT64;
import static milena.common.Codec.STRING;

import java.util.List;
import java.util.Objects;
import milena.common.Codec;
import milena.common.FieldCursor;
import milena.group.message.GroupEvent;
import milena.group.message.GroupEvent.GroupRemoved;
import milena.group.message.GroupEvent.MembershipStored;
import milena.group.message.GroupMetadata;
import milena.group.message.GroupMetadata.MemberMetadata;

/**
 * Defines the record format of classic groups. Reads all versions, and writes version 3, as Kafka 4
 * does.
 */
final class ClassicFormat {
  private static final int WRITTEN = 3;
  private static final int FLEXIBLE = 4;

  static final List<RecordType<?, ?>> TYPES =
      List.of(
          new RecordType<>(
              2,
              GroupEvent.class,
              RecordType.WHOLE_GROUP,
              event -> null,
              Codec.struct(ClassicFormat::group),
              event -> ((MembershipStored) event).metadata(),
              (none, group) -> group == null ? new GroupRemoved() : new MembershipStored(group)));

  private ClassicFormat() {}

  private static GroupMetadata group(FieldCursor<GroupMetadata> fields) {
    int version = fields.version(any -> WRITTEN, FLEXIBLE);
    Codec<MemberMetadata> member = Codec.struct(each -> member(each, version));
    String protocolType = fields.next(STRING, group -> Objects.toString(group.protocolType(), ""));
    return new GroupMetadata(
        protocolType.isEmpty() ? null : protocolType,
        fields.next(INT32, GroupMetadata::generation),
        fields.next(STRING, GroupMetadata::protocolName),
        fields.next(STRING, GroupMetadata::leader),
        version >= 2 ? fields.next(INT64, GroupMetadata::stateSinceMs) : -1,
        fields.next(member.list(), GroupMetadata::members));
  }

  private static MemberMetadata member(FieldCursor<MemberMetadata> fields, int version) {
    String id = fields.next(STRING, MemberMetadata::memberId);
    String instanceId = version >= 3 ? fields.next(STRING, MemberMetadata::instanceId) : null;
    String clientId = fields.next(STRING, MemberMetadata::clientId);
    String clientHost = fields.next(STRING, MemberMetadata::clientHost);
    int rebalanceMs = version >= 1 ? fields.next(INT32, MemberMetadata::rebalanceTimeoutMs) : -1;
    int sessionMs = fields.next(INT32, MemberMetadata::sessionTimeoutMs);
    return new MemberMetadata(
        id,
        instanceId,
        clientId,
        clientHost,
        rebalanceMs < 0 ? sessionMs : rebalanceMs,
        sessionMs,
        fields.next(BYTES, MemberMetadata::subscription),
        fields.next(BYTES, MemberMetadata::assignment));
  }
}
